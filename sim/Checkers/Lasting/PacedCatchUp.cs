using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>While nodes catch up over a narrow link, no piece of a file crosses it again and again, and a
/// heartbeat waits behind at most two pieces.</summary>
/// <remarks>Small messages do not count, because they can fill the narrowest link by themselves.</remarks>
public sealed class PacedCatchUp() : Checker("paced-catch-up", CheckerViews.Sent | CheckerViews.Received)
{
    private const int LargeBytesMin = 4096;
    private const int CopiesMax = 2;
    private const int AheadBytesMax = 2 * FileLimits.PieceBytes;

    private readonly SortedMap<(NodeId From, NodeId To, int Life, FileId File, long At), int> _copies = [];
    private readonly SortedMap<(NodeId From, NodeId To), long> _arrivedBytes = [];
    private readonly SortedMap<(NodeId From, NodeId To, long Sequence), (Instant At, long Bytes)> _sent = [];

    private PlannedFault.NarrowPath? Narrow => World.Plan.Options.Families.Count == 0
        ? World.Plan.Faults.OfType<PlannedFault.NarrowPath>().FirstOrDefault()
        : null;

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.ReplicaHeartbeat beat && Narrow is not null)
            _sent[(host.Id, to, beat.Sequence)] = (World.Now, _arrivedBytes.GetValueOrDefault((host.Id, to)));
    }

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        var arrived = _arrivedBytes.GetValueOrDefault((from, host.Id));
        if (CountBytes(message) is >= LargeBytesMin and var large)
            _arrivedBytes[(from, host.Id)] = arrived + large;
        if (message is Message.ReplicaHeartbeat beat
            && _sent.Remove((from, host.Id, beat.Sequence), out var sent))
        {
            var bytes = arrived - sent.Bytes;
            Require(bytes <= AheadBytesMax || World.Now - sent.At < Duration.FromSeconds(3),
                $"a heartbeat of {from} to {host.Id} has waited behind {bytes} bytes");
        }

        if (message is not Message.OfFile { Told: { Piece.Length: >= LargeBytesMin } told }) return;
        if (Narrow?.From.Contains(from.Name) != true || !Narrow.To.Contains(host.Id.Name)) return;
        // Gates without a common group hear no heartbeats, so they ask again for a piece that takes seconds.
        var groups = World.HostOf(from.Name).Replicas.Select(replica => replica.Group);
        if (!host.Replicas.Any(replica => groups.Contains(replica.Group))) return;
        var key = (from, host.Id, host.Life, told.File, (long)told.Offset);
        var copies = _copies[key] = _copies.GetValueOrDefault(key) + 1;
        Require(copies <= CopiesMax, $"{host.Id} gets a piece of {told.File.Name} {copies} times");
    }

    private static long CountBytes(Message message) => message switch
    {
        Message.OfFile file => file.Told.Piece.Length,
        Message.Replication replication => replication.Messages.Sum(one => one.CommandBytes),
        _ => 0,
    };
}
