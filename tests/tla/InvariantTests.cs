namespace Hyperscale.Det.Tests.Tla;

/// <summary>Every invariant holds in every state of every configuration. Apart from the broken rules, so that
/// both are checked at the same time.</summary>
public sealed class InvariantTests
{
    private const int StatesOfLarge = 3_000;

    public static TheoryData<string, string, int> Small => Of(isLarge: false);

    public static TheoryData<string, string, int> Large => Of(isLarge: true);

    [Theory]
    [MemberData(nameof(Small))]
    public Task Every_state_within_the_bounds_keeps_every_invariant(
        string module, string config, int states) => CheckAsync(module, config, states);

    [Theory(Explicit = true)]
    [MemberData(nameof(Large))]
    public Task Every_state_of_a_large_configuration_does_so(string module, string config, int states) =>
        CheckAsync(module, config, states);

    private static TheoryData<string, string, int> Of(bool isLarge) =>
        [.. SpecificationTests.Configurations.Where(row => row.Data.Item3 >= StatesOfLarge == isLarge)];

    private static async Task CheckAsync(string module, string config, int states)
    {
        var result = await ModelChecker.Check(module, config);

        Assert.True(result.Violated is null, $"{result.Violated} does not hold:\n{result.Trace}");
        Assert.Equal(states, result.States);
    }
}
