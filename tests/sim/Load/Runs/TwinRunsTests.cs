using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Load.Runs;

namespace Hyperscale.Det.Tests.Sim.Load.Runs;

public sealed class TwinRunsTests
{
    private const int Runs = 1000;
    private const ulong FirstSeed = 6_000_000;

    /// <param name="kind">The remainder of the seeds, as in <see cref="ILoadCase.Draw"/>.</param>
    [Theory(Explicit = true)]
    [InlineData(1, "twins")]
    [InlineData(24, "twins at weak spots")]
    [InlineData(2, "twins of tools")]
    public void Under_1_of_200_healthy_runs_fails_and_no_run_passes_that_lost_a_fifth_of_its_work(
        ulong kind, string name)
    {
        var all = Enumerable.Range(0, Runs).AsParallel().AsOrdered()
            .Select(i => Judge(ILoadCase.Draw(FirstSeed + kind + (40 * (ulong)i)))).ToList();
        List<ulong> falseAlarms = [.. all.Where(one => one.IsFalseAlarm).Select(one => one.Seed)];
        List<ulong> falsePasses = [.. all.Where(one => one.IsFalsePass).Select(one => one.Seed)];

        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{name}: {falseAlarms.Count} false alarms in {Runs} runs: {string.Join(' ', falseAlarms)}\n"
            + $"{falsePasses.Count} false passes in {all.Count(one => one.IsBroken)} broken runs: "
            + string.Join(' ', falsePasses));
        Assert.InRange(falseAlarms.Count, 0, Runs / 200);
        Assert.Empty(falsePasses);
    }

    private static (ulong Seed, bool IsFalseAlarm, bool IsBroken, bool IsFalsePass) Judge(ILoadCase trial)
    {
        if (trial is TwinTrial steps)
        {
            var twins = steps.RunTwins(new(null));
            var isBroken = twins is { IsBroken: true, IsUnjudged: false };
            return (trial.Seed, !HasPassed(twins.Healthy.Report), isBroken, twins.IsFalsePass);
        }

        var (healthy, worse, share) = ((ToolTwinTrial)trial).RunTwins(new(null));
        var hasLost = share <= 1 - TwinTrial.LossMax;
        return (trial.Seed, !healthy.TrueForAll(HasPassed), hasLost, hasLost && HasPassed(worse));
    }

    private static bool HasPassed(JobReport run) => run.Conclusion == JobConclusion.Passed;
}
