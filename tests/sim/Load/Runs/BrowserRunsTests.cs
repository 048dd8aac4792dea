using Hyperscale.Det.Sim.Load.Browsing;
using Hyperscale.Det.Sim.Load.Runs;

namespace Hyperscale.Det.Tests.Sim.Load.Runs;

[Slow]
public sealed class BrowserRunsTests
{
    [Theory]
    [InlineData(30)]
    [InlineData(1000, Explicit = true)]
    public void Users_browse_as_the_interpreter_says(int seeds)
    {
        var runs = Enumerable.Range(1, seeds)
            .Select(seed => (Seed: seed, Result: LoadRunner.Run(BrowserRun.Draw((ulong)seed)))).ToList();

        Assert.Equal(
            "",
            string.Join('\n', runs.Where(run => run.Result.Failure is not null)
                .Select(run => $"seed {run.Seed}: {run.Result.Failure!.Message}")));

        // A world with faults shows only the counts, so many must be without.
        var judged = runs.Count(run => run.Result.Judged.GetValueOrDefault(BrowserChecker.Rule) > 0);
        Assert.InRange(judged, seeds / 3, seeds);
    }
}
