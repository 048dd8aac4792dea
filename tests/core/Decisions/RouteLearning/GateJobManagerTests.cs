using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class GateJobManagerTests
{
    [Fact]
    public void A_delay_that_has_lost_its_weight_is_told_as_forgotten_once()
    {
        var gate = new GateJobManager(
            AdaptiveRoutingConfig.Default, CapacityConfig.Default, HysteresisConfig.Default, []);
        var effects = new Outbox<RouteEffect>();
        gate.Step(new RouteInput.DelayHeard(new("a", Duration.FromSeconds(1), 3, default)), At(0), effects);
        var job = new RouteInput.Submitted(Request(), View([Dc("a", 10)]));

        var told = ((int[])[1700, 1801, 1802]).Select(second =>
        {
            gate.Step(job, At(second), effects);
            return effects.Effects.Count(effect => effect is RouteEffect.TellForgotten);
        });

        Assert.Equal([0, 1, 1], told.ToList());
    }
}
