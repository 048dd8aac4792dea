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

    // Time for the last messages of a long pause to arrive.
    private static readonly Duration CatchUp = Duration.FromSeconds(1);

    // The inputs that waited at the end of each process's last pause.
    private readonly SortedMap<NodeId, int> _backlogs = [];

    public override void OnSample()
    {
        Require(World.Scheduler.Pending <= EventsMax, $"{World.Scheduler.Pending} events are pending");
        foreach (var host in World.Hosts)
        {
            if (!host.IsRunning) continue;
            var bound = World.Plan.Options.Host.MailboxMax;
            if (host.MailboxCount > bound && (IsAfterRelease(host) || IsAfterThaw())) bound *= BurstTimes;
            Bounded(host, host.MailboxCount, bound + UpdateBacklog(host), "inputs waiting");
            Bounded(host, host.Gate!.HeldCount, RecordsMax, "effects held back");
            Bounded(host, host.Log?.Pending ?? 0, RecordsMax, "records waiting for the disk");
        }
    }

    /// <summary>A paused process cannot read. A real host would slow its peers down meanwhile. Afterwards,
    /// the backlog must be gone soon.</summary>
    private int UpdateBacklog(SimHost host)
    {
        if (World.Now <= host.HamperedUntil + CatchUp) _backlogs[host.Id] = host.MailboxCount;
        return World.Now <= host.HamperedUntil + BurstLength ? _backlogs.GetValueOrDefault(host.Id) : 0;
    }

    /// <summary>Whether held messages have just left all at once. A real host would take them
    /// slowly.</summary>
    private bool IsAfterRelease(SimHost host) => World.Plan.Faults
        .Where(fault => fault is PlannedFault.Clog or PlannedFault.NarrowPath
            ? ((PlannedFault.OfPaths)fault).To.Contains(host.Id.Name)
            : fault is PlannedFault.DiskStall stall && World.HostOf(stall.Node).Place.Role == host.Place.Role)
        .Select(one => Instant.Zero + Duration.Shorter(FaultDriver.EndOf(one)!.Value, World.Plan.FaultsEnd))
        .Any(end => end <= World.Now && World.Now <= end + BurstLength);

    /// <summary>A process that was frozen for minutes answers all messages of that time at once.</summary>
    private bool IsAfterThaw() =>
        World.Faults.AllUpAt <= World.Now && World.Now <= World.Faults.AllUpAt + CatchUp
        && World.Plan.Faults.Any(fault => fault is PlannedFault.StaysDown { How: Outage.Frozen });

    private void Bounded(SimHost host, int count, int bound, string what) =>
        Require(count <= bound, $"{host.Id} has {count} {what}; {bound} are allowed");
}
