namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Keeps queries in their parsed form, or what is wrong with them.</summary>
internal sealed class ParsedQueries<T>(Func<string, (T? Parsed, string? Fault)> parse)
    where T : class
{
    // A query with placeholders can be another one in each run.
    private const int CountMax = 1024;

    private readonly Dictionary<string, (T?, string?)> _known = new(StringComparer.Ordinal);

    public (T? Parsed, string? Fault) this[string query]
    {
        get
        {
            if (_known.TryGetValue(query, out var known)) return known;
            if (_known.Count == CountMax) _known.Clear();
            return _known[query] = parse(query);
        }
    }
}
