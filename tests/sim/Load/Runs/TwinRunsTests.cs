using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Runs;

namespace Hyperscale.Det.Tests.Sim.Load.Runs;

public sealed class TwinRunsTests
{
    private const int Runs = 5000;

    [Fact(Explicit = true)]
    public void Under_1_of_200_healthy_runs_fails_and_no_run_passes_that_lost_a_fifth_of_its_work()
    {
        var (healthy, broken, unjudged, noted) = (0, 0, 0, 0);
        List<ulong> falseAlarms = [], falsePasses = [];
        // Many troubles take less than a fifth, so there are more healthy runs than broken ones.
        for (var first = 2_000_001UL; broken < Runs; first += 200)
        {
            var trials = Enumerable.Range(0, 20).AsParallel()
                .Select(i => (TwinTrial)ILoadCase.Draw(first + (10 * (ulong)i)));
            foreach (var (seed, twins) in trials.Select(one => (one.Seed, one.RunTwins(new(null)))).ToList())
            {
                healthy++;
                if (!HasPassed(twins.Healthy)) falseAlarms.Add(seed);
                if (!twins.IsBroken) continue;
                broken++;
                if (!HasPassed(twins.Broken)) continue;
                if (twins.IsUnjudged) unjudged++;
                else falsePasses.Add(seed);
                if (twins.Broken.Report.Notes.Count > 0) noted++;
            }
        }

        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{falseAlarms.Count} false alarms in {healthy} healthy runs: {string.Join(' ', falseAlarms)}\n"
            + $"{falsePasses.Count} false passes in {broken} broken runs: {string.Join(' ', falsePasses)}\n"
            + $"{unjudged} more passed without a threshold on their iterations; {noted} passes had a note");
        Assert.InRange(falseAlarms.Count, 0, healthy / 200);
        Assert.Empty(falsePasses);
    }

    private static bool HasPassed(LoadOutcome run) => run.Report.Conclusion == JobConclusion.Passed;
}
