using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Studies.Routing;

namespace Hyperscale.Det.Tests.Sim.Studies.Routing;

public sealed class RuleTrialTests
{
    [Fact]
    public void Gates_without_a_rule_are_other_gates_and_each_rule_has_a_name_of_its_own()
    {
        Assert.All(RankingRules.All, rule =>
            Assert.NotEqual(GateConfig.Default, rule.Without(GateConfig.Default)));
        Assert.Distinct(RankingRules.All.Select(rule => rule.Name));
    }

    [Fact(Explicit = true)]
    public void A_trial_tells_of_every_scenario_with_the_rules_and_without_them()
    {
        var rules = RankingRules.All.Where(rule => rule.Name is "circuits" or "spillover").ToList();
        var text = new RuleTrial(new StudyOptions(Seed: 1, Jobs: 100), seeds: 1).Without(rules);

        Assert.StartsWith("# Without spillover, circuits\n", text, StringComparison.Ordinal);
        Assert.All(Enum.GetValues<RoutingScenario>(), scenario => Assert.Contains(
            $"| {$"{scenario}".ToLowerInvariant()} | median overhead, ms |", text, StringComparison.Ordinal));
    }

    [Fact(Explicit = true)]
    public void The_table_shows_a_gain_only_for_a_rule_that_changes_something()
    {
        var learning = RankingRules.All.Single(rule => rule.Name == "learning");
        var idle = learning with { Name = "idle", Without = gate => gate };

        var table = new RuleTrial(new StudyOptions(Seed: 1, Jobs: 500), seeds: 1).Table([learning, idle]);

        Assert.Matches(@"\| learning \| overloaded .* yes \|\n\| idle \| overloaded .* no \|\n$", table);
    }
}
