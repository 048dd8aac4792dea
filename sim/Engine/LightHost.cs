using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Engine;

/// <summary>Runs a real node on a log in memory, without bytes or checkers, for small worlds, studies, tests
/// and benchmarks.</summary>
/// <param name="carryOut">Gets an effect once it need not wait for the disk.</param>
internal sealed class LightHost(
    NodeId id, Func<Instant> clock, Func<WallTime> wall, Action<LightHost, NodeEffect> carryOut)
{
    private static readonly Duration SnapshotRetry = Duration.FromMilliseconds(100);

    private readonly Outbox<NodeEffect> _outbox = new();
    private RecoveredLog _snapshot = RecoveredLog.Nothing;
    private DurabilityGate _gate = new(0);
    private Instant _timerAt = Instant.Never;
    private bool _isSyncing;

    public NodeId Id => id;

    /// <summary>Does something after a time. With it, the host keeps the node's timer and stores its
    /// snapshots. Without it, the owner calls <see cref="TickIfDue"/> and gets snapshots as effects.
    /// </summary>
    public Action<Duration, Action>? Schedule { get; init; }

    /// <summary>How long a sync takes now. Null for a disk that is as fast as a step.</summary>
    public Func<Duration>? SyncTime { get; init; }

    public bool ChecksInvariants { get; init; }

    /// <summary>Is given each step of the node to run, so that a benchmark can time it.</summary>
    public Action<Action>? RunStep { get; set; }

    /// <summary>Null while it is down. Its inputs are then lost.</summary>
    public INode? Node { get; private set; }

    /// <summary>The records after the last stored snapshot.</summary>
    public List<WalRecord> Records { get; } = [];

    public long LastLsn => _snapshot.SnapshotLsn + Records.Count;

    /// <summary>Starts a node with what is on the disk.</summary>
    public void Start(INode node, ulong seed, BootId boot, IReadOnlyList<FileId>? files = null)
    {
        Invariant.Holds(SyncTime is null || Schedule is not null);
        (Node, _gate, _timerAt, _isSyncing) = (node, new DurabilityGate(LastLsn), Instant.Never, false);
        var recovered = _snapshot with { Records = [.. Records] };
        Step(new NodeInput.Started(recovered, seed, boot, wall()) { Files = files ?? [] });
    }

    /// <summary>Ends the node. The disk keeps what was durable.</summary>
    public void Crash()
    {
        if (Node is null) return;
        Node = null;
        var unsynced = (int)(LastLsn - _gate.DurableLsn);
        Records.RemoveRange(Records.Count - unsynced, unsynced);
    }

    /// <summary>Gives the node a tick if its deadline has come, and tells whether it has.</summary>
    public bool TickIfDue()
    {
        if (Node is null || Node.NextDeadline > clock()) return false;
        Step(new NodeInput.Tick(wall()));
        return true;
    }

    public void Step(NodeInput input)
    {
        if (Node is null) return;
        if (input is NodeInput.Durable durable) Release(durable.Lsn);
        var before = LastLsn;
        _outbox.Clear();
        if (RunStep is null) Node.Step(input, clock(), _outbox);
        else StepThrough(RunStep, Node, input);
        if (ChecksInvariants) Node.CheckInvariants();
        foreach (var effect in _outbox.Effects.ToList()) Offer(effect);
        if (LastLsn > before && SyncTime is null)
        {
            Step(new NodeInput.Durable(LastLsn));
            return;
        }

        if (!_isSyncing && _gate.DurableLsn < LastLsn) Sync();
        ArmTimer();
    }

    /// <summary>Does something later, unless the node has ended by then.</summary>
    public void After(Duration time, Action act)
    {
        var node = Node;
        Schedule!(time, () =>
        {
            if (node is not null && Node == node) act();
        });
    }

    /// <summary>Drops the records up to this one. A start gets the state in their place.</summary>
    public void Compact(long lsn, ReadOnlyMemory<byte> state)
    {
        Records.RemoveRange(0, (int)(lsn - _snapshot.SnapshotLsn));
        _snapshot = new RecoveredLog(lsn, state, []);
    }

    private void StepThrough(Action<Action> run, INode node, NodeInput input) =>
        run(() => node.Step(input, clock(), _outbox));

    private void Offer(NodeEffect effect)
    {
        if (!_gate.Offer(effect)) return;
        if (effect is not NodeEffect.Append append)
        {
            CarryOut(effect);
            return;
        }

        Records.Add(append.Record);
        if (SyncTime is null) _gate.OnDurable(LastLsn);
    }

    private void CarryOut(NodeEffect effect)
    {
        if (effect is NodeEffect.Snapshot snapshot && Schedule is not null)
            After(SyncTime?.Invoke() ?? Duration.Zero, () => StoreWhenSynced(snapshot));
        else
            carryOut(this, effect);
    }

    private void Release(long lsn)
    {
        _gate.OnDurable(lsn);
        while (_gate.TryRelease(out var released)) CarryOut(released);
    }

    private void Sync()
    {
        (_isSyncing, var lsn) = (true, LastLsn);
        After(SyncTime!(), () =>
        {
            _isSyncing = false;
            Step(new NodeInput.Durable(lsn));
        });
    }

    private void StoreWhenSynced(NodeEffect.Snapshot snapshot)
    {
        if (_gate.DurableLsn < snapshot.Lsn)
        {
            After(SnapshotRetry, () => StoreWhenSynced(snapshot));
            return;
        }

        Compact(snapshot.Lsn, snapshot.State);
        Step(new NodeInput.SnapshotDurable(snapshot.Lsn));
    }

    private void ArmTimer()
    {
        if (Node is null || Schedule is null) return;
        var due = Instant.Later(Node.NextDeadline, clock());
        if (due >= _timerAt) return;
        _timerAt = due;
        After(due - clock(), () =>
        {
            if (_timerAt != due) return;
            _timerAt = Instant.Never;
            // A slow clock has not reached the deadline yet.
            if (!TickIfDue()) ArmTimer();
        });
    }
}
