using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Engine;

/// <summary>Runs a real node on a log in memory, without bytes or checkers. Small worlds, studies, tests and
/// benchmarks each add their own clock, network and workloads.</summary>
internal abstract class LightHost
{
    private readonly Outbox<NodeEffect> _outbox = new();
    private RecoveredLog _snapshot = RecoveredLog.Nothing;
    private DurabilityGate _gate = new(0);

    /// <summary>Null while it is down. Its inputs are then lost.</summary>
    public INode? Node { get; private set; }

    /// <summary>The records after the last stored snapshot.</summary>
    public List<WalRecord> Records { get; } = [];

    public long LastLsn => _snapshot.SnapshotLsn + Records.Count;

    protected abstract Instant Clock { get; }

    protected abstract WallTime Wall { get; }

    /// <summary>If true, records become durable only with the input that says so. If false, the disk is as
    /// fast as a step.</summary>
    protected virtual bool HasSlowDisk => false;

    protected long DurableLsn => _gate.DurableLsn;

    /// <summary>Starts a node with what is on the disk.</summary>
    public void Start(INode node, ulong seed, BootId boot, IReadOnlyList<FileId>? files = null)
    {
        (Node, _gate) = (node, new DurabilityGate(LastLsn));
        var recovered = _snapshot with { Records = [.. Records] };
        Step(new NodeInput.Started(recovered, seed, boot, Wall) { Files = files ?? [] });
    }

    /// <summary>Ends the node. The disk keeps what was durable.</summary>
    public virtual void Crash()
    {
        if (Node is null) return;
        Node = null;
        Records.RemoveRange((int)(DurableLsn - _snapshot.SnapshotLsn), (int)(LastLsn - DurableLsn));
    }

    /// <summary>Gives the node a tick if its deadline has come, and tells whether it has.</summary>
    public bool TickIfDue()
    {
        if (Node is null || Node.NextDeadline > Clock) return false;
        Step(new NodeInput.Tick(Wall));
        return true;
    }

    public void Step(NodeInput input)
    {
        if (Node is null) return;
        if (input is NodeInput.Durable durable) Release(durable.Lsn);
        var before = LastLsn;
        _outbox.Clear();
        Step(Node, input, _outbox);
        foreach (var effect in _outbox.Effects.ToList()) Offer(effect);
        if (LastLsn > before && !HasSlowDisk) Step(new NodeInput.Durable(LastLsn));
        else OnStepped(hasAppended: LastLsn > before);
    }

    protected virtual void Step(INode node, NodeInput input, Outbox<NodeEffect> outbox) =>
        node.Step(input, Clock, outbox);

    /// <summary>Gets every effect but the records, once it need not wait for the disk.</summary>
    protected abstract void CarryOut(NodeEffect effect);

    protected virtual void OnStepped(bool hasAppended)
    {
    }

    /// <summary>Replaces the records that the snapshot covers, and tells the node.</summary>
    protected void Store(NodeEffect.Snapshot snapshot)
    {
        Forget(snapshot.Lsn, snapshot.State);
        Step(new NodeInput.SnapshotDurable(snapshot.Lsn));
    }

    /// <summary>Drops the records up to this one. A start gets the state in their place.</summary>
    protected void Forget(long lsn, ReadOnlyMemory<byte> state)
    {
        Records.RemoveRange(0, (int)(lsn - _snapshot.SnapshotLsn));
        _snapshot = new RecoveredLog(lsn, state, []);
    }

    private void Offer(NodeEffect effect)
    {
        if (!_gate.Offer(effect)) return;
        if (effect is not NodeEffect.Append append)
        {
            CarryOut(effect);
            return;
        }

        Records.Add(append.Record);
        if (!HasSlowDisk) _gate.OnDurable(LastLsn);
    }

    private void Release(long lsn)
    {
        _gate.OnDurable(lsn);
        while (_gate.TryRelease(out var released)) CarryOut(released);
    }
}
