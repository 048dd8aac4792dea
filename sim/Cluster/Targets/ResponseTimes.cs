namespace Hyperscale.Det.Sim.Cluster.Targets;

/// <summary>Latencies of a healthy target with little load: half of them below 1 ms, 1% above 13 ms, none
/// above 16 ms.</summary>
public static class ResponseTimes
{
    private const int Cycle = 200;

    // Spreads few requests like many. It is coprime to the cycle and near its golden section.
    private const int Stride = 123;

    private static readonly (int Microseconds, int OfCycle)[] Times =
    [
        (150, 40), (450, 40), (750, 40), (970, 20), (1490, 20), (2000, 14), (3370, 10), (4900, 5), (6600, 3),
        (7900, 3), (10_900, 2), (13_400, 2), (15_400, 1),
    ];

    public static readonly long SlowestMicroseconds = Times[^1].Microseconds;

    private static readonly int[] ClassAt = ClassesOfCycle();

    /// <summary>Latencies of the target's next answers, in rising order.</summary>
    /// <param name="before">How many responses there were before.</param>
    public static IReadOnlyList<(long Microseconds, long Count)> Of(long before, long further)
    {
        var counts = new long[Times.Length];
        for (var i = 0; i < Times.Length; i++) counts[i] = further / Cycle * Times[i].OfCycle;
        for (var n = before; n < before + (further % Cycle); n++) counts[ClassAt[n % Cycle]]++;
        return
        [
            .. Times.Select((time, i) => ((long)time.Microseconds, Count: counts[i]))
                .Where(response => response.Count > 0),
        ];
    }

    private static int[] ClassesOfCycle()
    {
        List<int> byRank = [.. Times.SelectMany((time, i) => Enumerable.Repeat(i, time.OfCycle))];
        return [.. Enumerable.Range(0, Cycle).Select(n => byRank[n * Stride % Cycle])];
    }
}
