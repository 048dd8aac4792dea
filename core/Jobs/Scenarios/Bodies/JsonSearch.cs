using System.Text;
using System.Text.Json;

namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>Finds one value in a JSON document without reading more of it than needed.</summary>
public static class JsonSearch
{
    // The reader does not call itself, so depth costs it no stack.
    private static JsonReaderOptions Options => new() { MaxDepth = int.MaxValue };

    /// <summary>A text without its quotes, and anything else as it is written. Null if there is no such
    /// value, it is null, or the document is no JSON.</summary>
    public static string? Find(ReadOnlySpan<byte> json, JsonPath path) =>
        FindValue(json, path) is { IsNull: false } value ? value.Text : null;

    /// <summary>Like <see cref="Find"/>, but it finds a null, and tells texts from other values.</summary>
    internal static FoundValue? FindValue(ReadOnlySpan<byte> json, JsonPath path)
    {
        // Some servers send a mark of the encoding, which is no JSON.
        if (json.StartsWith("\uFEFF"u8)) json = json[3..];
        var reader = new Utf8JsonReader(json, Options);
        try
        {
            if (!reader.Read()) return null;
            foreach (var part in path.Parts)
            {
                var isThere = part.Name is null
                    ? ToElement(ref reader, ref json, part.Index)
                    : ToMember(ref reader, ref json, part.Name);
                if (!isThere) return null;
            }

            return ValueAt(ref reader, json);
        }
        // What a server sends may be anything; a text may also be invalid Unicode.
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>The elements of a list that was found; null for any other value.</summary>
    internal static List<FoundValue>? ElementsOf(FoundValue list)
    {
        if (list is not { IsJson: true, Text: ['[', ..] }) return null;
        var json = Encoding.UTF8.GetBytes(list.Text);
        var reader = new Utf8JsonReader(json, Options);
        var elements = new List<FoundValue>();
        reader.Read();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            try
            {
                elements.Add(ValueAt(ref reader, json));
            }
            // A text with half a character counts as it is written.
            catch (InvalidOperationException)
            {
                elements.Add(new FoundValue(Encoding.UTF8.GetString(reader.ValueSpan)));
            }
        }

        return elements;
    }

    /// <summary>Whether it is the beginning of an object or a list that never ends.</summary>
    public static bool IsCut(ReadOnlySpan<byte> json)
    {
        if (json.TrimStart(" \t\r\n"u8) is [(byte)'{' or (byte)'[', ..] && JsonBrackets.FindEnd(json) >= 0)
            return false;

        var reader = new Utf8JsonReader(json, isFinalBlock: false, new JsonReaderState(Options));
        try
        {
            return reader.Read() && !reader.TrySkip();
        }
        // Some servers write what JSON does not have, such as NaN. Values before that place are found.
        catch (JsonException)
        {
            return false;
        }
    }

    private static FoundValue ValueAt(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        if (reader.TokenType == JsonTokenType.String) return new FoundValue(reader.GetString()!);
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return new FoundValue(Encoding.UTF8.GetString(json[start..(int)reader.BytesConsumed]), IsJson: true);
    }

    private static bool ToMember(ref Utf8JsonReader reader, ref ReadOnlySpan<byte> json, string name)
    {
        if (reader.TokenType != JsonTokenType.StartObject) return false;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isFound = reader.ValueTextEquals(name);
            reader.Read();
            if (isFound) return true;
            Skip(ref reader, ref json);
        }

        return false;
    }

    private static bool ToElement(ref Utf8JsonReader reader, ref ReadOnlySpan<byte> json, int index)
    {
        if (reader.TokenType != JsonTokenType.StartArray) return false;
        if (index < 0) index += CountOf(reader, json);
        if (index < 0) return false;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (index-- == 0) return true;
            Skip(ref reader, ref json);
        }

        return false;
    }

    /// <summary>Goes to the end of an object or a list, without reading what is in it.</summary>
    /// <param name="json">What the reader reads.</param>
    private static void Skip(ref Utf8JsonReader reader, ref ReadOnlySpan<byte> json)
    {
        if (reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray)) return;

        var value = json[(int)reader.TokenStartIndex..];
        var end = JsonBrackets.FindEnd(value);
        json = end < 0 ? [] : value[end..];
        reader = new Utf8JsonReader(json, isFinalBlock: true, reader.CurrentState);
        reader.Read();
    }

    // The reader is a copy.
    private static int CountOf(Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        var count = 0;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            count++;
            Skip(ref reader, ref json);
        }

        return count;
    }
}
