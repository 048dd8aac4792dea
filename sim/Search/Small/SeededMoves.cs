using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small;

/// <summary>Chooses the moves of a seed. In each phase some nodes stand still, and some moves rest or come
/// often. With steady odds, no message would wait through two view changes.</summary>
internal static class SeededMoves
{
    // So many impossible moves in a row end a phase.
    private const int MissesMax = 200;

    private static readonly int[] Factors = [0, 1, 1, 1, 1, 1, 4];

    public static void Make(SmallRun run, ulong seed)
    {
        var (rng, moves) = (Rng.Stream(seed, "moves"), run.World.Moves);
        var (sums, phaseMax) = (new long[moves.Count], Math.Max(4, run.World.Length / rng.Pick([4, 10, 25])));
        for (var phases = run.World.Length; phases > 0 && !run.IsOver; phases--)
        {
            Weigh(moves, sums, rng);
            var (left, misses) = (rng.Between(1, phaseMax), 0);
            while (sums[^1] > 0 && left > 0 && misses < MissesMax && !run.IsOver)
            {
                var move = moves[IndexOf(sums, rng.Below(sums[^1]))];
                var isPossible = move.IsPossible();
                (left, misses) = isPossible ? (left - 1, 0) : (left, misses + 1);
                if (isPossible) run.Make(move);
            }
        }
    }

    private static void Weigh(IReadOnlyList<Move> moves, long[] sums, Rng rng)
    {
        var (still, sum) = (rng.Chance(1, 2) ? rng.Next() & rng.Next() : 0, 0L);
        for (var i = 0; i < moves.Count; i++)
        {
            var standsStill = Array.Exists(moves[i].Nodes, node => ((still >> node) & 1) == 1);
            sums[i] = sum += standsStill ? 0 : moves[i].Weight * rng.Pick(Factors);
        }
    }

    // The first sum that is above the number.
    private static int IndexOf(long[] sums, long number)
    {
        var (low, high) = (0, sums.Length - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = sums[middle] > number ? (low, middle) : (middle + 1, high);
        }

        return low;
    }
}
