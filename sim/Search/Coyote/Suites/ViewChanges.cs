using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Small.Retries;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Fault;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Request;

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

    public static readonly ClusterProgram Gates = new("three gates", Gates: 3, Managers: [1], OfLeaders)
    {
        Requests = [Repeat, Repeat, Look, Cancel],
        FailPerThousand = 300,
        Victims = [NodeRole.Gate],
    };

    public static readonly ClusterProgram GatesWithoutKeys = Gates with
    {
        Name = "three gates without keys",
        HasKeys = false,
        Jobs = 2,
        Requests = [Look, Cancel],
    };

    public static readonly ClusterProgram Managers = new("three managers", Gates: 1, Managers: [3], OfLeaders)
    {
        Requests = [Cancel],
        FailPerThousand = 600,
        Victims = [NodeRole.Manager],
    };

    public static readonly ClusterProgram GateLeases =
        new("a gate outlasts its lease", Gates: 3, Managers: [1], [CutOff, PairCutOff, Pause, Delay])
        {
            Orders = Ordered.AlsoHeartbeats,
            Outages = [500, 5000, 5000],
            Requests = [Repeat, Look, Look],
            Victims = [NodeRole.Gate],
        };

    public static readonly ClusterProgram WorkerLeases =
        new("a manager outlasts its lease", Gates: 1, Managers: [3], [PairCutOff, PairCutOff, SenderCrashes])
        {
            Workers = [1, 1],
            Work = Duration.FromSeconds(15),
            Outages = [5000, 15_000, 15_000],
        };

    public static readonly PlantedBug ForgetfulLeader = PlantedBug.InMessages(
        "a-new-leader-forgets-keys", nameof(KeyHasOneJob), Gates, MessageBug.ForgetsKey((to, entry) =>
            !to.Told.OfType<TelemetryEvent.JobAccepted>().Any(accepted => accepted.Job == entry.Job)));

    public static readonly PlantedBug SilentLeader = PlantedBug.InEffects(
        "an-old-leader-tells-nobody", nameof(SubmissionIsAnswered), Key,
        effect => effect is KeyEffect.Answer(_, KeyAnswer.Unknown) ? null : effect);

    public static readonly Suite Suite = new(
        "view-changes", [Key, Retry], [Gates, GatesWithoutKeys, Managers, GateLeases, WorkerLeases],
        [ForgetfulLeader, SilentLeader],
        [
            Probe.ViewChanged, Probe.LostDiskMadeGood, Probe.BackupCaughtUpByState,
            Probe.JobSurvivedCrashOfItsGate, Probe.SlotSurvivedCrashOfItsManager,
        ])
    {
        SchedulesInCi = 375,
    };
}
