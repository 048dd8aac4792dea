using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Small.Keys;

/// <summary>The real ledger of a datacenter and its <see cref="ManagerKeys"/>. Its entries are committed at
/// once.</summary>
internal sealed class KeyedDatacenter
{
    public const string KeyTaken = "a datacenter still has the key's last job";

    private static readonly NodeId Gate = NodeId.Of("gate");

    private readonly KeyWorld _world;
    private readonly DispatchLedger _ledger = new();
    private readonly ManagerKeys _machine;
    private readonly HashSet<SlotKey> _reserved = [];
    private readonly HashSet<SlotKey> _refused = [];
    private readonly HashSet<SlotKey> _started = [];

    public KeyedDatacenter(KeyWorld world, string name)
    {
        (_world, Name, _machine) =
            (world, name, new ManagerKeys(_ledger.Keys, world.Config, LedgerWorld.Resend));
        Step(new ManagerKeyInput.LeadWon());
    }

    public string Name { get; }

    /// <summary>The connection from the leading gate.</summary>
    public string Link => $"gates > datacenter {Name}";

    /// <summary>Whether its log has no room for an expiry.</summary>
    public bool IsLogFull { get; set; }

    public bool RefusesNext { get; set; }

    /// <summary>Keys of jobs that have left.</summary>
    public int OldKeys => _ledger.Keys.EndedCount;

    public Instant NextDeadline => _machine.NextDeadline;

    public bool HasReserved(SlotKey slot) => _reserved.Contains(slot);

    public bool HasRefused(SlotKey slot) => _refused.Contains(slot);

    public bool HasStarted(SlotKey slot) => _started.Contains(slot);

    public void OnReserve(LedgerJob job, SlotKey slot, int fence)
    {
        (var refuses, RefusesNext) = (RefusesNext, false);
        var before = _ledger.FenceOf(slot.Job);
        var verdict = Apply(refuses
            ? new DispatchCommand.SlotRefused(slot, fence, Gate, "full")
            : new DispatchCommand.SlotReserved(slot, fence, Gate, job.Spec, KeyWorld.Key));
        if (verdict == DispatchVerdict.KeyTaken) _world.Rules.Meet(KeyTaken);
        if (verdict is not (DispatchVerdict.Accepted or DispatchVerdict.KeyTaken))
        {
            ShowFence(slot, before);
            return;
        }

        var takes = !refuses && verdict == DispatchVerdict.Accepted;
        (takes ? _reserved : _refused).Add(slot);
        Show("RecvReserve", slot, takes ? "reserved" : "refused");
    }

    public void OnStart(LedgerJob job, SlotKey slot, int fence)
    {
        var before = _ledger.FenceOf(job.Id);
        var verdict = Apply(new DispatchCommand.SlotStarted(slot, fence, Gate));
        if (verdict == DispatchVerdict.Accepted)
        {
            Show("RecvStart", slot);
            _started.Add(slot);
            _world.Truth.OnStarted(slot);
        }
        else if (verdict == DispatchVerdict.Gone && IsNewest(slot) && _refused.Add(slot))
            Show("RefusesStart", slot);
        else ShowFence(slot, before);
    }

    public void ExpireReservations()
    {
        foreach (var slot in _ledger.Reserved.Select(held => held.Key).ToList())
        {
            Apply(new DispatchCommand.ReservationExpired(slot));
            if (IsNewest(slot)) Show("ReservationExpires", slot);
            Step(new ManagerKeyInput.SlotReleased());
        }
    }

    public void Tick()
    {
        if (NextDeadline <= _world.Now) Step(new ManagerKeyInput.Tick(_world.Wall));
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add($"{_reserved.Count} {_refused.Count} {_started.Count} {RefusesNext}");
        _ledger.AddTo(ref fingerprint);
        _machine.AddTo(ref fingerprint);
    }

    private bool IsNewest(SlotKey slot) =>
        !_reserved.Concat(_refused).Any(other => other.Job == slot.Job && other.Epoch > slot.Epoch);

    private DispatchVerdict Apply(DispatchCommand command)
    {
        var verdict = _ledger.Apply(_world.Wall, command);
        _ledger.CheckInvariants();
        return verdict;
    }

    private void Step(ManagerKeyInput input)
    {
        var (_, effects) = _world.Step(_machine, input, Name);
        foreach (var expiry in effects.OfType<ManagerKeyEffect.ProposeExpiry>())
        {
            if (IsLogFull)
            {
                Step(new ManagerKeyInput.NotProposed());
                continue;
            }

            Apply(new DispatchCommand.KeysExpired(expiry.Retention));
            Step(new ManagerKeyInput.ExpiryCommitted());
        }
    }

    private void ShowFence(SlotKey slot, long before)
    {
        if (_ledger.FenceOf(slot.Job) != before) Show("RaisesFence", slot);
    }

    private void Show(string action, SlotKey slot, string reply = "") => _world.Rules.Spec.Step(
        action, _world.NumberOf(slot.Job), slot.Epoch, (int)_ledger.FenceOf(slot.Job), Name, reply);
}
