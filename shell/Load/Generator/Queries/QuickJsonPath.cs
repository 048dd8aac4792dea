using System.Text.Json;
using System.Text.RegularExpressions;
using Json.Path;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Follows the common paths without the library's tree, which costs five times as much: names,
/// indexes, wildcards, descents, and filters that compare members with numbers or texts.</summary>
internal sealed partial class QuickJsonPath
{
    private const string Comparison = """
        \s*@(?<path>(\.[A-Za-z_][A-Za-z0-9_]*)*)\s*
        ( (?<sign>[=!<>]=|[<>])\s*(?<value>-?(0|[1-9][0-9]{0,17})(\.[0-9]{1,9})?)
        | (?<sign>[=!]=)\s*(?<value>true|false|'[^'"\\\p{C}]*'|"[^'"\\\p{C}]*") )\s*
        """;

    private const string Comparisons = $"{Comparison}(&&{Comparison})*";

    private readonly Segment[] _segments;

    private QuickJsonPath(Segment[] segments) => _segments = segments;

    /// <summary>Null for other paths.</summary>
    /// <param name="written">The library does not show the parts of its filters.</param>
    public static QuickJsonPath? Find(JsonPath path, string written)
    {
        var filters = new Queue<Match>(Filter().Matches(written));
        var hasOnlyThese = filters.Count == written.AsSpan().Count('?') && filters.Count
            == path.Segments.Sum(segment => segment.Selectors.OfType<FilterSelector>().Count());
        if (!hasOnlyThese) return null;

        var segments = path.Segments.Select(part => FindSegment(part, filters)).OfType<Segment>().ToArray();
        // Several descents need the library's limit on work.
        var isQuick = segments.Length == path.Segments.Length && segments.Count(one => one.Descends) < 2;
        return isQuick ? new QuickJsonPath(segments) : null;
    }

    /// <returns>False if a filter meets a number that only the library can judge.</returns>
    /// <exception cref="InvalidOperationException">A text is invalid Unicode.</exception>
    public bool TryAdd(JsonElement value, List<JsonElement> found, int depth = 0)
    {
        if (depth == _segments.Length)
        {
            found.Add(value);
            return true;
        }

        if (value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)) return true;

        var segment = _segments[depth];
        if (segment.Name is { } name)
        {
            var member = FindMember(value, name);
            if (member.ValueKind != JsonValueKind.Undefined && !TryAdd(member, found, depth + 1))
                return false;
        }
        else if (segment.Index is { } index)
        {
            var length = value.ValueKind == JsonValueKind.Array ? value.GetArrayLength() : 0;
            var place = index < 0 ? length + index : index;
            if (place >= 0 && place < length && !TryAdd(value[place], found, depth + 1)) return false;
        }
        else if (!TryAddChildren(value, found, depth + 1, segment.Conditions))
        {
            return false;
        }

        return !segment.Descends || TryAddChildren(value, found, depth, []);
    }

    private static Segment? FindSegment(PathSegment segment, Queue<Match> filters) => segment.Selectors switch
    {
        [NameSelector selector] => new(segment.IsRecursive) { Name = ToUtf8(selector.Name) },
        [IndexSelector selector] => new(segment.IsRecursive) { Index = selector.Index },
        [WildcardSelector] => new(segment.IsRecursive),
        [FilterSelector] =>
            new(segment.IsRecursive) { Conditions = ReadConditions(filters.Dequeue().Groups) },
        _ => null,
    };

    private static Condition[] ReadConditions(GroupCollection groups) =>
    [
        .. groups["path"].Captures.Select((path, number) => new Condition(
            [.. path.Value.Split('.', StringSplitOptions.RemoveEmptyEntries).Select(ToUtf8)],
            groups["sign"].Captures[number].Value,
            JsonElement.Parse(groups["value"].Captures[number].Value.Replace('\'', '"')))),
    ];

    private static byte[] ToUtf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    /// <summary>The first of that name, as for a simple path; undefined without one.</summary>
    private static JsonElement FindMember(JsonElement value, byte[] name)
    {
        if (value.ValueKind != JsonValueKind.Object) return default;

        foreach (var property in value.EnumerateObject())
            if (property.NameEquals(name)) return property.Value;
        return default;
    }

    private bool TryAddChildren(JsonElement value, List<JsonElement> found, int depth, Condition[] conditions)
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
            foreach (var condition in conditions)
            {
                if (condition.Holds(child) is not { } holds) return false;
                if (!holds) return true;
            }

            return TryAdd(child, found, depth);
        }
    }

    [GeneratedRegex(
        $@"\[\s*\?({Comparisons}|\s*\({Comparisons}\)\s*)\]",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Filter();

    /// <summary>With neither a name nor an index, it takes the children that meet all conditions.</summary>
    private sealed record Segment(bool Descends)
    {
        public byte[]? Name { get; init; }

        public int? Index { get; init; }

        public Condition[] Conditions { get; init; } = [];
    }

    private sealed record Condition(byte[][] Names, string Sign, JsonElement Wanted)
    {
        private readonly decimal? _number =
            Wanted.ValueKind == JsonValueKind.Number ? Wanted.GetDecimal() : null;

        private readonly byte[]? _text =
            Wanted.ValueKind == JsonValueKind.String ? ToUtf8(Wanted.GetString()!) : null;

        /// <summary>Null if only the library can say.</summary>
        public bool? Holds(JsonElement value)
        {
            foreach (var name in Names) value = FindMember(value, name);
            if (value.ValueKind != Wanted.ValueKind) return Sign == "!=";
            if (_number is not { } wanted)
                return (_text is null || value.ValueEquals(_text)) == (Sign == "==");
            if (!value.TryGetDecimal(out var number)) return null;

            var order = number.CompareTo(wanted);
            return Sign switch
            {
                "==" => order == 0,
                "!=" => order != 0,
                "<" => order < 0,
                "<=" => order <= 0,
                ">" => order > 0,
                _ => order >= 0,
            };
        }
    }
}
