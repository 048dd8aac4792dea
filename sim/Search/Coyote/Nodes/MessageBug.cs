using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>A planted bug that changes a message to a real node.</summary>
internal sealed record MessageBug(Func<Receiver, Message, Message> Change)
{
    /// <summary>A gate takes a repeat for a new submission, if its ledger has such an entry of the
    /// key.</summary>
    public static MessageBug ForgetsKey(Func<Receiver, IdempotencyEntry, bool> forgets) => new((to, sent) =>
        to.Host.Node is GateNode { LedGroups.Count: > 0 } gate
        && sent is Message.ClientCall { Request: ClientRequest.SubmitJob { Key: { } key } submit } call
        && gate.Ledger.Look(group: 0, key).Entry is { } entry && forgets(to, entry)
            ? call with { Request = submit with { Key = null } }
            : sent);

    public NodeInput Distort(SimHost host, NodeInput input, IReadOnlyList<TelemetryEvent> told) =>
        input is NodeInput.Received received
            ? received with { Message = Change(new(host, told), received.Message) }
            : input;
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
