using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Bounded;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Fault;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Request;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>A key is repeated, is used for another job, and expires.</summary>
internal static class DuplicateSubmissions
{
    public static readonly KeyProgram ThreeSubmissions =
        new("three submissions", (0, "p"), (1, "p"), (0, "q"));

    public static readonly KeyProgram ImpatientRepeat =
        new("a repeat and the timers", (0, "p"), (0, "p")) { Timers = 2 };

    public static readonly ClusterProgram OneGate =
        new("one key at one gate", Gates: 1, Managers: [1], [ReceiverCrashes, .. OfMessages])
        {
            Requests = [Repeat, Repeat, Reuse, Cancel],
        };

    public static readonly ClusterProgram ThreeGates =
        new("one key at three gates", Gates: 3, Managers: [1], [SenderCrashes, .. OfMessages])
        {
            Requests = [Repeat, Repeat, Repeat, Reuse, Cancel],
            Victims = [NodeRole.Gate],
        };

    public static readonly ClusterProgram TwoKeys =
        new("two keys and two datacenters", Gates: 1, Managers: [1, 1], [CutOff, .. OfMessages])
        {
            Workers = [1],
            Jobs = 2,
            IsRouted = true,
            AnswersPending = true,
            Requests = [Repeat, Repeat, Reuse, Cancel],
        };

    public static readonly ClusterProgram Expiry = new("two keys expire", Gates: 1, Managers: [1], OfAnyNode)
    {
        Jobs = 2,
        HasShortKeys = true,
        Requests = [Repeat, Repeat, Repeat, Reuse],
    };

    public static readonly KeyProgram Copy =
        new("a message between gates comes twice", (0, "p"), (1, "p")) { RepeatsMessages = true };

    public static readonly KeyProgram LostLease =
        new("the leader's lease ends", (0, "p"), (1, "p")) { LosesLease = true };

    public static readonly BoundedProgram Twice = new(
        new("a key comes twice to three gates", Gates: 3, Managers: [1], []), Cue.First<Message.ClientCall>(),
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
        "a-pending-key-is-free", nameof(KeyHasOneAnswer), OneGate,
        MessageBug.ForgetsKey((_, entry) => entry.Status == IdempotencyStatus.Pending));

    public static readonly Suite Suite = new(
        "duplicate-submissions", [ThreeSubmissions, ImpatientRepeat, Copy, LostLease],
        [OneGate, ThreeGates, TwoKeys, Expiry], [HastyGate],
        [Probe.KeyAnsweredAgain, Probe.KeyPending, Probe.KeyReusedForAnother, Probe.KeyExpired])
    {
        Searches = [Twice, TwiceInViewChange],
        SchedulesInCi = 100,
    };
}
