using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Bounded;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Request;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>A key is repeated, is used for another job, and expires.</summary>
internal static class DuplicateSubmissions
{
    public static readonly KeyProgram ThreeSubmissions =
        new("three submissions", (0, "p"), (1, "p"), (0, "q"));

    public static readonly KeyProgram ImpatientRepeat =
        new("a repeat and the timers", (0, "p"), (0, "p")) { Timers = 2 };

    public static readonly DrawnProgram Clusters = new("clusters with repeated keys")
    {
        Gates = [1, 3, 3],
        Managers = [[1], [1], [1, 1], [3]],
        Jobs = [1, 2, 3, 4],
        WorkMilliseconds = [50, 200, 1500],
        FailPerThousand = [0],
        RoutedShare = 60,
        ShortKeysShare = 30,
        Requests = [Repeat, Repeat, Reuse, Cancel],
    };

    public static readonly KeyProgram Copy =
        new("a message between gates comes twice", (0, "p"), (1, "p")) { RepeatsMessages = true };

    public static readonly KeyProgram LostLease =
        new("the leader's lease ends", (0, "p"), (1, "p")) { LosesLease = true };

    public static readonly BoundedProgram Twice = new(
        "a key comes twice to three gates", new(Gates: 3, Managers: [1]), Cue.First<Message.ClientCall>(),
        [.. Departure.OfPrimary(NodeRole.Gate), .. Departure.OfMessages])
    {
        IsRepeated = true,
        Workloads = 1,
    };

    public static readonly BoundedProgram TwiceInViewChange = Twice with
    {
        Name = "a key comes twice, and the view changes",
        UsualFault = Departure.CrashBeforeCommit(NodeRole.Gate),
    };

    public static readonly PlantedBug HastyGate = PlantedBug.InMessages(
        "a-pending-key-is-free", nameof(KeyHasOneAnswer), Clusters with { Gates = [1], Managers = [[1]] },
        MessageBug.ForgetsKey((_, entry) => entry.Status == IdempotencyStatus.Pending));

    public static readonly Suite Suite = new(
        "duplicate-submissions", [ThreeSubmissions, ImpatientRepeat, Copy, LostLease],
        Clusters, [HastyGate],
        [Probe.KeyAnsweredAgain, Probe.KeyPending, Probe.KeyReusedForAnother, Probe.KeyExpired])
    {
        Searches = [Twice, TwiceInViewChange],
        SchedulesInCi = 130,
    };
}
