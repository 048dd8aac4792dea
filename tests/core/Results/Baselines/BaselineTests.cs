using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Measurement;
using static Hyperscale.Det.Tests.Core.Results.Baselines.SteadyRun;

namespace Hyperscale.Det.Tests.Core.Results.Baselines;

public sealed class BaselineTests
{
    [Theory]
    [InlineData(10, ChangeVerdict.Worse, JobConclusion.ThresholdCrossed)]
    [InlineData(60, ChangeVerdict.Tolerated, JobConclusion.Passed)]
    public void A_slower_run_passes_only_within_the_tolerance(
        int percent, ChangeVerdict verdict, JobConclusion conclusion)
    {
        var judged = new Baseline(Run(20), percent / 100m).Judge(Run(30));

        Assert.Equal((verdict, conclusion), (judged.Baseline!.Verdict, judged.Conclusion));
    }

    [Theory]
    [InlineData(20, JobConclusion.Inconclusive)]
    [InlineData(30, JobConclusion.ThresholdCrossed)]
    public void A_run_that_lacks_load_is_inconclusive_unless_it_is_worse(
        int milliseconds, JobConclusion conclusion) =>
        Assert.Equal(conclusion, new Baseline(Run(20), 0.1m).Judge(Lacking(Run(milliseconds))).Conclusion);

    [Fact]
    public void A_run_that_cannot_be_compared_fails_and_says_what_is_missing()
    {
        var judged = new Baseline(Run(20), 0.1m).Judge(Run(20, seconds: 3));

        Assert.Equal(JobConclusion.ThresholdCrossed, judged.Conclusion);
        Assert.StartsWith("not compared", judged.Thresholds[^1].Text, StringComparison.Ordinal);
        var notes = string.Join('\n', judged.Notes);
        Assert.Contains("there are too few numbers to compare", notes, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(40)]
    public void A_run_in_a_nearer_or_farther_datacenter_proves_nothing(int milliseconds)
    {
        var judged = new Baseline(Run(20), 0.1m).Judge(Run(milliseconds, datacenter: "dc-b"));

        Assert.Equal(JobConclusion.Inconclusive, judged.Conclusion);
        Assert.Equal((0, true), (judged.Baseline!.Differences.Count, judged.ThresholdsPassed));
        Assert.Contains("set datacenters.only", Assert.Single(judged.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void A_datacenter_that_is_as_far_from_the_target_is_compared() => Assert.Equal(
        JobConclusion.Passed, new Baseline(Run(20), 0.1m).Judge(Run(21, datacenter: "dc-b")).Conclusion);

    [Theory]
    [InlineData(20, 90, JobConclusion.Passed)]
    [InlineData(30, 5, JobConclusion.ThresholdCrossed)]
    public void Only_the_shared_datacenters_are_compared(int shared, int other, JobConclusion conclusion)
    {
        var elsewhere = Run(other, datacenter: "dc-b");
        var run = elsewhere with { Datacenters = [.. Run(shared).Datacenters, .. elsewhere.Datacenters] };

        Assert.Equal(conclusion, new Baseline(Run(20), 0.1m).Judge(run).Conclusion);
    }

    [Fact]
    public void A_baseline_must_be_complete_and_long_enough()
    {
        Assert.Null(Baseline.FaultOf(Run(20), Job(Steady)));
        Assert.StartsWith("half is missing", Baseline.FaultOf(Lacking(Run(20)), job: null));
        Assert.StartsWith("it is too short", Baseline.FaultOf(Run(20, seconds: 3), job: null));
        Assert.StartsWith(
            "its job did not complete", Baseline.FaultOf(Run(20) with { State = JobState.Failed }, null));
    }

    [Theory]
    [InlineData("'duration': '3s', 'rate': 20", "this job measures for only 3s")]
    [InlineData("'duration': '1m', 'rate': 20, 'iterations': 20", "this job measures for only 1s")]
    [InlineData("'duration': '1m', 'rate': 40, 'iterations': 280", "it had 20 requests/s")]
    [InlineData("'duration': '10s', 'rate': 40", "it had 20 requests/s on the target, and this job has 40")]
    public void A_job_must_have_the_load_of_its_baseline_for_long_enough(string load, string fault) =>
        Assert.StartsWith(fault, Baseline.FaultOf(Run(20), Job(load)));

    [Fact]
    public void One_workflow_with_requests_is_enough_to_compare()
    {
        var job = Job(Steady);
        var command = job.Workflows[0] with { Name = "c", Kind = WorkflowKind.Exec, Rate = null };

        Assert.Equal(
            "this job makes no requests", Baseline.FaultOf(Run(20), job with { Workflows = [command] }));
        Assert.Null(Baseline.FaultOf(Run(20), job with { Workflows = [job.Workflows[0], command] }));
    }

    [Fact]
    public void A_job_that_did_not_complete_is_not_compared()
    {
        var judged = new Baseline(Run(20), 0.1m).Judge(Run(30) with { State = JobState.Failed });

        Assert.Null(judged.Baseline);
        Assert.Contains("not compared with its baseline", Assert.Single(judged.Notes));
    }

    [Fact]
    public void Each_total_is_a_threshold_and_a_part_is_one_only_if_it_is_worse()
    {
        var before = Run(20, change: stats => WithSteps(stats, 20, 20));

        var judged = new Baseline(before, 0.1m).Judge(Run(20, change: stats => WithSteps(stats, 20, 40)));

        Assert.Equal(
            ["requests/s", "error rate", "p50 ms", "p95 ms", "p99 ms"],
            judged.Thresholds.Where(one => one.Passed).Select(
                one => one.Text.Split(" at most 10% worse")[0]));
        Assert.All(judged.Thresholds.Skip(5), one => Assert.Contains("s1", one.Text));
        Assert.Equal((8, false), (judged.Thresholds.Count, judged.ThresholdsPassed));
    }

    [Fact]
    public void A_run_that_equals_its_baseline_still_fails_by_its_own_thresholds()
    {
        var baseline = new Baseline(Run(20), 0.1m);

        var (passed, crossed) =
            (baseline.Judge(Run(20)), baseline.Judge(Run(20) with { ThresholdsPassed = false }));

        Assert.Equal((true, JobConclusion.Passed), (passed.ThresholdsPassed, passed.Conclusion));
        Assert.Equal((false, JobConclusion.ThresholdCrossed), (crossed.ThresholdsPassed, crossed.Conclusion));
    }
}
