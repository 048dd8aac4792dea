using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>Shortens the lists of a result, and counts what the reader does not get to see.</summary>
internal sealed class LeftOut
{
    private readonly List<string> _parts = [];

    /// <summary>Such as <c>3 steps, 1 metric</c>; null if nothing was left out.</summary>
    public string? Text => _parts.Count == 0 ? null : string.Join(", ", _parts);

    /// <summary>The items with the highest rank, in the order of the list.</summary>
    /// <param name="what">The name of one item.</param>
    public List<T> Keep<T>(IEnumerable<T> items, int countMax, string what, Func<T, IComparable>? rank = null)
    {
        List<T> all = [.. items];
        Add(all.Count - countMax, what);
        return
        [
            .. all.Index().OrderByDescending(one => rank?.Invoke(one.Item)).Take(countMax)
                .OrderBy(one => one.Index).Select(one => one.Item),
        ];
    }

    public void Add(int count, string what)
    {
        if (count > 0) _parts.Add(Figures.Counted(count, what));
    }
}
