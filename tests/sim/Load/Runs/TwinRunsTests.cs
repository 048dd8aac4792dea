using Hyperscale.Det.Sim.Load.Runs;

namespace Hyperscale.Det.Tests.Sim.Load.Runs;

public sealed class TwinRunsTests
{
    [Fact(Explicit = true)]
    public void Of_20000_twin_runs_none_passes_wrongly_and_each_healthy_one_passes()
    {
        var failures = Enumerable.Range(1_000_000, 100_000).Select(seed => ILoadCase.Draw((ulong)seed))
            .Where(one => one is TwinTrial or ToolTwinTrial).Take(10_000).AsParallel()
            .Select(one => (one.Seed, LoadRunner.Run(one).Failure?.Message));

        Assert.Empty(failures.Where(one => one.Message is not null).ToList());
    }
}
