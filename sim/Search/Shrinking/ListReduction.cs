namespace Hyperscale.Det.Sim.Search.Shrinking;

/// <summary>Delta debugging: removes parts of a list for as long as the rest still fails.</summary>
public static class ListReduction
{
    /// <summary>A shorter list that fails. Unless the search stops early, no single item can be removed from
    /// it.</summary>
    /// <param name="partsMax">Stops before the list is cut into more parts than this.</param>
    public static IReadOnlyList<T> Reduce<T>(
        IReadOnlyList<T> items, Func<IReadOnlyList<T>, bool> fails, int partsMax = int.MaxValue)
    {
        var size = items.Count;
        while (size > 0 && items.Count <= (long)size * partsMax)
        {
            var isShorter = false;
            for (var from = 0; from < items.Count;)
            {
                IReadOnlyList<T> rest = [.. items.Take(from), .. items.Skip(from + size)];
                if (fails(rest)) (items, isShorter) = (rest, true);
                else from += size;
            }

            // What could not be removed before may be superfluous without the others.
            if (size > 1) size = (Math.Min(size, items.Count) + 1) / 2;
            else if (!isShorter) break;
        }

        return items;
    }
}
