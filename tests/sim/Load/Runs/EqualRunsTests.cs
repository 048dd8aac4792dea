using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Sim.Load.Runs;

namespace Hyperscale.Det.Tests.Sim.Load.Runs;

public sealed class EqualRunsTests
{
    [Fact]
    public void At_most_1_of_100_equal_runs_fails_its_baseline() => Compare(jobs: 10, runs: 5);

    [Fact(Explicit = true)]
    public void The_same_holds_for_500_jobs() => Compare(jobs: 500, runs: 2);

    // Each run of a job is the baseline of each other one.
    private static void Compare(int jobs, int runs)
    {
        List<JobConclusion?> conclusions =
        [
            .. from seed in Enumerable.Range(1, jobs)
               let trial = BaselineTrial.Draw((ulong)seed, Rng.Stream((ulong)seed, "equal runs"))
               let reports = Enumerable.Range(0, runs)
                   .Select(run => trial.ReportOf(new LoadRunner(null), (ulong)run, damage: null)).ToList()
               from before in reports
               from after in reports
               where !ReferenceEquals(before, after)
               select new Baseline(before, BaselineTrial.Tolerance).Judge(after).Conclusion,
        ];

        var failed = conclusions.Count(conclusion => conclusion != JobConclusion.Passed);
        TestContext.Current.TestOutputHelper!.WriteLine($"{failed} of {conclusions.Count} failed");
        Assert.InRange(failed, 0, conclusions.Count / 100);
    }
}
