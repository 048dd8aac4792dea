using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Disk;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

internal enum Medium : byte { Stream, Datagrams, Disk }

/// <summary>A connection or a disk. Its events keep their order.</summary>
/// <param name="From">The index of a node.</param>
internal readonly record struct Channel(Medium Medium, int From, int To)
{
    /// <summary>Null for an event that no search holds back, such as a timer.</summary>
    public static Channel? Find(SimEvent simEvent) => simEvent switch
    {
        StreamArrival { IsStraggler: false } one => new(Medium.Stream, one.Message.Path.From, one.Lane),
        Arrival one => new(Medium.Datagrams, one.Message.Path.From, one.Lane),
        EndNoticed end => new(Medium.Stream, end.Peer, end.Lane),
        SimLog.SyncDone sync => new(Medium.Disk, sync.Lane, sync.Lane),
        _ => null,
    };

    /// <summary>No node waits for a sync without records.</summary>
    public static bool IsEmptySync(SimEvent simEvent, World world) => simEvent is SimLog.SyncDone
        && (world.Hosts[simEvent.Lane].Gate is not { } log || log.DurableLsn == log.AppendedLsn);

    public static string Describe(SimEvent simEvent) => simEvent switch
    {
        Arrival { Message.Bytes: var bytes } when bytes.TryDecode(out var message) =>
            StepWords.NameOf(message),
        EndNoticed => "the connection has ended",
        _ => $"{simEvent}",
    };

    public static string DescribeWithName(SimEvent simEvent, World world) =>
        $"{Find(simEvent)?.GetName(world)}: {Describe(simEvent)}";

    public string GetName(World world) => Medium switch
    {
        Medium.Stream => $"{world.Hosts[From].Id} > {world.Hosts[To].Id}",
        Medium.Datagrams => $"{world.Hosts[From].Id} > {world.Hosts[To].Id}, by datagram",
        Medium.Disk => $"the disk of {world.Hosts[To].Id}",
    };
}
