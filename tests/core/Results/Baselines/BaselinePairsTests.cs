using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Results.Baselines;

/// <summary>How often the comparison with a baseline is wrong, over generated pairs of runs.</summary>
public sealed class BaselinePairsTests(ITestOutputHelper output)
{
    public static TheoryData<Damage> Damages => [.. Enum.GetValues<Damage>().Except([Damage.None])];

    [Fact]
    public void At_most_one_of_a_hundred_equal_runs_fails() => Assert.InRange(Failed(Damage.None, 100), 0, 1);

    // The smallest runs have too few requests to show a small damage.
    [Theory]
    [MemberData(nameof(Damages))]
    public void Nine_of_ten_damaged_runs_fail(Damage damage) => Assert.InRange(Failed(damage, 20), 18, 20);

    [Fact(Explicit = true)]
    public void The_same_holds_for_many_pairs()
    {
        Assert.InRange(Failed(Damage.None, 2000), 0, 20);
        Assert.All(Enum.GetValues<Damage>().Skip(1), damage => Assert.InRange(Failed(damage, 200), 180, 200));
    }

    private int Failed(Damage damage, int pairs)
    {
        var failed = Enumerable.Range(0, pairs).Count(pair =>
        {
            var runs = new GeneratedRun(pair, hasStages: damage == Damage.SlowStage || pair % 4 == 0);
            var (before, after) =
                (runs.Run(1_000_000 + pair, Damage.None), runs.Run(2_000_000 + pair, damage));
            return BaselineChange.Fails(ComparisonJson.Of(before, after, tolerance: 0.1m).Verdict);
        });
        output.WriteLine($"{damage}: {failed} of {pairs} runs fail");
        return failed;
    }
}
