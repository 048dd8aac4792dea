using Hyperscale.Det.Durability;
using Hyperscale.Det.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Benchmarks;

/// <summary>A gate in virtual time, whose disk and datacenter answer at once.</summary>
internal sealed class LoneGate
{
    public static readonly Topology Topology = new(
        "benchmark", [NodeId.Of("gate")], [new DatacenterTopology("dc", [NodeId.Of("dc/manager")])]);

    private static readonly JobSpec Spec = SubmittedJob.Spec();

    private readonly Queue<(INode Node, NodeInput Input)> _inputs = new();
    private readonly Outbox<NodeEffect> _outbox = new();
    private readonly WallTime _began = new(DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds());
    private readonly GateNode _gate;
    private readonly INode[] _nodes;
    private Instant _now = Instant.Zero;
    private long _lsn;
    private int _jobs;
    private bool _isTimed;

    public LoneGate(GateConfig config)
    {
        _gate = new GateNode(Topology.Gates[0], Topology, config with { SnapshotEveryRecords = 1 });
        _nodes = [_gate, new StandInManager(Topology.Datacenters[0].Managers[0], Topology)];
        foreach (var node in _nodes)
            Give(node, new NodeInput.Started(RecoveredLog.Nothing, 1, new BootId(1), Wall));
    }

    /// <summary>CPU time of the longest step during the snapshot.</summary>
    public double LongestMs { get; private set; }

    /// <summary>The same among steps without a garbage collection.</summary>
    public double LongestWithoutGcMs { get; private set; }

    public JobLedger Ledger => _gate.Ledger;

    public ReadOnlyMemory<byte> Snapshot { get; private set; }

    /// <summary>Where it keeps archive files.</summary>
    public string FilesDirectory { get; init; } = "";

    /// <summary>How jobs end at once; null if they go on.</summary>
    public SlotOutcome? Outcome { get; set; }

    private WallTime Wall => _began + (_now - Instant.Zero);

    public void Submit(int jobs, Duration every)
    {
        for (var end = _jobs + jobs; _jobs < end; _jobs++)
        {
            _now += every;
            foreach (var node in _nodes)
                if (node.NextDeadline <= _now) Give(node, new NodeInput.Tick(Wall));
            // Equal jobs would share their spec.
            var spec = Spec with { Name = $"job-{_jobs}" };
            var request = new ClientRequest.SubmitJob(spec, SubmittedJob.KeyOf(_jobs));
            Give(_gate, new NodeInput.ClientRequested(_jobs, request));
        }
    }

    /// <summary>Times the steps of a snapshot, while 900 more jobs come.</summary>
    public void TakeSnapshot()
    {
        (_isTimed, Snapshot) = (true, default);
        // The last snapshot is on disk only now, so the next one begins.
        Give(_gate, new NodeInput.SnapshotDurable(_lsn));
        Submit(900, Duration.FromMilliseconds(10));
        Invariant.Holds(!Snapshot.IsEmpty);
    }

    private void Give(INode first, NodeInput input)
    {
        _inputs.Enqueue((first, input));
        while (_inputs.TryDequeue(out var next))
        {
            _outbox.Clear();
            if (_isTimed) StepTimed(next.Node, next.Input);
            else next.Node.Step(next.Input, _now, _outbox);
            foreach (var effect in _outbox) CarryOut(next.Node, effect);
        }
    }

    private void StepTimed(INode node, NodeInput input)
    {
        var (began, collections) = (ThreadTime.Now(), GC.CollectionCount(0));
        node.Step(input, _now, _outbox);
        var took = (ThreadTime.Now() - began).TotalMilliseconds;
        LongestMs = Math.Max(LongestMs, took);
        if (GC.CollectionCount(0) == collections) LongestWithoutGcMs = Math.Max(LongestWithoutGcMs, took);
    }

    private void CarryOut(INode node, NodeEffect effect)
    {
        if (effect is NodeEffect.Append) _inputs.Enqueue((node, new NodeInput.Durable(++_lsn)));
        if (effect is NodeEffect.Snapshot snapshot) Snapshot = snapshot.State;
        if (effect is NodeEffect.UseFile use) _inputs.Enqueue((node, new NodeInput.FileUsed(Use(use.Order))));
        if (effect is not NodeEffect.Send send) return;
        var message = send.Message is Message.SlotStarted started && Outcome is { } outcome
            ? new Message.SlotFinished(started.Slot, outcome)
            : send.Message;
        _inputs.Enqueue((_nodes.First(one => one != node), new NodeInput.Received(node.Id, message)));
    }

    private FileInput Use(FileEffect order)
    {
        if (order is FileEffect.WritePiece write)
        {
            File.WriteAllBytes(Path.Combine(FilesDirectory, write.File.Name), write.Piece.Span);
            return new FileInput.Stored(write.File);
        }

        var read = (FileEffect.ReadPiece)order;
        var rest = File.ReadAllBytes(Path.Combine(FilesDirectory, read.File.Name))[(int)read.Offset..];
        return new FileInput.PieceRead(
            read.Reader, read.File, read.Offset, rest[..Math.Min(rest.Length, FileLimits.PieceBytes)]);
    }
}
