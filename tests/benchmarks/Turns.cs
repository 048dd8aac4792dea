using System.Diagnostics;
using System.Globalization;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Lets rivals take short turns, so that a machine that changes its speed does so for
/// all.</summary>
/// <remarks>Each rival has one turn in a round. Every second round goes backwards, so that none is always
/// first. The results are by rival, then by round.</remarks>
internal static class Turns
{
    public const int RoundsMax = 1000;

    // Fewer give no interval.
    private const int RoundsMin = 6;

    public static List<T>[] Take<T>(int rounds, params IReadOnlyList<Func<T>> rivals) =>
        TakeWhile(done => done < rounds, rivals);

    /// <summary>As many rounds as fit into the time, but enough for an interval.</summary>
    public static List<T>[] TakeFor<T>(TimeSpan time, params IReadOnlyList<Func<T>> rivals)
    {
        var clock = Stopwatch.StartNew();
        return TakeWhile(
            done => done < RoundsMin || done % 2 == 1
                || (done < RoundsMax && clock.Elapsed * (done + 2) / done <= time),
            rivals);
    }

    public static double Median<T>(IEnumerable<T> turns, Func<T, double> figure)
    {
        List<double> sorted = [.. turns.Select(figure).Order()];
        return (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
    }

    private static List<T>[] TakeWhile<T>(Func<int, bool> goesOn, IReadOnlyList<Func<T>> rivals)
    {
        var turns = rivals.Select(_ => new List<T>()).ToArray();
        for (var round = 0; goesOn(round); round++)
        {
            foreach (var (index, rival) in round % 2 == 0 ? rivals.Index() : rivals.Index().Reverse())
                turns[index].Add(rival());
        }

        return turns;
    }
}

/// <summary>The median of the ratios of two rivals in the same round, with its 95% interval.</summary>
/// <remarks>The interval comes from the ranks of the ratios (the sign test). So it assumes no distribution,
/// and a few turns in which the machine stalled hardly move it.</remarks>
/// <param name="Low">0 if there were too few rounds; <paramref name="High"/> is infinite then.</param>
internal readonly record struct Ratio(double Median, double Low, double High)
{
    private const double ChanceOfEachSide = 0.025;

    public bool IsSurelyAboveOne => Low > 1;

    public bool IsSurelyBelowOne => High < 1;

    /// <summary>For a figure of which more is better.</summary>
    public string Verdict => IsSurelyAboveOne ? "faster" : IsSurelyBelowOne ? "slower" : "undecided";

    public static Ratio Of<T>(IEnumerable<T> turns, IEnumerable<T> others, Func<T, double> figure)
    {
        List<double> ratios = [.. turns.Zip(others, (one, other) => figure(one) / figure(other)).Order()];
        var (median, rank) = (Turns.Median(ratios, ratio => ratio), RankOfBounds(ratios.Count));
        return rank == 0
            ? new Ratio(median, 0, double.PositiveInfinity)
            : new Ratio(median, ratios[rank - 1], ratios[^rank]);
    }

    public override string ToString() => double.IsPositiveInfinity(High) && Low == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{Median:F2} (too few rounds)")
        : string.Create(CultureInfo.InvariantCulture, $"{Median:F2} ({Low:F2} to {High:F2})");

    // Each ratio is below the true median by the toss of a coin. It is unlikely that fewer than so many are.
    private static int RankOfBounds(int count)
    {
        var (rank, exactly) = (0, Math.Pow(0.5, count));
        for (var atMost = exactly; atMost <= ChanceOfEachSide; atMost += exactly)
        {
            exactly *= (double)(count - rank) / (rank + 1);
            rank++;
        }

        return rank;
    }
}
