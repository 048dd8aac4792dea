using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class GateJobManagerTests
{
    private static readonly NodeId Manager = NodeId.Of("manager-1");

    private readonly GateJobManager _gate =
        new(AdaptiveRoutingConfig.Default, CapacityConfig.Default, [Manager]);

    [Fact]
    public void A_delay_that_has_lost_its_weight_is_told_as_forgotten_once()
    {
        var effects = new Outbox<RouteEffect>();
        _gate.Step(new RouteInput.DelayHeard(new("a", Duration.FromSeconds(1), 3, default)), At(0), effects);
        var job = new RouteInput.Submitted(Request(), View([Dc("a", 10)]));

        var told = ((int[])[1700, 1801, 1802]).Select(second =>
        {
            _gate.Step(job, At(second), effects);
            return effects.Effects.Count(effect => effect is RouteEffect.TellForgotten);
        });

        Assert.Equal([0, 1, 1], told.ToList());
    }

    [Theory]
    [InlineData(750, 0)]
    [InlineData(749, 2)]
    public void A_reservation_counts_at_once_if_it_takes_over_250_ms_more_than_its_way(int rttMs, int samples)
    {
        var name = DatacenterName.Of("a");
        for (var job = 1; job <= 2; job++)
        {
            var slot = new SentSlot(new JobId(0, job), 0, name);
            _gate.Step(new RouteInput.Dispatched(slot, At(60)), At(job), new());
            _gate.Step(new RouteInput.Reserved(slot, rttMs), At(job + 1), new());
        }

        Assert.Equal(samples, _gate.EstimateOf(name, rttMs, At(3)).Samples);
    }

    [Fact]
    public void A_half_open_circuit_needs_a_sign_of_life_from_after_it_opened()
    {
        var second = 0;
        while (!_gate.IsShut(Manager, null, At(second)))
            _gate.Step(new RouteInput.Unanswered(Manager), At(++second), new());

        Assert.True(_gate.IsShut(Manager, At(second), At(900)));
        Assert.False(_gate.IsShut(Manager, At(second + 1), At(900)));
    }
}
