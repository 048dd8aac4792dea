using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>The truth about a datacenter at one heartbeat of its leader.</summary>
/// <param name="Number">Rises by one with each heartbeat of a leader.</param>
/// <param name="Disks">How often its managers have got new disks.</param>
internal sealed record ModelBeat(long Number, int Disks, long View, int Free, bool IsGathering, Instant At);

/// <summary>Cores that a gate has given to a slot.</summary>
internal sealed record ModelDebit(NodeId Gate, (JobId, int) Slot, int Cores, Instant Sent)
{
    /// <summary>The gate's last heartbeat; null if it had no fresh one, or if the gate may not count it.
    /// </summary>
    public ModelBeat? After { get; init; }

    /// <summary>How many further heartbeats it takes until one surely shows the job. The next one may cross
    /// the job on its way.</summary>
    public int Beats { get; init; } = 2;
}

/// <summary>How many free cores a gate must see in one datacenter (AD-43): those of the last heartbeat, less
/// the jobs that it knows of and that came later.</summary>
internal sealed class KnownCores(NodeId gate, Duration staleness)
{
    private readonly List<ModelDebit> _debits = [];

    public ModelBeat? Last { get; private set; }

    public bool IsFresh(Instant now) => now - Last?.At <= staleness;

    /// <summary>The gate may have dropped an old one.</summary>
    public List<ModelDebit> ListOwnDebits(Instant now) => _debits.FindAll(debit => debit.Gate == gate)
        .ConvertAll(debit => now - debit.Sent < staleness ? debit : debit with { After = null });

    /// <summary>The two differ only while the gate cannot tell whether a heartbeat shows a job.</summary>
    public (int Least, int Most) GetFree(Instant now)
    {
        if (Last is null || !IsFresh(now)) return (0, 0);
        // Another gate may have heard a later leader. No earlier one can have shown its jobs.
        var sure = _debits.Where(debit => debit.After?.Disks == Last.Disks && debit.After.View >= Last.View
            && now - debit.Sent < staleness);
        return (Subtract(_debits), Subtract(sure));

        int Subtract(IEnumerable<ModelDebit> debits) => Math.Max(0, Last.Free - debits.Sum(one => one.Cores));
    }

    public void OnHeard(ModelBeat beat)
    {
        Last = beat;
        _debits.RemoveAll(debit => IsShown(debit) || beat.At - debit.Sent > staleness * 4);
    }

    /// <param name="isSure">False if the gate may only have repeated its question.</param>
    public void OnDispatched((JobId, int) slot, int cores, Instant now, bool isSure = true)
    {
        OnReleased(slot);
        _debits.Add(new ModelDebit(gate, slot, cores, now) { After = isSure && IsFresh(now) ? Last : null });
    }

    public void OnAdmitted((JobId, int) slot)
    {
        var at = _debits.FindIndex(debit =>
            debit.Slot == slot && debit.Gate == gate && debit.After?.Disks == Last?.Disks);
        if (at >= 0) _debits[at] = _debits[at] with { After = Last, Beats = 1 };
    }

    public void OnReleased((JobId, int) slot) =>
        _debits.RemoveAll(debit => debit.Slot == slot && debit.Gate == gate);

    /// <summary>The gate may have taken its debit back, or may keep it until a heartbeat comes.</summary>
    public void OnDoubted((JobId, int) slot)
    {
        var at = _debits.FindIndex(debit => debit.Slot == slot && debit.Gate == gate);
        if (at >= 0) _debits[at] = _debits[at] with { After = null };
    }

    public void OnTold(NodeId other, List<ModelDebit> debits)
    {
        _debits.RemoveAll(debit => debit.Gate == other);
        // Views from different disks cannot be compared.
        _debits.AddRange(debits.Where(debit => !IsShown(debit))
            .Select(debit => debit.After?.Disks == Last?.Disks ? debit : debit with { After = null }));
    }

    private bool IsShown(ModelDebit debit) => debit.After is not null && Last?.Disks == debit.After.Disks
        && (Last.View > debit.After.View
            || (Last.View == debit.After.View && Last.Number >= debit.After.Number + debit.Beats));
}
