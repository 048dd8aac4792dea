using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Load.Runs;

public sealed class LoadProfileTests
{
    private static readonly IProfile Profile = AllProfiles.Named("load")!;

    [Theory]
    [InlineData(4, "run")]
    [InlineData(1, "twin")]
    [InlineData(2, "toolTwin")]
    [InlineData(3, "worseTarget")]
    [InlineData(33, "share")]
    [InlineData(23, "gap")]
    [InlineData(6, "limit")]
    [InlineData(9, "baseline")]
    [InlineData(15, "browser")]
    public void A_saved_plan_with_a_trace_runs_as_its_seed_does(ulong seed, string kind)
    {
        var plan = Profile.Draw(seed);
        using var trace = new StringWriter();

        var saved = AllProfiles.ReadPlan(plan.Write(), out var fault);

        Assert.Equal("", fault);
        Assert.Contains($"\"kind\": \"{kind}\"", plan.Write(), StringComparison.Ordinal);
        Assert.Equal(plan.Run().Hash, saved!.Run(trace).Hash);
        Assert.Contains("the server takes", trace.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"format\": 1", "\"format\": 2", "format is 2")]
    [InlineData("\"kind\": \"limit\",", "", "needs its kind")]
    [InlineData("\"capacity\"", "\"size\"", "size")]
    public void A_wrong_plan_is_refused_with_a_reason(string right, string wrong, string reason)
    {
        var text = Profile.Draw(6).Write().Replace(right, wrong, StringComparison.Ordinal);

        Assert.Null(AllProfiles.ReadPlan(text, out var fault));
        Assert.Contains(reason, fault, StringComparison.Ordinal);
    }

    [Fact]
    public void An_exception_is_a_failure()
    {
        var text = Profile.Draw(3).Write().Replace("\"3s\"", "\"soon\"", StringComparison.Ordinal);

        var failure = AllProfiles.ReadPlan(text, out _)!.Run().Failure;

        Assert.Equal("no-exception", failure?.Checker);
        Assert.Contains("duration", failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Shrinking_keeps_only_what_the_failure_needs()
    {
        var large = Enumerable.Range(1, 100).Select(seed => SingleRun.Draw((ulong)seed))
            .First(one => one.World.Faults.Count > 1 && one.Job.Text.Length > 2000);
        var needed = large.World.Faults[1];
        var shrinker = new LoadShrinker(TimeSpan.MaxValue, one => new RunFailure(
            ((SingleRun)one).World.Faults.Contains(needed) ? "counts" : "times", "", ""));

        var (small, failure) = shrinker.Shrink(large)!.Value;

        Assert.Equal("counts", failure.Checker);
        Assert.Equal($"fault: {LoadPlanFile.Line(needed)}", Assert.Single(small.Troubles()));
        Assert.InRange(small.Job.Text.Length, 1, large.Job.Text.Length / 2);
    }

    [Theory]
    [InlineData(
        "run --profile load --tla-traces traces", "--tla-traces: the profile load has no TLA+ module")]
    [InlineData("replay --profile load --seed 1 --html run.html", "the profile load has no page")]
    public async Task An_option_about_clusters_is_refused(string line, string reason)
    {
        var (exitCode, output) = await SimCall.Run(line.Split(' '));

        Assert.Equal(2, exitCode);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }
}
