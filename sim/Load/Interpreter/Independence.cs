using System.Globalization;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Finds coincidences among random values that chance does not explain.</summary>
internal static class Independence
{
    /// <summary>Of one test. Many thousand seeds with some tests each must give no false alarm.</summary>
    private const double ChanceMin = 1e-9;

    private const long WideRange = 1_000_000_000;

    /// <summary>Null if they look independent.</summary>
    public static string? Broken(List<Draw> draws, List<Pick> picks) =>
        Collisions(draws) ?? picks.GroupBy(pick => pick.Name).SelectMany(Coincidences).FirstOrDefault();

    /// <summary>At least the chance of so many hits in so many tries.</summary>
    private static double Tail(int hits, int tries, double chance)
    {
        if (hits <= (tries * chance) + 1) return 1;
        // Chernoff's bound, as a product in an order that keeps it within the range of a double.
        var share = (double)hits / tries;
        var (product, hitsLeft, missesLeft) = (1.0, hits, tries - hits);
        while (hitsLeft + missesLeft > 0)
        {
            if (missesLeft == 0 || (hitsLeft > 0 && product >= 1))
                (product, hitsLeft) = (product * chance / share, hitsLeft - 1);
            else (product, missesLeft) = (product * (1 - chance) / (1 - share), missesLeft - 1);
        }

        return product;
    }

    private static string? Collisions(List<Draw> draws)
    {
        var wide = draws.Where(draw => draw.Source.Json["random"] is { } range && (long)range[1]! > WideRange)
            .Select(draw =>
                (draw.User.Workflow.Name, Value: long.Parse(draw.Value, CultureInfo.InvariantCulture)))
            .OrderBy(draw => draw.Value).ToList();
        // Two variables whose ranges differ by one would turn the same draw into neighbours.
        var pairs = wide.Zip(wide.Skip(1)).Where(pair => pair.Second.Value - pair.First.Value <= 1).ToList();
        var expected = 1.5 * wide.Count * wide.Count / WideRange;
        var chance = Enumerable.Range(1, pairs.Count).Aggregate(1.0, (product, n) => product * expected / n);
        return chance < ChanceMin
            ? $"{pairs.Count} of {wide.Count} random numbers come again, such as {pairs[0].First.Value} in "
                + $"{pairs[0].First.Name} and {pairs[0].Second.Name}"
            : null;
    }

    private static IEnumerable<string> Coincidences(IGrouping<string, Pick> picks)
    {
        foreach (var workflow in picks.GroupBy(pick => pick.User.Workflow))
        {
            foreach (var same in workflow.GroupBy(pick => pick.Value))
                if (Tail(same.Count(), workflow.Count(), same.First().Share) < ChanceMin)
                    yield return $"{picks.Key} is {same.Key} in {same.Count()} of {workflow.Count()} draws";
            var following = workflow.GroupBy(pick => pick.User).SelectMany(user => user.Zip(user.Skip(1)));
            if (AreAlike([.. following])) yield return $"users draw the same value of {picks.Key} again";
        }

        var generators = picks.GroupBy(pick => pick.User.Timing)
            .Select(own => own.OrderBy(pick => pick.At).ToList()).ToList();
        foreach (var (index, one) in generators.Index())
            if (generators.Skip(index + 1).Any(other => AreAlike([.. one.Zip(other)])))
                yield return $"two generators draw the same values of {picks.Key}";
    }

    private static bool AreAlike(List<(Pick First, Pick Second)> pairs) => pairs.Count > 0 && Tail(
        pairs.Count(pair => pair.First.Value == pair.Second.Value),
        pairs.Count,
        pairs.Max(pair => Math.Max(pair.First.ShareMax, pair.Second.ShareMax))) < ChanceMin;
}
