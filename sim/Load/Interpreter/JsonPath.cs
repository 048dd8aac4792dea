using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Names, indexes, wildcards, <c>..name</c>, and filters that compare a field with a number.
/// </summary>
internal static partial class JsonPath
{
    public static bool IsSimple(string path) =>
        !path.AsSpan().ContainsAny('*', '?') && !path.Contains("..", StringComparison.Ordinal);

    public static IEnumerable<JsonElement> Select(string path, JsonElement root) =>
        Segment().Matches(path).Aggregate<Match, IEnumerable<JsonElement>>(
            [root], (nodes, segment) => nodes.SelectMany(node => Step(segment.Groups, node)));

    private static IEnumerable<JsonElement> Step(GroupCollection segment, JsonElement node)
    {
        if (segment["deep"].Success) return Below(node).SelectMany(one => Field(one, segment["deep"].Value));
        if (segment["name"].Success) return Field(node, segment["name"].Value);
        if (segment["index"].Success)
        {
            var index = int.Parse(segment["index"].Value, CultureInfo.InvariantCulture);
            List<JsonElement> items = node.ValueKind == JsonValueKind.Array ? [.. node.EnumerateArray()] : [];
            return items.Where((_, at) => at == index || at == items.Count + index);
        }

        if (!segment["field"].Success) return Children(node);
        var limit = Texts.Number(segment["limit"].Value);
        return Children(node).Where(child => Field(child, segment["field"].Value).Any(value =>
            segment["sign"].Value == "<" ? value.GetDecimal() < limit : value.GetDecimal() == limit));
    }

    private static IEnumerable<JsonElement> Field(JsonElement node, string name) =>
        node.ValueKind == JsonValueKind.Object && node.TryGetProperty(name, out var value) ? [value] : [];

    private static IEnumerable<JsonElement> Below(JsonElement node) =>
        Children(node).SelectMany(Below).Prepend(node);

    private static IEnumerable<JsonElement> Children(JsonElement node) => node.ValueKind switch
    {
        JsonValueKind.Array => node.EnumerateArray(),
        JsonValueKind.Object => node.EnumerateObject().Select(field => field.Value),
        _ => [],
    };

    [GeneratedRegex(@"\.\.(?<deep>\w+)|\.(?<name>\w+)|\[(?<index>-?\d+)\]|\[\*\]"
        + @"|\[\?@\.(?<field>\w+) (?<sign><|==) (?<limit>[^\]]*)\]")]
    private static partial Regex Segment();
}
