using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Sim.Cli.Journals;

namespace Hyperscale.Det.Tests.Shell.Io.Journals;

/// <summary>A worker that only gets ticks, and its journal.</summary>
internal static class RecordedWorker
{
    public static readonly NodeId Id = NodeId.Of("dc/worker");

    public static readonly NodeInput Start =
        new NodeInput.Started(RecoveredLog.Nothing, 1, new BootId(2), new WallTime(3));

    public static readonly Topology Topology =
        new("test", [NodeId.Of("gate")], [new DatacenterTopology("dc", [NodeId.Of("dc/manager")])]);

    public static void Run(JournalWriter writer, int steps, TimeProvider? time = null)
    {
        var config = WorkerConfig.Default(2);
        var node = new JournaledNode(
            new WorkerNode(Id, "dc", Topology, config),
            new JournalEntry.Opened("0.0.1", Id, NodeRole.Worker, "dc", Topology, JournalJson.Of(config)),
            writer, time ?? new CountedTime(TimeSpan.Zero));
        node.Step(Start, Instant.Zero, new Outbox<NodeEffect>());
        for (var i = 1; i < steps; i++)
            node.Step(new NodeInput.Tick(new WallTime(i)), node.NextDeadline, new Outbox<NodeEffect>());
    }

    public static JournalReplay Replay(byte[] journal) => JournalReplay.Of(new MemoryStream(journal));
}

/// <summary>A clock that moves only when it is read.</summary>
internal sealed class CountedTime(TimeSpan perReading) : TimeProvider
{
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => _ticks += perReading.Ticks;
}
