using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Reliability;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>A bug that a suite has to find. It changes or drops a message to a real node.</summary>
/// <param name="Breaks">A part of the text of the rule that it breaks.</param>
internal sealed record PlantedBug(string Name, string Breaks, Func<Receiver, Message, Message?> Change)
{
    /// <summary>A gate takes a repeat for a new submission while the first one has no answer yet.</summary>
    public static readonly PlantedBug HastyGate = new(
        "a-pending-key-is-free", "one key made two jobs",
        (to, message) => ForgetKey(to, message, entry => entry.Status == IdempotencyStatus.Pending));

    /// <summary>A gate does not know the keys that were taken before it led.</summary>
    public static readonly PlantedBug ForgetfulLeader = new(
        "a-new-leader-forgets-keys", "one key made two jobs",
        (to, message) => ForgetKey(to, message, entry =>
            !to.Told.OfType<TelemetryEvent.JobAccepted>().Any(accepted => accepted.Job == entry.Job)));

    /// <summary>A worker takes a start that was meant for its last process.</summary>
    public static readonly PlantedBug AmnesiacWorker = new(
        "a-restarted-worker-runs-old-starts", "is started twice",
        (to, message) => message is Message.StartAttempt start ? start with { Boot = to.Boot } : message);

    /// <summary>Each datacenter takes the job's whole retry budget for its share.</summary>
    public static readonly PlantedBug GreedyManager = new(
        "a-share-is-the-whole-budget", "is granted",
        (_, message) => message is Message.ReserveSlot { Retries: { } share } reserve
            ? reserve with { Retries = share with { Share = share.Total } }
            : message);

    /// <summary>A manager that has suspected its peer retries although the gate denied it.</summary>
    public static readonly PlantedBug LonelyManager = new(
        "a-suspicion-lifts-the-budget", "is granted",
        (to, message) =>
            message is Message.RetryAnswered answer && to.Told.OfType<TelemetryEvent.MemberSuspected>().Any()
                ? answer with { Decision = RetryDecision.Granted }
                : message);

    /// <summary>A gate that has restarted takes no results.</summary>
    public static readonly PlantedBug DeafGate = new(
        "a-restarted-gate-ignores-results", "JobHasNotEnded",
        (to, message) => message is Message.SlotFinished && to.Boot.Value > 1 ? null : message);

    private static Message ForgetKey(Receiver to, Message message, Func<IdempotencyEntry, bool> forgets) =>
        to.Node is GateNode { LedGroups.Count: > 0 } gate
        && message is Message.ClientCall { Request: ClientRequest.SubmitJob { Key: { } key } submit } call
        && gate.Ledger.Look(group: 0, key).Entry is { } entry && forgets(entry)
            ? call with { Request = submit with { Key = null } }
            : message;
}

/// <summary>The process that gets a message.</summary>
/// <param name="Told">What it has reported since its start.</param>
internal sealed record Receiver(INode Node, BootId Boot, IReadOnlyList<TelemetryEvent> Told);
