using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Small;
using static Hyperscale.Det.Sim.Search.Coyote.Fault;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>Worlds with one kind of trouble.</summary>
/// <param name="Parts">Names of the small worlds that it has beside its clusters.</param>
/// <param name="Smallest">A cluster so small that all its schedules can be run.</param>
/// <param name="Goals">What schedules have to reach, or they prove nothing.</param>
internal sealed record Suite(
    string Name,
    IReadOnlyList<ClusterSetup> Clusters,
    IReadOnlyList<string> Parts,
    ClusterSetup Smallest,
    IReadOnlyList<PlantedBug> Bugs,
    IReadOnlyList<Probe> Goals)
{
    /// <summary>How many schedules every change must pass.</summary>
    public int SchedulesInCi { get; init; } = 1250;

    private static readonly Fault[] OfMessages = [Loss, Delay, Duplicate];

    private static readonly Fault[] OfLeaders =
        [SenderCrashes, SilentCrash, ReceiverCrashes, TornWrite, CutOff, DiskLoss, Pause, Loss, Duplicate];

    private static readonly Fault[] OfAnyNode =
    [
        SenderCrashes, SilentCrash, ReceiverCrashes, TornWrite, CutOff, Pause, Stop, ClockJump, .. OfMessages,
    ];

    public static readonly Suite DuplicateSubmissions = new(
        "duplicate-submissions",
        [
            new("one key", Gates: 1, Managers: [1], [Repeat, Reuse, ReceiverCrashes, .. OfMessages]),
            new("two keys", Gates: 3, Managers: [1], [Repeat, Reuse, SenderCrashes, .. OfMessages])
            {
                Jobs = 2,
                Victims = [NodeRole.Gate],
            },
        ],
        Parts: [],
        new("every repeat", Gates: 2, Managers: [1], [Repeat, Reuse, Duplicate, Loss]),
        [PlantedBug.HastyGate],
        [Probe.KeyAnsweredAgain, Probe.KeyPending, Probe.KeyReusedForAnother, Probe.KeyExpired]);

    public static readonly Suite ViewChanges = new(
        "view-changes",
        [
            new("three gates", Gates: 3, Managers: [1], [Repeat, .. OfLeaders]) { Victims = [NodeRole.Gate] },
            new("three gates without keys", Gates: 3, Managers: [1], OfLeaders)
            {
                HasKeys = false,
                Victims = [NodeRole.Gate],
            },
            new("three managers and retries", Gates: 1, Managers: [3], OfLeaders)
            {
                FailPerThousand = 700,
                Victims = [NodeRole.Manager],
            },
        ],
        Parts: ["vsr"],
        new("every crash of a gate", Gates: 3, Managers: [1], [SilentCrash, TornWrite, DiskLoss])
        {
            Victims = [NodeRole.Gate],
        },
        [PlantedBug.ForgetfulLeader, PlantedBug.DeafGate],
        [
            Probe.ViewChanged, Probe.LostDiskMadeGood, Probe.BackupCaughtUpByState,
            Probe.JobSurvivedCrashOfItsGate, Probe.SlotSurvivedCrashOfItsManager,
        ]);

    public static readonly Suite Failures = new(
        "failures",
        [
            new("any node fails", Gates: 1, Managers: [1], OfAnyNode)
            {
                Jobs = 2,
                WorkflowsMax = 2,
                FailPerThousand = 300,
            },
            new("a worker restarts", Gates: 1, Managers: [1], [SilentCrash, ReceiverCrashes, Duplicate])
            {
                Victims = [NodeRole.Worker],
            },
            new("two datacenters retry", Gates: 1, Managers: [1, 1], OfAnyNode) { FailPerThousand = 700 },
            new("a deadline races with results", Gates: 1, Managers: [1, 1], [Cancel, .. OfAnyNode])
            {
                IsBestEffort = true,
                FailPerThousand = 300,
            },
            new("before and after", Gates: 1, Managers: [1], [Cancel, .. OfAnyNode])
            {
                HasOnceSteps = true,
                FailPerThousand = 200,
            },
        ],
        Parts: ["cores", "guard"],
        new("every crash", Gates: 1, Managers: [1], [SilentCrash, ReceiverCrashes, TornWrite, Cancel])
        {
            FailPerThousand = 1000,
        },
        [PlantedBug.AmnesiacWorker, PlantedBug.GreedyManager],
        [
            Probe.JobBudgetExhausted, Probe.RetryAfterLostWorker, Probe.DeadlineReached, Probe.JobCancelled,
            Probe.CancelAfterTheEnd,
        ]);

    public static readonly Suite GossipDelays = new(
        "gossip-delays",
        [
            new("gossip of managers", Gates: 1, Managers: [2, 1], [CutOff, Pause, .. OfMessages])
            {
                WatchesGossip = true,
                FailPerThousand = 700,
            },
            new("gossip of gates", Gates: 3, Managers: [1], [CutOff, SenderCrashes, .. OfMessages])
            {
                WatchesGossip = true,
                Jobs = 2,
                Victims = [NodeRole.Gate],
            },
        ],
        Parts: ["swim", "router"],
        new("every late message", Gates: 2, Managers: [1], OfMessages) { WatchesGossip = true },
        [PlantedBug.LonelyManager],
        [Probe.MemberSuspected, Probe.SuspicionContradicted]);

    public static readonly Suite LostDatacenters = new(
        "lost-datacenters",
        [
            new("a total moves", Gates: 1, Managers: [1, 1], [DatacenterCutOff, SenderCrashes, Stop, Delay])
            {
                HasTotal = true,
            },
        ],
        Parts: [],
        new("every cut", Gates: 1, Managers: [1, 1], [DatacenterCutOff])
        {
            HasTotal = true,
            Victims = [NodeRole.Manager],
        },
        [PlantedBug.StubbornDatacenter],
        [Probe.PartMoved, Probe.LateNumbersOfMovedPart])
    {
        // Each lasts a minute of virtual time.
        SchedulesInCi = 200,
    };

    public static readonly IReadOnlyList<Suite> All =
        [DuplicateSubmissions, ViewChanges, Failures, GossipDelays, LostDatacenters];

    public static readonly IReadOnlyList<Probe> AllGoals = [.. All.SelectMany(suite => suite.Goals)];

    /// <summary>The worlds that a saved schedule names; null if no suite has them.</summary>
    public static SmallProfile? WorldsNamed(string name) => (
        from suite in All
        from cluster in suite.Clusters.Append(suite.Smallest)
        from bug in suite.Bugs.Append<PlantedBug?>(null)
        select cluster.Worlds(bug)).FirstOrDefault(worlds => worlds.Name == name);
}
