using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Mutation;

namespace Hyperscale.Det.Tests.Sim.Search.Exhaustive;

/// <summary>Real gates make one job of one key in every state, and wrong gates are found.</summary>
public sealed class ExhaustTests
{
    [Theory]
    [InlineData("--crashes 0", false, Explicit = true)]
    [InlineData("--gates 2 --slow-disks", true, Explicit = true)]
    [InlineData("--gates 1 --ticks 1", true)]
    public Task Every_state_within_small_bounds_keeps_the_rules(string bounds, bool changesView) =>
        Exhaust(bounds, changesView);

    [Fact(Explicit = true)]
    public Task Three_gates_keep_the_rules_through_a_crash_and_a_lost_message() =>
        Exhaust("--gates 3 --submissions 2 --crashes 1 --losses 1", changesView: true);

    [Fact(Explicit = true)]
    public void A_bug_that_needs_a_lost_message_is_found_only_with_one()
    {
        var mutant = MutantShelf.Named("entries-behind-a-gap")!;
        var simulator = MutatedSimulator.Load(mutant, out _)!;
        string[] bounds = ["exhaust", "--submissions", "1", "--crashes", "0", "--losses"];

        Assert.Equal(SimCommands.Ok, simulator.Invoke([.. bounds, "0"], mutant.Name));
        Assert.Equal(SimCommands.Failed, simulator.Invoke([.. bounds, "1"], mutant.Name));
    }

    // Each case compiles core.
    [Theory(Explicit = true)]
    [InlineData("a-known-key-is-free", "a submission is not accepted", 16)]
    [InlineData("answer-before-a-datacenter-took-it", "its job can still be withdrawn", 5)]
    [InlineData("a-vote-tells-nothing-uncommitted", "a quorum of disks has lost", 4)]
    public async Task A_mutant_is_shown_with_its_shortest_path(string mutant, string rule, int events)
    {
        var (exitCode, output) = await SimCall.Run("exhaust", "--mutant", mutant);

        Assert.Equal(SimCommands.Failed, exitCode);
        Assert.Contains(rule, output, StringComparison.Ordinal);
        var afterStart = output.Split("every order is tried")[1].Split('\n');
        Assert.Equal(events, afterStart.Count(line => line.StartsWith(' ')));
    }

    [Theory]
    [InlineData("4")]
    [InlineData("three")]
    public async Task A_wrong_bound_is_refused_with_the_allowed_ones(string gates)
    {
        var (exitCode, output) = await SimCall.Run("exhaust", "--gates", gates);

        Assert.Equal(SimCommands.Usage, exitCode);
        Assert.Contains("--gates is 1 to 3", output, StringComparison.Ordinal);
    }

    private static async Task Exhaust(string bounds, bool changesView)
    {
        var (exitCode, output) = await SimCall.Run(["exhaust", .. bounds.Split(' ')]);

        Assert.True(exitCode == SimCommands.Ok, output);
        Assert.Contains("exhausted", output, StringComparison.Ordinal);
        Assert.DoesNotContain(" 0 of them", output, StringComparison.Ordinal);
        Assert.Equal(changesView, !output.Contains("(0 in a later view)", StringComparison.Ordinal));
    }
}
