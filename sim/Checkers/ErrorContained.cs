using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A node that stops at an internal error names the right job. That job fails and its load stops.
/// It stops no node again, and no other job fails for it.</summary>
public sealed class ErrorContained() : Checker("error-contained", CheckerViews.None)
{
    // For a restart, a heartbeat and a change of leaders.
    private static readonly Duration Within = Duration.FromSeconds(15);

    // For a boot and its first heartbeat.
    private static readonly Duration TellsWithin = Duration.FromSeconds(1);

    private PlannedFault.PlantedError? Error =>
        World.Plan.Faults.OfType<PlannedFault.PlantedError>().FirstOrDefault();

    private bool IsOnlyFault =>
        World.Plan is { Faults: [PlannedFault.PlantedError], Options.Families.Count: 0 };

    private IEnumerable<Instant> CrashTimes =>
        World.Hosts.SelectMany(host => host.Errors.Crashes).Select(crash => crash.At);

    private Instant? LastCrash => CrashTimes.Max(at => (Instant?)at);

    public override void OnEnded(SimHost host, CrashExtent extent)
    {
        if (host.Errors.Crashes is not [.., var last]) return;
        Require(last.Blamed == last.Job, $"{host.Id} blames '{last.Blamed}' for an error in {last.Job}");
        // A manager still tries to send the job's result, once.
        var allowed = Error?.Deed == nameof(Message.SlotFinished) ? 2 : 1;
        Require(host.Errors.Crashes.Count(crash => crash.Job == last.Job) <= allowed,
            $"{last.Job} stops {host.Id} again");
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (IsOnlyFault && IsBroken(process.Attempt.Slot.Job))
            Require(World.Now <= LastCrash + Within, $"{process.Attempt} has run until now");
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is ClientResponse.Cluster cluster) CheckTold(cluster, askedAt);
        if (response is not ClientResponse.Status { Job: { IsTerminal: true } job }) return;
        var isBlamed = job.Reason.Contains("internal error", StringComparison.Ordinal);
        Require(!isBlamed || IsBroken(job.Id), $"{job.Id} has stopped no node, and ends with: {job.Reason}");
        if (Error is null || Excuses(job.Id, !IsOnlyFault)) return;
        // A short job can complete while the only node that knows of the error is down.
        var wasTold = CrashTimes.Any(at => job.Ended > host.Clock.WallAt(at + Error!.Restart + TellsWithin));
        if (isBlamed || (IsBroken(job.Id) && wasTold))
            Require(isBlamed && job.State == JobState.Failed, $"{job.Id} is {job.State}: {job.Reason}");
        else Require(job.State == JobState.Completed, $"{job.Id} is {job.State}: {job.Reason}");
    }

    private void CheckTold(ClientResponse.Cluster cluster, Instant askedAt)
    {
        foreach (var node in cluster.Nodes)
        {
            var crashes = World.HostOf(node.Node.Name).Errors.ReadReports().Count;
            var mayLag = !IsOnlyFault || askedAt < LastCrash + Within;
            Require(node.Crashes.Count == crashes || (mayLag && node.Crashes.Count < crashes),
                $"{node.Node} has had {crashes} internal errors, and is shown with {node.Crashes.Count}");
        }
    }
}
