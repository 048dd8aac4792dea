using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios.Bodies;

namespace Hyperscale.Det.JobFile.Json;

/// <summary>A value in the job file, with its path. Reports its faults.</summary>
/// <remarks>After a fault, the reading methods return null. Each fault says what was found and what to use
/// instead.</remarks>
internal readonly struct JsonValue(
    JsonElement element, string path, JobFileFindings findings, JobFileShape? shape = null)
{
    // Placeholders may have names in any script.
    private static JsonWriterOptions AsWritten => new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public bool IsNull => element.ValueKind == JsonValueKind.Null;

    /// <inheritdoc cref="JobFileFindings.IsStored"/>
    public bool IsStored => findings.IsStored;

    public bool IsFlag => element.ValueKind is JsonValueKind.True or JsonValueKind.False;

    public bool IsObject => element.ValueKind == JsonValueKind.Object;

    public bool IsEmptyList => element.ValueKind == JsonValueKind.Array && element.GetArrayLength() == 0;

    public bool IsList => element.ValueKind == JsonValueKind.Array;

    private string Found => element.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "a list",
        JsonValueKind.String => TryText(out var text) ? FoundText.Quoted(text) : "invalid Unicode",
        JsonValueKind.Number => FoundText.Shown(element.GetRawText()),
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        JsonValueKind.Null => "null",
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {element.ValueKind}"),
    };

    /// <summary>Notes that the job uses a file.</summary>
    public void UseFile(string name) => findings.UseFile(name, path);

    /// <summary>Notes that the job sends load to a valid URL.</summary>
    public void UseUrl(string url) => findings.UseUrl(url, path);

    /// <summary>Notes what becomes of the placeholders in its text.</summary>
    public void UseText(string text, TextUse use) => findings.Unfilled.Read(path, text, use);

    /// <summary>A fault that an earlier release accepted, so a stored job can have it.</summary>
    public void FaultUnlessStored(string message)
    {
        if (!findings.IsStored) Fault(message);
    }

    /// <summary>What is wrong with a JSON path or a CSS selector; null also if nobody can tell.</summary>
    public string? FaultOf(QueryLanguage language, string query) =>
        findings.IsFull ? null : findings.Queries?.FaultOf(language, query);

    public void Fault(string message) => findings.Fault(path, message);

    public void Note(string message) => findings.Note(path, message);

    public void Refuse(string allowed, string hint = "") =>
        Fault($"is {Found}; use {allowed}{hint}");

    /// <summary>Like <see cref="Refuse"/>, and suggests a known name.</summary>
    public void RefuseName(string allowed, string name, IEnumerable<string> known)
    {
        if (!findings.IsFull) Refuse(allowed, NearestName.Hint(name, known));
    }

    public bool? Flag()
    {
        shape?.Allow(JobFileTypes.Flag);
        if (element.ValueKind is JsonValueKind.True or JsonValueKind.False) return element.GetBoolean();
        if (IsText(out var text) && bool.TryParse(text, out var flag)) return flag;
        Refuse("true or false");
        return null;
    }

    public long? Whole(long min, long max)
    {
        shape?.Allow(JobFileTypes.Whole, min, max);
        // Some writers write 1 as 1.0.
        if (TryNumber(out var number) && number == decimal.Truncate(number) && number >= min && number <= max)
            return (long)number;
        Refuse($"a whole number from {min} to {max}");
        return null;
    }

    public int? Integer(int min, int max) => (int?)Whole(min, max);

    public RequestRate? Rate() =>
        TryNumber(out var number) && number == 0 ? RefuseRate() : RateOrZero();

    public RequestRate? RateOrZero()
    {
        shape?.Allow(JobFileTypes.Number, 0, JobLimits.RateMax);
        if (TryNumber(out var number) && number >= 0 && number <= JobLimits.RateMax
            && number * 1000 == decimal.Truncate(number * 1000))
            return new RequestRate((long)(number * 1000));
        return RefuseRate();
    }

    private RequestRate? RefuseRate()
    {
        Refuse($"a number from 0.001 to {JobLimits.RateMax} with at most three decimals", PointHint());
        return null;
    }

    public Duration? DurationOrZero(Duration longest) =>
        TryDuration(out var duration) && duration == Kernel.Duration.Zero ? duration : Duration(longest);

    public Duration? Duration(Duration longest)
    {
        shape?.Allow(JobFileTypes.Duration);
        var shortest = Kernel.Duration.FromMilliseconds(1);
        if (TryDuration(out var duration) && duration >= shortest && duration <= longest) return duration;
        Refuse($"{Kernel.Duration.Grammar}, from {shortest} to {Days(longest)}");
        return null;
    }

    /// <summary>A text of at most <paramref name="lengthMax"/> characters.</summary>
    public string? Text(int lengthMax)
    {
        shape?.Allow(JobFileTypes.Text, 0, lengthMax);
        if (element.ValueKind != JsonValueKind.String || !TryText(out var text))
            Refuse("a text");
        else if (text.Length > lengthMax)
            Fault($"has {text.Length} characters; at most {lengthMax} are allowed");
        else
        {
            UseText(text, TextUse.Fixed);
            return text;
        }

        return null;
    }

    /// <summary>A text, a number, or true or false, as a text.</summary>
    public string? Scalar(int lengthMax)
    {
        shape?.Allow(JobFileTypes.Scalar);
        return element.ValueKind switch
        {
            JsonValueKind.Number => element.GetRawText(),
            JsonValueKind.True => "true",
            JsonValueKind.False => "false",
            _ => Text(lengthMax),
        };
    }

    /// <summary>An object or a list as JSON text without comments and blanks.</summary>
    public string? Json(int lengthMax)
    {
        shape?.Allow(JobFileTypes.Json);
        var buffer = new ArrayBufferWriter<byte>();
        try
        {
            using var writer = new Utf8JsonWriter(buffer, AsWritten);
            element.WriteTo(writer);
        }
        // A lone surrogate is valid JSON but not valid text.
        catch (InvalidOperationException)
        {
            Fault("has a text that is invalid Unicode; correct it");
            return null;
        }

        var json = Encoding.UTF8.GetString(buffer.WrittenSpan);
        if (json.Length <= lengthMax) return json;
        Fault($"has {json.Length} characters; at most {lengthMax} are allowed");
        return null;
    }

    /// <summary>A text without surrounding blanks.</summary>
    public string? Trimmed(int lengthMax) => Text(lengthMax)?.Trim();

    /// <summary>A valid name.</summary>
    public string? Name()
    {
        if (Trimmed(JobLimits.NameLengthMax) is not { } name) return null;
        if (name.Length > 0 && !name.Any(char.IsControl)) return name;
        Refuse($"a name of 1 to {JobLimits.NameLengthMax} characters, without control characters");
        return null;
    }

    /// <summary>The index of one of some words; letter case does not count.</summary>
    public int? Choice(IReadOnlyList<string> words)
    {
        shape?.AllowOnly(words);
        if (Trimmed(JobLimits.NameLengthMax) is not { } word) return null;
        for (var i = 0; i < words.Count; i++)
            if (words[i].Equals(word, StringComparison.OrdinalIgnoreCase)) return i;
        RefuseName(FoundText.Alternatives(words), word, words);
        return null;
    }

    /// <summary>The elements of a list, up to the maximum.</summary>
    public IReadOnlyList<JsonValue> Items(string allowed, int countMin, int countMax)
    {
        shape?.Allow(JobFileTypes.List, countMin, countMax);
        if (element.ValueKind != JsonValueKind.Array)
        {
            Refuse($"a list of {allowed}");
            return [];
        }

        var count = element.GetArrayLength();
        if (count < countMin || count > countMax)
            Fault($"has {count} elements; {countMin} to {countMax} are allowed");
        var (place, told, each) = (path, findings, shape?.Item());
        return [.. element.EnumerateArray().Take(countMax)
            .Select((item, at) => new JsonValue(item, $"{place}[{at}]", told, each))];
    }

    /// <summary>The fields of an object; reports unknown ones.</summary>
    /// <param name="homes">Where names belong that people write here by mistake.</param>
    public JsonFields? Fields(
        IReadOnlyList<string> known, params ReadOnlySpan<(string Home, IReadOnlyList<string> Names)> homes)
    {
        shape?.Open(known);
        var fields = AnyFields(IsObject ? "" : $"an object with {FoundText.Listed(known)}");
        fields?.RefuseUnknown(known, homes);
        return fields;
    }

    /// <summary>The fields of an object that allows any name.</summary>
    public JsonFields? AnyFields(string allowed)
    {
        shape?.Allow(JobFileTypes.Object);
        if (element.ValueKind == JsonValueKind.Object) return new JsonFields(element, path, findings, shape);
        Refuse(allowed);
        return null;
    }

    private bool TryDuration(out Duration duration)
    {
        duration = default;
        if (element.ValueKind == JsonValueKind.String)
            return TryText(out var text) && Kernel.Duration.TryParse(Compact(text), out duration);
        if (element.ValueKind != JsonValueKind.Number) return false;
        if (!element.TryGetDecimal(out var seconds)) return false;
        if (seconds < 0 || seconds > long.MaxValue / 1_000_000_000) return false;
        duration = new Duration((long)(seconds * 1_000_000_000));
        return true;
    }

    // Spreadsheets and templates write numbers in quotes.
    private bool TryNumber(out decimal number)
    {
        number = 0;
        if (element.ValueKind == JsonValueKind.Number) return element.TryGetDecimal(out number);
        return IsText(out var text) && IsNumber(text, out number);
    }

    private string PointHint() =>
        IsText(out var text)
        && text.Replace(',', '.') is var pointed && pointed != text && IsNumber(pointed, out _)
            ? $"; write the decimal point: {pointed.Trim()}"
            : "";

    private static bool IsNumber(string text, out decimal number) => decimal.TryParse(
        text.Trim(), NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint,
        CultureInfo.InvariantCulture, out number);

    public bool IsText(out string text)
    {
        text = "";
        return element.ValueKind == JsonValueKind.String && TryText(out text);
    }

    /// <summary>Reads <c>1M 30 S</c> as <c>1m30s</c>. A blank between two digits stays, because it may be a
    /// typing error.</summary>
    private static string Compact(string duration)
    {
        var parts = duration.ToLowerInvariant().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        var isClear = parts.Zip(parts.Skip(1)).All(pair =>
            char.IsAsciiLetter(pair.First[^1]) != char.IsAsciiLetter(pair.Second[0]));
        return string.Join(isClear ? "" : " ", parts);
    }

    private bool TryText(out string text)
    {
        text = "";
        try
        {
            text = element.GetString() ?? "";
            return true;
        }
        // A lone surrogate is valid JSON but not valid text.
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    private static string Days(Duration duration)
    {
        var day = Kernel.Duration.FromSeconds(24 * 3600);
        return duration.Nanoseconds % day.Nanoseconds == 0
            ? string.Create(CultureInfo.InvariantCulture, $"{duration.Nanoseconds / day.Nanoseconds}d")
            : duration.ToString();
    }
}
