using System.Text.Json;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Finds the line in the job file that a fault's path refers to.</summary>
public static class JsonLines
{
    /// <summary>The line, from 1. For a missing field, the line of its object. Null for the whole
    /// file.</summary>
    public static int? LineOf(ReadOnlyMemory<byte> saved, string path)
    {
        if (SavedText.ToUtf8(saved, out _) is not { } utf8) return null;
        var reader = new Utf8JsonReader(utf8.Span, JsonText.Relaxed);
        var open = new Stack<Place>();
        var (next, nearest, start) = ("$", "$", 0);
        try
        {
            while (reader.Read())
            {
                var token = reader.TokenType;
                if (token is JsonTokenType.EndObject or JsonTokenType.EndArray)
                {
                    open.Pop();
                    continue;
                }

                if (token is JsonTokenType.PropertyName)
                    next = JsonFields.PathOf(open.Peek().Path, NameAt(ref reader));
                else if (open.TryPeek(out var list) && list.Index is { } index)
                {
                    next = $"{list.Path}[{index}]";
                    open.Pop();
                    open.Push(list with { Index = index + 1 });
                }

                if (next.Length >= nearest.Length && next != "$" && IsWithin(path, next))
                    (nearest, start) = (next, (int)reader.TokenStartIndex);
                if (token is JsonTokenType.StartObject) open.Push(new Place(next, null));
                if (token is JsonTokenType.StartArray) open.Push(new Place(next, 0));
            }
        }
        catch (JsonException)
        {
            return null;
        }

        return nearest == "$" ? null : utf8.Span[..start].Count((byte)'\n') + 1;
    }

    internal static bool IsWithin(string path, string outer) =>
        path.StartsWith(outer, StringComparison.Ordinal)
        && (path.Length == outer.Length || path[outer.Length] is '.' or '[');

    private static string NameAt(ref Utf8JsonReader reader)
    {
        try
        {
            return reader.GetString() ?? "";
        }
        // A lone surrogate is valid JSON but not valid text.
        catch (InvalidOperationException)
        {
            return "";
        }
    }

    /// <param name="Index">Index of the next list element; null in an object.</param>
    private readonly record struct Place(string Path, int? Index);
}
