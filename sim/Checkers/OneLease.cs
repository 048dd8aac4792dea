using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A gate begins to lead a group only after the lease of the gate before it has ended. Otherwise
/// that gate could answer reads with an old state.</summary>
public sealed class OneLease() : Checker("one-lease", CheckerViews.Effects)
{
    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (host.Node is not GateNode) return;
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.GroupLed { IsLed: true } led }) return;
        foreach (var other in World.Hosts)
        {
            if (other.Node is not GateNode gate || gate.FenceOf(led.Group) >= led.View) continue;
            Require(!gate.HasLease(led.Group, other.LocalNow),
                $"{host.Id} leads group {led.Group} in view {led.View}, and {other.Id} still has a lease");
        }
    }
}
