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
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Gates in virtual time, whose disks and datacenter answer at once.</summary>
internal sealed class VirtualGates
{
    private static readonly JobSpec Spec = SubmittedJob.Spec();

    private readonly Queue<(LightHost Host, NodeInput Input)> _inputs = new();
    private readonly WallTime _began = new(DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds());
    private readonly LightHost[] _hosts;
    private readonly FieldWriter _writer = new();
    private Instant _now = Instant.Zero;
    private int _jobs;

    public VirtualGates(GateConfig config, int gates)
    {
        var manager = NodeId.Of("dc/manager");
        var topology = new Topology(
            "benchmark", [.. Enumerable.Range(0, gates).Select(i => NodeId.Of($"gate-{i + 1}"))],
            [new DatacenterTopology("dc", [manager])]);
        config = config with { SnapshotEveryRecords = 1 };
        INode[] nodes =
        [
            .. topology.Gates.Select(id => new GateNode(id, topology, config)),
            new StandInManager(manager, topology),
        ];
        _hosts = Array.ConvertAll(
            nodes,
            node => new LightHost(node.Id, () => _now, () => _began + (_now - Instant.Zero), CarryOut));
        foreach (var (host, node) in _hosts.Zip(nodes)) host.Start(node, 1, new BootId(1));
        Settle();
    }

    /// <summary>CPU time of the longest step during the snapshot.</summary>
    public double LongestMs { get; private set; }

    /// <summary>The same among steps without a garbage collection.</summary>
    public double LongestWithoutGcMs { get; private set; }

    /// <summary>The first gate's ledger.</summary>
    public JobLedger Ledger => ((GateNode)_hosts[0].Node!).Ledger;

    public ReadOnlyMemory<byte> Snapshot { get; private set; }

    /// <summary>Where it keeps archive files.</summary>
    public string FilesDirectory { get; init; } = "";

    /// <summary>How jobs end at once; null if they go on.</summary>
    public SlotOutcome? Outcome { get; set; }

    public void Submit(int jobs, Duration every)
    {
        for (var end = _jobs + jobs; _jobs < end; _jobs++)
        {
            _now += every;
            foreach (var host in _hosts)
                if (host.TickIfDue()) Settle();
            // Equal jobs would share their spec.
            var spec = Spec with { Name = $"job-{_jobs}" };
            var request = new ClientRequest.SubmitJob(spec, SubmittedJob.KeyOf(_jobs));
            _hosts[_jobs % (_hosts.Length - 1)].Step(new NodeInput.ClientRequested(_jobs, request));
            Settle();
        }
    }

    /// <summary>Times the steps of a snapshot, while 900 more jobs come.</summary>
    public void TakeSnapshot()
    {
        (_hosts[0].RunStep, Snapshot) = (RunTimed, default);
        // The last snapshot is on disk only now, so the next one begins.
        _hosts[0].Step(new NodeInput.SnapshotDurable(_hosts[0].LastLsn));
        Settle();
        Submit(900, Duration.FromMilliseconds(10));
        Invariant.Holds(!Snapshot.IsEmpty);
    }

    private void Settle()
    {
        while (_inputs.TryDequeue(out var next)) next.Host.Step(next.Input);
        // No benchmark starts a gate again, and the records would count as its memory.
        foreach (var host in _hosts) host.Compact(host.LastLsn, default);
    }

    private void RunTimed(Action step)
    {
        var (began, collections) = (ThreadTime.Now(), GC.CollectionCount(0));
        step();
        var took = (ThreadTime.Now() - began).TotalMilliseconds;
        LongestMs = Math.Max(LongestMs, took);
        if (GC.CollectionCount(0) == collections) LongestWithoutGcMs = Math.Max(LongestWithoutGcMs, took);
    }

    private void CarryOut(LightHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Snapshot snapshot) Snapshot = snapshot.State;
        if (effect is NodeEffect.UseFile use) _inputs.Enqueue((host, new NodeInput.FileUsed(Use(use.Order))));
        if (effect is NodeEffect.SendDatagram datagram) Deliver(host.Id, datagram.To, datagram.Message);
        if (effect is NodeEffect.Send send) Deliver(host.Id, send.To, send.Message);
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

        _inputs.Enqueue((_hosts.First(one => one.Id == to), new NodeInput.Received(from, message)));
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
