using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Fault;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>Workloads and nodes fail, while budgets, guards and deadlines must hold.</summary>
internal static class Failures
{
    public static readonly RetryProgram LastRetry =
        new("two datacenters want the last retry", new(2, 1, Total: 1, Cap: 1), Failures: 1, Timers: 1)
        {
            ChangesGate = true,
        };

    public static readonly RetryProgram LostNews =
        LastRetry with { Name = "news of a retry is lost", ChangesGate = false, LosesMessages = true };

    public static readonly RetryProgram RepeatedNews =
        LastRetry with { Name = "news of a retry comes twice", ChangesGate = false, RepeatsMessages = true };

    public static readonly RetryProgram SecondRetry =
        new("news of a second retry comes twice", new(1, 1, Total: 2, Cap: 2), Failures: 2, Timers: 2)
        {
            RepeatsMessages = true,
        };

    public static readonly RetryProgram SharedCap =
        new("two datacenters want second retries", new(2, 1, Total: 3, Cap: 2), Failures: 2, Timers: 2);

    public static readonly GuardProgram Guard = new("a workload leaks", Samples: 4);

    public static readonly DrawnProgram Clusters = new("clusters with failing workloads")
    {
        Gates = [1, 1, 1, 3],
        Managers = [[1], [1, 1], [1, 1], [3], [1, 1, 1]],
        Jobs = [1, 1, 1, 2],
        WorkMilliseconds = [50, 200, 1500, 1500, 4000],
        FailPerThousand = [300, 600, 600, 1000],
        RoutedShare = 10,
        RunawayShare = 10,
        // A workload runs at few of the events.
        Faults =
        [
            .. Usual, ClockJump, .. Enumerable.Repeat(BusyWorkerCrashes, 8),
            .. Enumerable.Repeat(BusyWorkerStops, 8),
        ],
    };

    public static readonly PlantedBug GreedyManager = PlantedBug.InMessages(
        "a-share-is-the-whole-budget", nameof(RetriesKeepBudget), Clusters, new((_, message) =>
            message is Message.ReserveSlot { Retries: { } share } reserve
                ? reserve with { Retries = share with { Share = share.Total } }
                : message));

    public static readonly PlantedBug MuteGate = PlantedBug.InEffects(
        "a-grant-is-not-sent", nameof(GrantedRetryStarts), LastRetry,
        effect => effect is BudgetEffect.Answer(_, _, RetryDecision.Granted, _) ? null : effect);

    public static readonly PlantedBug HopefulClient = PlantedBug.InMessages(
        "a-client-sees-another-end", nameof(JobEndsOnce), Clusters, new((_, message) =>
            message is Message.ClientAnswer { Response: ClientResponse.Status status } answer
            && status.Job is { State: JobState.Failed } job
                ? answer with { Response = status with { Job = job with { State = JobState.Completed } } }
                : message));

    public static readonly PlantedBug HarshGuard = PlantedBug.InEffects(
        "a-throttle-kills", nameof(FairWorkloadLives), Guard,
        effect => effect is GuardEffect.Throttle ? new GuardEffect.Kill() : effect);

    public static readonly PlantedBug MildGuard = PlantedBug.InEffects(
        "sigkill-is-not-sent", nameof(ExcessIsStopped), Guard,
        effect => effect is GuardEffect.Kill ? null : effect);

    public static readonly Suite Suite = new(
        "failures", [LastRetry, LostNews, RepeatedNews, SecondRetry, SharedCap, Guard],
        Clusters,
        [GreedyManager, MuteGate, HopefulClient, HarshGuard, MildGuard],
        [
            Probe.JobBudgetExhausted, Probe.RetryAfterLostWorker, Probe.DeadlineReached, Probe.JobCancelled,
            Probe.CancelAfterTheEnd, Probe.GuardKilled,
        ])
    {
        SchedulesInCi = 200,
    };
}
