using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>A bug that a suite has to find. It changes or drops a message to a real node.</summary>
/// <param name="Breaks">The rules of which it breaks one.</param>
internal sealed record PlantedBug(string Name, string[] Breaks, Func<Receiver, Message, Message?> Change)
{
    private static readonly string[] OfKeys = ["one-job-per-key", "one-job-per-submission"];

    /// <summary>A gate takes a repeat for a new submission while the first one has no answer yet.</summary>
    public static readonly PlantedBug HastyGate = new(
        "a-pending-key-is-free", OfKeys,
        (to, message) => ForgetKey(to, message, entry => entry.Status == IdempotencyStatus.Pending));

    /// <summary>A gate does not know the keys that were taken before it led.</summary>
    public static readonly PlantedBug ForgetfulLeader = new(
        "a-new-leader-forgets-keys", OfKeys,
        (to, message) => ForgetKey(to, message, entry =>
            !to.Told.OfType<TelemetryEvent.JobAccepted>().Any(accepted => accepted.Job == entry.Job)));

    /// <summary>A worker takes a start that was meant for its last process.</summary>
    public static readonly PlantedBug AmnesiacWorker = new(
        "a-restarted-worker-runs-old-starts", ["attempt-once", "leased-work"],
        (to, message) =>
            message is Message.StartAttempt start ? start with { Boot = to.Host.Boot } : message);

    /// <summary>Each datacenter takes the job's whole retry budget for its share.</summary>
    public static readonly PlantedBug GreedyManager = new(
        "a-share-is-the-whole-budget", ["retry-budget"],
        (_, message) => message is Message.ReserveSlot { Retries: { } share } reserve
            ? reserve with { Retries = share with { Share = share.Total } }
            : message);

    /// <summary>A manager that has suspected its peer retries although the gate denied it.</summary>
    public static readonly PlantedBug LonelyManager = new(
        "a-suspicion-lifts-the-budget", ["retry-budget"],
        (to, message) =>
            message is Message.RetryAnswered answer && to.Told.OfType<TelemetryEvent.MemberSuspected>().Any()
                ? answer with { Decision = RetryDecision.Granted }
                : message);

    /// <summary>A gate that has restarted takes no results.</summary>
    public static readonly PlantedBug DeafGate = new(
        "a-restarted-gate-ignores-results", ["liveness"],
        (to, message) => message is Message.SlotFinished && to.Host.Life > 1 ? null : message);

    /// <summary>A datacenter goes on without a gate for longer than the gates assume.</summary>
    public static readonly PlantedBug StubbornDatacenter = new(
        "a-cut-off-datacenter-goes-on", ["within-total", "stops-without-gate", "one-datacenter"],
        (_, message) => message is Message.ReserveSlot { Spec: var spec } reserve
            ? reserve with { Spec = spec with { StopWithoutGate = spec.StopWithoutGate * 4 } }
            : message);

    /// <summary>Null if the node does not get the input.</summary>
    public NodeInput? Distort(SimHost host, NodeInput input, IReadOnlyList<TelemetryEvent> told) =>
        input is not NodeInput.Received received ? input
        : Change(new(host, told), received.Message) is { } changed ? received with { Message = changed }
        : null;

    private static Message ForgetKey(Receiver to, Message message, Func<IdempotencyEntry, bool> forgets) =>
        to.Host.Node is GateNode { LedGroups.Count: > 0 } gate
        && message is Message.ClientCall { Request: ClientRequest.SubmitJob { Key: { } key } submit } call
        && gate.Ledger.Look(group: 0, key).Entry is { } entry && forgets(entry)
            ? call with { Request = submit with { Key = null } }
            : message;
}

/// <summary>The process that gets a message.</summary>
/// <param name="Told">What it has reported since its start.</param>
internal sealed record Receiver(SimHost Host, IReadOnlyList<TelemetryEvent> Told);

/// <summary>Keeps what each process has reported. It judges nothing.</summary>
internal sealed class ToldEvents() : Checker("told-events", CheckerViews.Effects)
{
    private readonly Dictionary<SimHost, List<TelemetryEvent>> _told = [];

    public IReadOnlyList<TelemetryEvent> By(SimHost host) => _told.GetValueOrDefault(host) ?? [];

    public override void OnStarted(SimHost host, RecoveredLog recovered) => _told[host] = [];

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit emit) _told[host].Add(emit.Event);
    }
}
