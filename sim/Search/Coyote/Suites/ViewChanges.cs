using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Coyote.Bounded;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Small.Retries;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Fault;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>Gates and managers change their leader in the middle of a decision.</summary>
internal static class ViewChanges
{
    public static readonly KeyProgram Key =
        new("a key outlives its leader", (0, "p"), (1, "p")) { ChangesLeader = true };

    public static readonly RetryProgram Retry =
        new("a retry outlives its manager", new RetrySettings(1, 1, Total: 1, Cap: 1), Failures: 1, Timers: 2)
        {
            ChangesManager = true,
        };

    public static readonly DrawnProgram Clusters = new("clusters that change their leaders")
    {
        Gates = [1, 1, 3, 3, 3, 3, 5],
        Managers = [[1], [1, 1], [3], [3], [3], [3, 1], [5]],
        Faults = [.. Usual, DiskLoss, CutOff, CutOffAndStopped],
    };

    /// <summary>Both attempts fail at once, and so does the one retry.</summary>
    public static readonly BoundedProgram LastRetryAtGates = new(
        "the last retry at three gates", new(Gates: 3, Managers: [1, 1]) { FailPerThousand = 1000 },
        Cue.First<Message.RetryAsked>(), [.. Departure.OfPrimary(NodeRole.Gate), .. Departure.OfMessages])
    {
        Work = Duration.FromMilliseconds(1),
        Ends = JobState.Failed,
        Workloads = 3,
    };

    public static readonly BoundedProgram LastRetryAtManagers = LastRetryAtGates with
    {
        Name = "the last retry at three managers",
        Cluster = LastRetryAtGates.Cluster with { Gates = 1, Managers = [3, 3] },
        Begins = Cue.First<Message.AttemptFinished>(),
        Departures = Departure.OfPrimary(NodeRole.Manager),
    };

    /// <summary>The workload is lost, and its retry completes.</summary>
    public static readonly BoundedProgram WorkerWithPrimary = new(
        "a worker dies with its primary", new(Gates: 1, Managers: [3]),
        Cue.First<Message.AttemptAccepted>(), Departure.OfMessages)
    {
        UsualFault = Departure.WorkerDiesWithPrimary,
        Lasts = Duration.FromSeconds(5),
        Workloads = 2,
    };

    /// <summary>One datacenter is cut off, and the job waits a moment for it after the other's result.
    /// </summary>
    public static readonly BoundedProgram EnoughResults = new(
        "best effort has enough results", new(Gates: 3, Managers: [1, 1]),
        Cue.First<Message.SlotFinished>(), [.. Departure.OfPrimary(NodeRole.Gate), .. Departure.OfMessages])
    {
        BestEffort = new(Enabled: true, MinDcs: 1, Duration.FromMinutes(1), WaitForAll: false),
        Troubles =
        [
            new PlannedFault.Partition(
                SmallCluster.Formed + Duration.FromMilliseconds(100), Duration.FromMinutes(1),
                ["dc-b/manager-1"], ["gate-1", "gate-2", "gate-3"], OneWay: false),
        ],
        Lasts = BestEffortManager.EndTerm + Duration.FromMilliseconds(100),
        Workloads = 2,
    };

    /// <summary>The job has one result, and waits for the other until its deadline.</summary>
    public static readonly BoundedProgram Deadline = EnoughResults with
    {
        Name = "best effort reaches its deadline",
        BestEffort = new(Enabled: true, MinDcs: 1, Duration.FromSeconds(1), WaitForAll: true),
        Troubles = [new PlannedFault.Straggler(Duration.Zero, Duration.FromMinutes(1), "dc-b/worker-1", 500)],
        Lasts = Duration.FromMilliseconds(1100),
        // A result that the network delays beyond the deadline is late indeed.
        Departures = Departure.OfPrimary(NodeRole.Gate),
    };

    public static readonly PlantedBug ForgetfulLeader = PlantedBug.InMessages(
        "a-new-leader-forgets-keys", nameof(KeyHasOneJob),
        DuplicateSubmissions.Clusters with { Gates = [3], Managers = [[1]] },
        MessageBug.ForgetsKey((to, entry) =>
            !to.Told.OfType<TelemetryEvent.JobAccepted>().Any(accepted => accepted.Job == entry.Job)));

    public static readonly PlantedBug SilentLeader = PlantedBug.InEffects(
        "an-old-leader-tells-nobody", nameof(SubmissionIsAnswered), Key,
        effect => effect is KeyEffect.Answer(_, KeyAnswer.Unknown) ? null : effect);

    public static readonly Suite Suite = new(
        "view-changes", [Key, Retry], Clusters, [ForgetfulLeader, SilentLeader],
        [Probe.ViewChanged, Probe.LostDiskMadeGood, Probe.AttemptRetried, Probe.KeyAnsweredAgain])
    {
        Searches = [LastRetryAtGates, LastRetryAtManagers, WorkerWithPrimary, EnoughResults, Deadline],
        SchedulesInCi = 130,
    };
}
