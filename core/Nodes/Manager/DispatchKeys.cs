using System.Diagnostics;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Manager;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Steps the <see cref="ManagerKeys"/>, and carries out its effects.</summary>
[Fingerprinted]
internal sealed partial class DispatchKeys(DispatchContext context)
{
    private readonly ManagerKeys _machine =
        new(context.Ledger.Keys, context.Config.Idempotency, context.Config.ResendInterval);

    private readonly Outbox<ManagerKeyEffect> _effects = new();

    public Instant NextDeadline => _machine.NextDeadline;

    public void Tick()
    {
        if (NextDeadline <= context.Now) Step(new ManagerKeyInput.Tick(context.Stamp()));
    }

    public void Step(ManagerKeyInput input)
    {
        _effects.Clear();
        _machine.Step(input, context.Now, _effects);
        foreach (var effect in _effects)
        {
            switch (effect)
            {
                case ManagerKeyEffect.ProposeExpiry(var retention):
                    if (!context.Propose(new DispatchCommand.KeysExpired(retention)))
                        _machine.Step(new ManagerKeyInput.NotProposed(), context.Now, _effects);
                    break;
                case ManagerKeyEffect.TellEvicted(var count):
                    context.Tell(
                        new TelemetryEvent.KeysEvicted(ManagerNode.DispatchGroup, count, Forgotten: 0));
                    break;
                default:
                    throw new UnreachableException($"unhandled {effect}");
            }
        }
    }

    public void CheckInvariants() => _machine.CheckInvariants();
}
