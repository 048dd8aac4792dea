using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Tests.Sim.Cli;

/// <summary><c>sim/Cli/rules.txt</c> has a line for each rule of the code, and no others.</summary>
public sealed class RulesTests
{
    [Fact]
    public void The_rules_of_clusters_are_listed() => AssertListed(
        AllCheckers.Create().Where(one => one.IsRule).Select(one => one.Name)
            .Concat(["determinism", "no-exception", "rebuild-keeps-jobs", "repair-is-whole"]),
        "Clusters", "Every simulation");

    [Fact]
    public void The_rules_of_loads_are_listed() => AssertListed(LoadCheckers.Names, "Profile load");

    // The names of situations have spaces.
    [Fact]
    public void The_rules_of_each_component_are_listed() => Assert.All(SmallProfile.All, profile =>
        AssertListed(profile.Counted.Where(name => !name.Contains(' ')), $"Profile {profile.Name}"));

    [Fact]
    public void The_monitors_are_listed() => AssertListed(
        typeof(Promise).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Promise)))
            .Select(type => type.Name).Append("ends-as-usual"),
        "Coyote");

    [Fact]
    public async Task A_word_selects_rules()
    {
        var (exitCode, output) = await SimCall.Run("rules", "ONE-LEASE");

        Assert.Equal(SimCommands.Ok, exitCode);
        Assert.Matches(@"^Clusters: .*:\n  one-lease  A gate .*\n$", output);
    }

    [Fact]
    public async Task A_word_that_no_rule_has_is_refused() =>
        Assert.Equal(SimCommands.Usage, (await SimCall.Run("rules", "teapot")).ExitCode);

    private static void AssertListed(IEnumerable<string> names, params string[] headings)
    {
        var listed = RulesCommand.Read().Where(rule => headings.Contains(rule.Heading.Split(':')[0]))
            .Select(rule => rule.Name).ToHashSet();
        listed.SymmetricExceptWith(names);
        Assert.True(listed.Count == 0, $"add or remove in sim/Cli/rules.txt: {string.Join(", ", listed)}");
    }
}
