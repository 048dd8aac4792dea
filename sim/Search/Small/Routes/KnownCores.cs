using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>The truth about a datacenter at one heartbeat of its leader.</summary>
/// <param name="Number">Counts all heartbeats of the datacenter.</param>
/// <param name="Disks">How often its managers have got new disks.</param>
internal sealed record ModelBeat(long Number, int Disks, long View, int Free, bool IsGathering, Instant At);

/// <summary>Cores that a gate has given to a job.</summary>
/// <param name="After">The gate's last heartbeat; null if it had no fresh one.</param>
/// <param name="Beats">How many further heartbeats it takes until one surely shows the job.</param>
internal sealed record ModelDebit(NodeId Gate, ModelJob Job, ModelBeat? After, int Beats);

/// <summary>How many free cores a gate must see in one datacenter (AD-43): those of the last heartbeat, less
/// the jobs that it knows of and that came later.</summary>
internal sealed class KnownCores(NodeId gate)
{
    public static readonly Duration Staleness = Duration.FromSeconds(30);

    private readonly List<ModelDebit> _debits = [];

    public ModelBeat? Last { get; private set; }

    public bool IsFresh(Instant now) => now - Last?.At <= Staleness;

    public List<ModelDebit> ListOwnDebits() => _debits.FindAll(debit => debit.Gate == gate);

    /// <summary>The two differ only while the gate cannot tell whether a heartbeat shows a job.</summary>
    public (int Least, int Most) GetFree(Instant now)
    {
        if (Last is null || !IsFresh(now)) return (0, 0);
        var sure = _debits.Where(debit =>
            (debit.After?.Disks, debit.After?.View) == (Last.Disks, Last.View)
            && now - debit.Job.Sent < Staleness);
        return (Subtract(_debits), Subtract(sure));

        int Subtract(IEnumerable<ModelDebit> debits) =>
            Math.Max(0, Last.Free - debits.Sum(debit => debit.Job.Work.Cores));
    }

    public void OnHeard(ModelBeat beat)
    {
        Last = beat;
        _debits.RemoveAll(IsShown);
    }

    // The next heartbeat may cross the job on its way.
    public void OnDispatched(ModelJob job) =>
        _debits.Add(new ModelDebit(gate, job, IsFresh(job.Sent) ? Last : null, Beats: 2));

    public void OnAdmitted(ModelJob job)
    {
        var at = _debits.FindIndex(debit => debit.Job.Id == job.Id && debit.After?.Disks == Last?.Disks);
        if (at >= 0) _debits[at] = _debits[at] with { After = Last, Beats = 1 };
    }

    public void OnReleased(ModelJob job) => _debits.RemoveAll(debit => debit.Job.Id == job.Id);

    public void OnTold(NodeId other, List<ModelDebit> debits)
    {
        _debits.RemoveAll(debit => debit.Gate == other);
        // Views from different disks cannot be compared.
        _debits.AddRange(debits.Where(debit => !IsShown(debit))
            .Select(debit => debit.After?.Disks == Last?.Disks ? debit : debit with { After = null }));
    }

    private bool IsShown(ModelDebit debit) =>
        debit.After is not null && Last?.Disks == debit.After.Disks
        && (Last.View > debit.After.View || Last.Number >= debit.After.Number + debit.Beats);
}
