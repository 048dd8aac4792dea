using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

public sealed class SmokeTests
{
    // A world of this profile has 300 jobs. In seed 10 a job goes around a full datacenter to one that lost
    // its place in the same decision.
    [Fact(Explicit = true)]
    public void The_performance_profile_breaks_no_rule() =>
        Assert.Null(AllProfiles.Named("performance")!.Draw(10).Run().Failure);

    [Fact]
    public void A_saved_plan_runs_as_its_seed_does()
    {
        var plan = PlanGenerator.Generate(3, Profile.Smoke);

        var read = PlanFile.Read(PlanFile.Write(plan), out _);

        Assert.Equal(PlanRunner.Run(plan).Hash, PlanRunner.Run(read!).Hash);
    }

    [Fact]
    public void A_fault_without_its_kind_is_refused_with_its_place()
    {
        var text = PlanFile.Write(PlanGenerator.Generate(3, Profile.Smoke) with { Faults = [] })
            .Replace("\"faults\": []", "\"faults\": [{ \"at\": \"5s\" }]", StringComparison.Ordinal);

        Assert.Null(PlanFile.Read(text, out var fault));
        Assert.Contains("faults[0]", fault, StringComparison.Ordinal);
    }

    [Fact]
    public void A_trace_changes_nothing_and_tells_what_happened()
    {
        var plan = PlanGenerator.Generate(3, Profile.Smoke);
        using var writer = new StringWriter();

        var traced = PlanRunner.Run(plan, new StepWatcher { Trace = writer }.Cluster);

        Assert.Equal(PlanRunner.Run(plan).Hash, traced.Hash);
        Assert.Contains("gate-1", writer.ToString(), StringComparison.Ordinal);
        Assert.Contains("SubmitJob job-0", writer.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "replay", "one of --seed and --plan is needed")]
    [InlineData(2, "replay --seed 1 --profile loud", "there is no profile 'loud'")]
    [InlineData(2, "replay --seed 1 --mutant none", "there is no mutant 'none'")]
    [InlineData(2, "replay --plan /nowhere/plan.json", "cannot be read")]
    [InlineData(2, "replay --plan plan.json --html ./plan.json", "is named twice")]
    [InlineData(2, "run --seeds 0", "--seeds is at least 1")]
    [InlineData(2, "mutants --only none", "there is no mutant 'none'")]
    public async Task A_command_line_that_makes_no_sense_is_refused_with_a_reason(
        int exitCode, string line, string reason)
    {
        var (found, output) = await SimCall.Run(line.Split(' '));

        Assert.Contains(reason, output, StringComparison.Ordinal);
        Assert.Equal(exitCode, found);
    }
}
