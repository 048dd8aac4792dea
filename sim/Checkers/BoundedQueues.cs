using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>All queues stay within their limits.</summary>
public sealed class BoundedQueues() : Checker("bounded-queues", CheckerViews.Samples)
{
    private const int EventsMax = 1_000_000;

    // A node appends its own proposals and those of others.
    private const int RecordsMax = 2 * LedgerReplicas.InFlightMax;

    private const int BurstTimes = 8;

    // Time to work off the messages that a pause, a stalled disk or a clogged path held back.
    private static readonly Duration BurstLength = Duration.FromSeconds(20);

    public override void OnSample()
    {
        Require(World.Scheduler.Pending <= EventsMax, $"{World.Scheduler.Pending} events are pending");
        foreach (var host in World.Hosts)
        {
            if (!host.IsRunning) continue;
            var bound = World.Plan.Options.Host.MailboxMax;
            if (host.MailboxCount > bound && IsAfterRelease(host)) bound *= BurstTimes;
            Bounded(host, host.MailboxCount, bound, "inputs waiting");
            Bounded(host, host.Gate!.HeldCount, RecordsMax, "effects held back");
            Bounded(host, host.Log?.Pending ?? 0, RecordsMax, "records waiting for the disk");
        }
    }

    /// <summary>Whether held messages have just left all at once. A real host would take them
    /// slowly.</summary>
    private bool IsAfterRelease(SimHost host) => World.Plan.Faults
        .Where(fault => fault is PlannedFault.Clog or PlannedFault.NarrowPath
            ? ((PlannedFault.OfPaths)fault).To.Contains(host.Id.Name)
            : fault is PlannedFault.DiskStall stall && World.HostOf(stall.Node).Place.Role == host.Place.Role)
        .Select(one => Instant.Zero + Duration.Shorter(FaultDriver.EndOf(one)!.Value, World.Plan.FaultsEnd))
        .Any(end => end <= World.Now && World.Now <= end + BurstLength);

    private void Bounded(SimHost host, int count, int bound, string what) =>
        Require(count <= bound, $"{host.Id} has {count} {what}; {bound} are allowed");
}
