using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

public sealed class SmokeTests
{
    private const int Seeds = 40;

    // Every test that looks at these seeds runs them once.
    private static readonly Lazy<SeedReport> Smoke = new(() =>
        new SeedRuns(AllProfiles.Named("smoke")!, Environment.ProcessorCount, twiceEvery: 8).Run(1, Seeds));

    [Fact]
    public void Seeds_break_no_rule_and_come_out_the_same_twice()
    {
        Assert.Equal([], Smoke.Value.Failures.Select(one => $"seed {one.Seed}: {one.Failure.Message}"));
        Assert.Equal(Seeds, Smoke.Value.Seeds);
    }

    [Theory]
    [InlineData("liveness", 1, 4)]
    [InlineData("files", 1, 4)]
    public void The_other_profiles_break_no_rule(string profile, int first, int seeds) =>
        Run(profile, first, seeds);

    // A world of this profile has 300 jobs. In seed 10 a job goes around a full datacenter to one that lost
    // its place in the same decision.
    [Fact(Explicit = true)]
    public void The_performance_profile_breaks_no_rule() => Run("performance", 10, 1);

    private static void Run(string profile, int first, int seeds)
    {
        var runs = new SeedRuns(AllProfiles.Named(profile)!, Environment.ProcessorCount, twiceEvery: 0);

        Assert.Empty(runs.Run((ulong)first, seeds).Failures);
    }

    [Fact]
    public void Every_fault_family_fires_in_a_handful_of_seeds() => Assert.All(
        Profile.Smoke.Families, family => Assert.True(Smoke.Value.Tally.Faults[$"{family}"] > 0));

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

        var traced = PlanRunner.Run(plan, new TraceFile(writer));

        Assert.Equal(PlanRunner.Run(plan).Hash, traced.Hash);
        Assert.Contains("gate-1", writer.ToString(), StringComparison.Ordinal);
        Assert.Contains("SubmitJob job-0", writer.ToString(), StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_seed_has_the_same_hash_in_another_process()
    {
        var here = PlanRunner.Run(PlanGenerator.Generate(5, Profile.Swarm));

        var (exitCode, output) = await SimProcess.Run("replay", "--seed", "5", "--profile", "swarm");

        Assert.Equal(0, exitCode);
        Assert.Contains($"hash {here.Hash:x16}", output, StringComparison.Ordinal);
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
        var (found, output) = await SimProcess.Run(line.Split(' '));

        Assert.Contains(reason, output, StringComparison.Ordinal);
        Assert.Equal(exitCode, found);
    }
}
