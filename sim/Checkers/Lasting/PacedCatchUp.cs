using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>While nodes catch up over a narrow link, no piece of a file crosses it again and again, and a
/// heartbeat waits behind less than two pieces.</summary>
public sealed class PacedCatchUp() : Checker("paced-catch-up", CheckerViews.Sent | CheckerViews.Received)
{
    private const int LargeBytesMin = 4096;
    private const int CopiesMax = 2;

    // The usual messages can fill much of the narrowest link too.
    private const int AheadBytesMax = 2 * FileLimits.PieceBytes;

    private readonly SortedMap<(NodeId From, NodeId To, int Life, FileId File, long At), int> _copies = [];
    private readonly SortedMap<(NodeId From, NodeId To, long Sequence), Instant> _sentAt = [];

    private PlannedFault.NarrowPath? Narrow => World.Plan.Options.Families.Count == 0
        ? World.Plan.Faults.OfType<PlannedFault.NarrowPath>().FirstOrDefault()
        : null;

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.ReplicaHeartbeat beat && Narrow is not null)
            _sentAt[(host.Id, to, beat.Sequence)] = World.Now;
    }

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.ReplicaHeartbeat beat
            && _sentAt.Remove((from, host.Id, beat.Sequence), out var sentAt))
        {
            var bytes = (World.Now - sentAt).Milliseconds * Narrow!.BytesPerSecond / 1000;
            Require(bytes <= AheadBytesMax || World.Now - sentAt < Duration.FromSeconds(3),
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
}
