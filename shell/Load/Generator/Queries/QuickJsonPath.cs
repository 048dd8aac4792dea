using System.Text.Json;
using Json.Path;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Follows the common paths without the library's tree, which costs five times as much: names,
/// indexes, wildcards, descents, and the filters of <see cref="QuickFilter"/>.</summary>
internal sealed class QuickJsonPath
{
    private readonly Segment[] _segments;

    private QuickJsonPath(Segment[] segments) => _segments = segments;

    /// <summary>Null for other paths.</summary>
    /// <param name="written">The library does not show the parts of its filters.</param>
    public static QuickJsonPath? Find(JsonPath path, string written)
    {
        var filterCount = path.Segments.Sum(segment => segment.Selectors.OfType<FilterSelector>().Count());
        if (QuickFilter.ReadAll(written) is not { } filters || filters.Count != filterCount) return null;

        var segments = path.Segments.Select(part => FindSegment(part, filters)).OfType<Segment>().ToArray();
        // Several descents need the library's limit on work.
        var isQuick = segments.Length == path.Segments.Length && segments.Count(one => one.Descends) < 2;
        return isQuick ? new QuickJsonPath(segments) : null;
    }

    /// <returns>False if a filter meets a number that only the library can judge.</returns>
    /// <exception cref="InvalidOperationException">A text is invalid Unicode.</exception>
    public bool TryAdd(JsonElement value, List<JsonElement> found, int depth = 0)
    {
        if (value.ValueKind == JsonValueKind.Undefined) return true;
        if (depth == _segments.Length)
        {
            found.Add(value);
            return true;
        }

        if (value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)) return true;

        var segment = _segments[depth];
        var isJudged = segment.Step is { } step
            ? TryAdd(step.Follow(value), found, depth + 1)
            : TryAddChildren(value, found, depth + 1, segment.Filter);
        return isJudged && (!segment.Descends || TryAddChildren(value, found, depth, filter: null));
    }

    private static Segment? FindSegment(PathSegment segment, Queue<JsonTest> filters) =>
        segment.Selectors switch
        {
            [NameSelector selector] => new(segment.IsRecursive, new JsonStep(selector.Name, 0)),
            [IndexSelector selector] => new(segment.IsRecursive, new JsonStep(null, selector.Index)),
            [WildcardSelector] => new(segment.IsRecursive),
            [FilterSelector] => new(segment.IsRecursive, Filter: filters.Dequeue()),
            _ => null,
        };

    private bool TryAddChildren(JsonElement value, List<JsonElement> found, int depth, JsonTest? filter)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in value.EnumerateArray())
                if (!TryAddIf(item)) return false;
        }
        else
        {
            foreach (var member in value.EnumerateObject())
                if (!TryAddIf(member.Value)) return false;
        }

        return true;

        bool TryAddIf(JsonElement child)
        {
            var holds = filter is null ? true : filter(child);
            return holds == false || (holds == true && TryAdd(child, found, depth));
        }
    }

    /// <summary>Without a step, it takes all children that pass the filter.</summary>
    private sealed record Segment(bool Descends, JsonStep? Step = null, JsonTest? Filter = null);
}
