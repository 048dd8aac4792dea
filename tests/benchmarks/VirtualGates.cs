using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Gates in virtual time, whose disks and datacenter answer at once.</summary>
internal sealed class VirtualGates
{
    private static readonly JobSpec Spec = SubmittedJob.Spec();

    private readonly Queue<(INode Node, NodeInput Input)> _inputs = new();
    private readonly Outbox<NodeEffect> _outbox = new();
    private readonly WallTime _began = new(DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds());
    private readonly GateNode _gate;
    private readonly INode[] _nodes;
    private readonly Dictionary<INode, long> _lsns = [];
    private readonly FieldWriter _writer = new();
    private Instant _now = Instant.Zero;
    private int _jobs;
    private bool _isTimed;

    public VirtualGates(GateConfig config, int gates)
    {
        var manager = NodeId.Of("dc/manager");
        var topology = new Topology(
            "benchmark", [.. Enumerable.Range(0, gates).Select(i => NodeId.Of($"gate-{i + 1}"))],
            [new DatacenterTopology("dc", [manager])]);
        config = config with { SnapshotEveryRecords = 1 };
        _nodes =
        [
            .. topology.Gates.Select(id => new GateNode(id, topology, config)),
            new StandInManager(manager, topology),
        ];
        _gate = (GateNode)_nodes[0];
        foreach (var node in _nodes)
        {
            _lsns[node] = 0;
            _inputs.Enqueue((node, new NodeInput.Started(RecoveredLog.Nothing, 1, new BootId(1), Wall)));
        }

        Give(_gate, new NodeInput.Tick(Wall));
    }

    /// <summary>CPU time of the longest step during the snapshot.</summary>
    public double LongestMs { get; private set; }

    /// <summary>The same among steps without a garbage collection.</summary>
    public double LongestWithoutGcMs { get; private set; }

    /// <summary>The first gate's ledger.</summary>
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
            Give(_nodes[_jobs % (_nodes.Length - 1)], new NodeInput.ClientRequested(_jobs, request));
        }
    }

    /// <summary>Times the steps of a snapshot, while 900 more jobs come.</summary>
    public void TakeSnapshot()
    {
        (_isTimed, Snapshot) = (true, default);
        // The last snapshot is on disk only now, so the next one begins.
        Give(_gate, new NodeInput.SnapshotDurable(_lsns[_gate]));
        Submit(900, Duration.FromMilliseconds(10));
        Invariant.Holds(!Snapshot.IsEmpty);
    }

    private void Give(INode first, NodeInput input)
    {
        _inputs.Enqueue((first, input));
        while (_inputs.TryDequeue(out var next))
        {
            _outbox.Clear();
            if (_isTimed && next.Node == _gate) StepTimed(next.Node, next.Input);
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
        if (effect is NodeEffect.Append) _inputs.Enqueue((node, new NodeInput.Durable(++_lsns[node])));
        if (effect is NodeEffect.Snapshot snapshot) Snapshot = snapshot.State;
        if (effect is NodeEffect.UseFile use) _inputs.Enqueue((node, new NodeInput.FileUsed(Use(use.Order))));
        if (effect is NodeEffect.SendDatagram datagram) Deliver(node.Id, datagram.To, datagram.Message);
        if (effect is NodeEffect.Send send) Deliver(node.Id, send.To, send.Message);
    }

    private void Deliver(NodeId from, NodeId to, Message message)
    {
        if (message is Message.SlotStarted started && Outcome is { } outcome)
            message = new Message.SlotFinished(started.Slot, outcome);
        // Gates must not share memory.
        if (message is Message.Replication or Message.ClientCall)
        {
            _writer.Clear();
            MessageCodec.Encode(message, _writer);
            Invariant.Holds(MessageCodec.TryDecode(_writer.Written, out message!, out _));
        }

        _inputs.Enqueue((_nodes.First(one => one.Id == to), new NodeInput.Received(from, message)));
    }

    private FileInput Use(FileEffect order)
    {
        if (order is FileEffect.WritePiece write)
        {
            File.WriteAllBytes(Path.Combine(FilesDirectory, write.File.Name), write.Piece.Span);
            return new FileInput.Stored(write.File);
        }

        var read = (FileEffect.ReadPiece)order;
        var rest = File.ReadAllBytes(Path.Combine(FilesDirectory, read.File.Name)).AsMemory((int)read.Offset);
        return new FileInput.PieceRead(
            read.Reader, read.File, read.Offset, rest[..Math.Min(rest.Length, FileLimits.PieceBytes)]);
    }
}
