namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>The idle cores that bookings leave to other work.</summary>
/// <remarks>Messages do not show which workers the manager has booked. So cores count as free only if they
/// are free whatever it chose.</remarks>
/// <param name="sizes">All cores of each worker.</param>
/// <param name="idle">The idle cores of each worker.</param>
internal sealed class SpareCores(int[] sizes, int[] idle)
{
    // Limit for the choices of workers that are tried for one question.
    private const int ChoicesMax = 500;

    /// <summary>Whether the needs fit, on whichever workers the kept cores are.</summary>
    public bool FitBeside(List<Need> kept, IReadOnlyList<Need> needs)
    {
        var untouched = idle.OrderDescending().Skip(kept.Sum(need => need.Workers));
        if (Need.Fit(needs, [.. untouched])) return true;
        List<int[]> left = [idle];
        foreach (var need in kept)
        {
            left = [.. left.SelectMany(free => Without(need, free, from: 0)).Take(ChoicesMax)];
            if (left.Count == ChoicesMax || !left.TrueForAll(free => Need.Fit(needs, free))) return false;
            left = [.. left.DistinctBy(free => string.Join(',', free))];
        }

        return true;
    }

    /// <summary>What stays free, for each choice of workers that are large enough.</summary>
    private IEnumerable<int[]> Without(Need need, int[] free, int from)
    {
        if (need.Workers == 0) return [free];
        var large = Enumerable.Range(from, sizes.Length - from).Where(worker => sizes[worker] >= need.Cores);
        return large.SkipLast(need.Workers - 1).SelectMany(worker =>
        {
            int[] rest = [.. free];
            rest[worker] = Math.Max(0, rest[worker] - need.Cores);
            return Without(need with { Workers = need.Workers - 1 }, rest, worker + 1);
        });
    }
}
