using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>Delivers the messages of the study in order, after half a round trip plus jitter. Scenarios
/// disturb the way between the gates and the affected datacenter.</summary>
internal sealed class StudyNetwork(StudyWorld world)
{
    // Within a datacenter.
    private const int LocalRttMs = 1;

    private readonly Rng _rng = Rng.Stream(world.Model.Seed, "study-network");
    private readonly Dictionary<(StudyHost From, StudyHost To), Instant> _lastArrival = [];

    public void Send(StudyHost from, NodeId receiver, Message message)
    {
        var to = world.HostOf(receiver);
        if (RttMs(from, to, message) is not { } rttMs) return;
        var percent = 100 + _rng.Below(StudyModel.JitterPercent + 1);
        var at = Instant.Later(
            world.Now + (Duration.FromMicroseconds(rttMs * 5) * percent),
            _lastArrival.GetValueOrDefault((from, to)));
        _lastArrival[(from, to)] = at;
        world.At(at, () => to.Step(new NodeInput.Received(from.Id, message)));
    }

    /// <summary>Null if the message is lost.</summary>
    private long? RttMs(StudyHost from, StudyHost to, Message message)
    {
        if (from.IsGate && to.IsGate) return StudyModel.GateRttMs(from.Site, to.Site);
        if (!from.IsGate && !to.IsGate) return LocalRttMs;
        var (gate, place) = from.IsGate ? (from.Site, to.Site) : (to.Site, from.Site);
        var rttMs = StudyModel.RttMs(gate, place);
        if (place != StudyModel.Affected) return rttMs;
        var (model, now) = (world.Model, world.Now);
        return model.Scenario switch
        {
            RoutingScenario.Slow when now >= model.ChangeAt => rttMs + 200,
            RoutingScenario.Heal when now >= model.ChangeAt && now < model.HealAt => rttMs + 200,
            RoutingScenario.Unsteady when model.IsBadSpell(now) => rttMs + 2000,
            RoutingScenario.Flapping when model.IsBadSpell(now) => null,
            RoutingScenario.Jittery => rttMs + _rng.Below(400),
            RoutingScenario.Overloaded when message is ISlotCommand && _rng.Below(2) == 0 => null,
            _ => rttMs,
        };
    }
}
