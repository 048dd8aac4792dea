using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Reliability;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>Clusters with one kind of trouble. All suites check the same rules.</summary>
/// <param name="Setups">Schedules take them in turn.</param>
/// <param name="Goals">What schedules have to reach, or they prove nothing.</param>
internal sealed record Suite(
    string Name,
    IReadOnlyList<ClusterSetup> Setups,
    IReadOnlyList<PlantedBug> Bugs,
    IReadOnlyList<SuiteGoal> Goals)
{
    public const string CompleteName = "complete";

    public const int DeviationsMax = 2;

    private static readonly SuiteGoal[] GoalsOfAll =
    [
        new("a job ends", run => run.Observer.Ended > 0),
        new("a repeat gets the first job", run => run.Observer.Duplicates > 0),
        new("a job uses up its retries", run => run.Observer.Budgets.IsUsedUp),
    ];

    public static readonly Suite DuplicateSubmissions = new(
        "duplicate-submissions",
        [
            new("one key", Gates: 3, Managers: [1], TicksMax: 300) { Repeats = 3, LateCopies = 4 },
            new("two keys and crashes", Gates: 3, Managers: [1], TicksMax: 300)
            {
                Jobs = 2,
                Repeats = 2,
                CrashesMax = 3,
                Victims = [NodeRole.Gate],
            },
            new("a key is reused and expires", Gates: 2, Managers: [1], TicksMax: 400)
            {
                Repeats = 2,
                ReusesKeys = true,
                KeysLast = Duration.FromSeconds(1),
                LateCopies = 6,
                LateTicks = 200,
                CrashesMax = 2,
                Victims = [NodeRole.Gate],
                TicksPerCrash = 100,
            },
        ],
        [PlantedBug.HastyGate],
        [.. GoalsOfAll, new("a repeat waits for the first submission", run => run.Observer.HasWaited)]);

    public static readonly Suite ViewChanges = new(
        "view-changes",
        [
            new("gates crash after a new job", Gates: 3, Managers: [1], TicksMax: 300)
            {
                Repeats = 2,
                RepeatsInLaterViews = true,
                CrashesMax = 3,
                Victims = [NodeRole.Gate],
                TicksPerCrash = 100,
                CrashesAfter = effect =>
                    effect is NodeEffect.Emit { Event: TelemetryEvent.JobAccepted }
                        or NodeEffect.Send { Message: Message.StartSlot },
            },
            new("managers crash after a grant", Gates: 1, Managers: [2, 1], TicksMax: 400)
            {
                RetryBudget = 3,
                CrashesMax = 6,
                Victims = [NodeRole.Manager],
                TicksPerCrash = 200,
                CrashesAfter = effect => effect is NodeEffect.Emit { Event: TelemetryEvent.RetryGranted },
            },
            new("gates crash anywhere, no keys", Gates: 3, Managers: [1], TicksMax: 200)
            {
                Jobs = 2,
                Repeats = 0,
                CrashesMax = 3,
                Victims = [NodeRole.Gate],
                LateTicks = 40,
            },
            new("gates are cut off and lose disks", Gates: 3, Managers: [1], TicksMax: 400)
            {
                Jobs = 2,
                CutTicks = 80,
                CrashesMax = 4,
                LosesDisks = true,
                Victims = [NodeRole.Gate],
                TicksPerCrash = 60,
            },
            new("five managers do so", Gates: 1, Managers: [5], TicksMax: 500)
            {
                CutTicks = 120,
                CrashesMax = 4,
                LosesDisks = true,
                Victims = [NodeRole.Manager],
                TicksPerCrash = 60,
            },
        ],
        [PlantedBug.ForgetfulLeader, PlantedBug.DeafGate],
        [
            .. GoalsOfAll,
            new("a disk is lost", run => run.DisksLost > 0),
            new("a replica gets a whole state", run => run.Replicas.HasTransferred),
            new("several gates lead in turn", run => run.Observer is { Accepted: > 0, Leaders: > 1 }),
            new("a repeat is answered in a later view", run => run.Observer.DuplicatesOverViews > 0),
            new("several retries are granted", run => run.Observer.Budgets.Granted > 1),
            new("a retry starts in a later view than its grant", run => run.Observer.Budgets.HasMoved),
        ]);

    public static readonly Suite Failures = new(
        "failures",
        [
            new("any node crashes", Gates: 1, Managers: [1], TicksMax: 120)
            {
                Jobs = 2,
                Workflows = 2,
                ExitCodes = 2,
                CrashesMax = 3,
                TicksPerCrash = 10,
                DriftMax = Duration.FromMinutes(60),
            },
            new("workers crash after a start", Gates: 1, Managers: [1, 1], TicksMax: 120)
            {
                CrashesMax = 3,
                Victims = [NodeRole.Worker],
                TicksPerCrash = 100,
                LateCopies = 8,
                CrashesAfter = effect => effect is NodeEffect.StartWorkload,
            },
            new("a deadline races with results", Gates: 2, Managers: [1, 1], TicksMax: 300)
            {
                ExitCodes = 2,
                CrashesMax = 2,
                Victims = [NodeRole.Gate],
                BestEffort = new BestEffortSpec(true, 1, Duration.FromSeconds(4), WaitForAll: true),
            },
            new("a cancellation races with both", Gates: 2, Managers: [1, 1], TicksMax: 300)
            {
                ExitCodes = 2,
                CrashesMax = 2,
                CancelTicks = 30,
                BestEffort = new BestEffortSpec(true, 1, Duration.FromSeconds(4), WaitForAll: true),
            },
        ],
        [PlantedBug.AmnesiacWorker, PlantedBug.GreedyManager],
        [
            .. GoalsOfAll,
            new("two jobs end through all crashes", run => run is { Observer.Ended: 2, CrashesLeft: 0 }),
            new("a best-effort job gets all results", run => run.Setup.BestEffort is not null
                && run.Observer.Budgets.Ends.Contains((JobState.Completed, CompletionReason.AllDcsReported))),
            new("a job fails", run => Ends(run).Contains(JobState.Failed)),
            new("a cancellation wins", run => Ends(run).Contains(JobState.Cancelled)),
            new("a cancellation comes too late", run =>
                run.Setup.CancelTicks > 0 && Ends(run).Any(end => end != JobState.Cancelled)),
        ]);

    public static readonly Suite GossipDelays = new(
        "gossip-delays",
        [
            new("late gossip of managers", Gates: 1, Managers: [2, 1], TicksMax: 300) { GossipTicks = 120 },
            new("late gossip of gates, a crash", Gates: 3, Managers: [1, 1], TicksMax: 400)
            {
                GossipTicks = 200,
                CrashesMax = 1,
                Victims = [NodeRole.Gate],
                TicksPerCrash = 100,
            },
        ],
        [PlantedBug.LonelyManager],
        [.. GoalsOfAll, new("a running member is suspected", run => run.Observer.HasSuspected)]);

    public static readonly IReadOnlyList<Suite> All =
        [DuplicateSubmissions, ViewChanges, Failures, GossipDelays];

    /// <summary>A cluster so small that all its schedules with so many deviations can be run.</summary>
    public static Suite Complete(int deviations) => new(
        CompleteName,
        [
            new($"{CompleteName} {deviations}", Gates: 3, Managers: [1], TicksMax: 0)
            {
                Deviations = deviations,
                LateTicks = 20,
            },
        ],
        [PlantedBug.ForgetfulLeader],
        GoalsOfAll[..2]);

    private static IEnumerable<JobState> Ends(Cluster run) =>
        run.Observer.Budgets.Ends.Select(end => end.State);
}

/// <summary>A situation that a suite is meant to test.</summary>
internal sealed record SuiteGoal(string Name, Func<Cluster, bool> IsReached);
