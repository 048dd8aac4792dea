using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A gate begins to lead a group only after the lease of the gate before it has ended. Otherwise
/// that gate could answer reads with an old state.</summary>
public sealed class OneLease() : Checker("one-lease", CheckerViews.Effects | CheckerViews.Steps)
{
    // A lease counts from a heartbeat, because its answer can be late.
    private readonly Dictionary<SimHost, Instant> _askedUntil = [];

    public override void OnEnded(SimHost host, CrashExtent extent) => _askedUntil.Remove(host);

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Node is not GateNode gate) return;
        var until = _askedUntil.GetValueOrDefault(host);
        if (input is NodeInput.Received(_, Message.ReplicaHeartbeatAnswered { Following: [var first, ..] }))
            Require(!gate.HasLease(first.Group, Instant.Later(until, host.LocalNow)),
                $"{host.Id} has asked for a lease until {until}, and has it for longer");
        foreach (var effect in effects)
            if (effect is NodeEffect.Send(_, Message.ReplicaHeartbeat { Lease: { } lease }, _))
                _askedUntil[host] = until = Instant.Later(until, host.LocalNow + lease);
    }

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
