using System.Collections.Immutable;
using System.Globalization;

namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>The place of one value in a JSON document, such as <c>$.items[0].id</c> or
/// <c>$['first name']</c>.</summary>
/// <remarks>It has the parts of RFC 9535 that name one value: members and indexes. A negative index counts
/// from the end. Other paths go to <see cref="IResponseQueries"/>.</remarks>
public sealed class JsonPath
{
    private JsonPath(string written, ImmutableArray<JsonPathPart> parts) =>
        (Written, Parts) = (written, parts);

    public string Written { get; }

    public ImmutableArray<JsonPathPart> Parts { get; }

    internal static JsonPath To(JsonPathPart part) => new("", [part]);

    public static JsonPath? TryParse(string written)
    {
        var rest = written.AsSpan().Trim();
        if (rest is not ['$', ..]) return null;
        rest = rest[1..];
        var parts = ImmutableArray.CreateBuilder<JsonPathPart>();
        while (!rest.IsEmpty)
        {
            if ((rest[0] == '.' ? Member(ref rest) : Bracket(ref rest)) is not { } part) return null;
            parts.Add(part);
        }

        return new JsonPath(written.Trim(), parts.ToImmutable());
    }

    private static JsonPathPart? Member(ref ReadOnlySpan<char> rest)
    {
        var length = rest[1..].IndexOfAny('.', '[');
        var name = length < 0 ? rest[1..] : rest.Slice(1, length);
        if (name.IsEmpty || name.IndexOfAny(" *'\"]") >= 0) return null;
        rest = rest[(1 + name.Length)..];
        return new JsonPathPart(name.ToString(), 0);
    }

    private static JsonPathPart? Bracket(ref ReadOnlySpan<char> rest)
    {
        if (rest.Length < 3 || rest[0] != '[') return null;
        var quote = rest[1];
        if (quote is '\'' or '"')
        {
            var end = rest[2..].IndexOf(quote);
            if (end < 0 || rest.Length <= end + 3 || rest[end + 3] != ']') return null;
            var name = rest.Slice(2, end).ToString();
            rest = rest[(end + 4)..];
            return new JsonPathPart(name, 0);
        }

        var close = rest.IndexOf(']');
        if (close < 0) return null;
        var isIndex = int.TryParse(
            rest[1..close], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var index);
        rest = rest[(close + 1)..];
        return isIndex ? new JsonPathPart(null, index) : null;
    }
}

/// <summary>A member of an object, or an element of a list if there is no name.</summary>
public readonly record struct JsonPathPart(string? Name, int Index);
