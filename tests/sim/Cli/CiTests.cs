using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Cli;

public sealed class CiTests
{
    [Fact]
    public void A_rule_and_a_request_that_no_seed_used_are_named()
    {
        var report = new SeedRuns(AllProfiles.Named("smoke")!, jobs: 1, twiceEvery: 0).Run(from: 1, count: 1);

        var idle = CiCommand.Idle(report.Tally.Uses);

        Assert.Superset(new HashSet<string> { "values-once", "ExplainJob", "Drain" }, idle.ToHashSet());
        Assert.DoesNotContain("one-answer", idle);
    }

    [Fact]
    public void One_profile_is_enough_for_a_rule() =>
        Assert.Equal(["b"], CiCommand.Idle([new("a", 0), new("b", 0), new("a", 3)]));
}
