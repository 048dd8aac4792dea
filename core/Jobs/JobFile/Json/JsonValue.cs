using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>A value in the job file, with its path. Reports its faults.</summary>
/// <remarks>After a fault, the reading methods return null. Each fault says what was found and what to use
/// instead. Bounds, choices and known fields come from the declaration of its place.</remarks>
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

    public bool IsNumber => element.ValueKind == JsonValueKind.Number;

    public bool IsObject => element.ValueKind == JsonValueKind.Object;

    public bool IsEmptyList => element.ValueKind == JsonValueKind.Array && element.GetArrayLength() == 0;

    public bool IsList => element.ValueKind == JsonValueKind.Array;

    /// <summary>The declared limit of its number or its length.</summary>
    public int Max => (int)Shape.Max;

    public IReadOnlyList<string> Choices => Shape.Choices;

    public JobFileShape Shape => shape!.Value;

    private string Found => element.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "a list",
        JsonValueKind.String => TryText(out var text) ? Shown(text) : "invalid Unicode",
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

    /// <summary>What is wrong with a JSON path or a CSS selector; null also if nobody can tell.</summary>
    public string? FaultOf(QueryLanguage language, string query) =>
        findings.IsFull ? null : findings.Queries?.FaultOf(language, query);

    /// <inheritdoc cref="JobFileFindings.Fault"/>
    public void Fault(string message) => findings.Fault(path, message);

    /// <inheritdoc cref="JobFileFindings.Unreadable"/>
    public void Unreadable(string message) => findings.Unreadable(path, message);

    /// <summary>Like <see cref="Refuse"/>, for a value that is <see cref="Unreadable"/>.</summary>
    public void Expect(string allowed, string hint = "") => Unreadable($"is {Found}; use {allowed}{hint}");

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
        if (element.ValueKind is JsonValueKind.True or JsonValueKind.False) return element.GetBoolean();
        if (IsText(out var text) && bool.TryParse(text, out var flag)) return flag;
        Expect("true or false");
        return null;
    }

    public long? Whole(long? least = null)
    {
        var (min, max) = (least ?? Shape.Declared.Min, Shape.Max);
        // Some writers write 1 as 1.0.
        if (TryNumber(out var number) && number == decimal.Truncate(number) && number >= min && number <= max)
            return (long)number;
        Expect($"a whole number from {min} to {max}");
        return null;
    }

    public int? Integer(int? least = null) => (int?)Whole(least);

    public RequestRate? Rate() =>
        TryNumber(out var number) && number == 0 ? RefuseRate() : RateOrZero();

    public RequestRate? RateOrZero()
    {
        if (TryNumber(out var number) && number >= 0 && number <= JobLimits.RateMax
            && number * 1000 == decimal.Truncate(number * 1000))
            return new RequestRate((long)(number * 1000));
        return RefuseRate();
    }

    private RequestRate? RefuseRate()
    {
        Expect($"a number from 0.001 to {JobLimits.RateMax} with at most three decimals", PointHint());
        return null;
    }

    public Duration? DurationOrZero() =>
        TryDuration(out var duration) && duration == Kernel.Duration.Zero ? duration : Duration();

    public Duration? Duration(Duration? most = null)
    {
        var longest = most ?? Kernel.Duration.FromSeconds(Shape.Max);
        var shortest = Kernel.Duration.FromMilliseconds(1);
        if (TryDuration(out var duration) && duration >= shortest && duration <= longest) return duration;
        Expect($"{Kernel.Duration.Grammar}, from {shortest} to {Days(longest)}");
        return null;
    }

    public string? Text(int? most = null)
    {
        var lengthMax = most ?? Max;
        if (element.ValueKind != JsonValueKind.String || !TryText(out var text))
            Expect("a string");
        else if (text.Length > lengthMax)
            Unreadable($"has {text.Length} characters; at most {lengthMax} are allowed");
        else
        {
            UseText(text, TextUse.Fixed);
            return text;
        }

        return null;
    }

    /// <summary>A text, a number, or true or false, as a text.</summary>
    public string? Scalar(int? most = null) => element.ValueKind switch
    {
        JsonValueKind.Number => element.GetRawText(),
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        _ => Text(most),
    };

    public string? ScalarOrList(int? most = null) => IsList ? Json(most) : Scalar(most);

    /// <summary>An object or a list as JSON text without comments and blanks.</summary>
    public string? Json(int? most = null)
    {
        var buffer = new ArrayBufferWriter<byte>();
        try
        {
            using var writer = new Utf8JsonWriter(buffer, AsWritten);
            element.WriteTo(writer);
        }
        // A lone surrogate is valid JSON but not valid text.
        catch (InvalidOperationException)
        {
            Unreadable("has a string that is invalid Unicode; correct it");
            return null;
        }

        var json = Encoding.UTF8.GetString(buffer.WrittenSpan);
        if (json.Length <= (most ?? Max)) return json;
        Unreadable($"has {json.Length} characters; at most {Max} are allowed");
        return null;
    }

    /// <summary>A text with the job's constants in place of its placeholders.</summary>
    public string? Filled()
    {
        if (Text() is null || !IsFilled(out var text)) return null;
        UseText("", TextUse.Filled);
        if (!text.Contains("${", StringComparison.Ordinal) && text.Length <= Max) return text;
        Unreadable($"is {Found}{WhyNotConstant(text)}");
        return null;
    }

    /// <summary>A text without surrounding blanks.</summary>
    public string? Trimmed(int? most = null) => Text(most)?.Trim();

    /// <summary>A valid name.</summary>
    public string? Name()
    {
        if (Trimmed(JobLimits.NameLengthMax) is not { } name) return null;
        if (name.Length > 0 && !name.Any(char.IsControl)) return name;
        Expect($"a name of 1 to {JobLimits.NameLengthMax} characters, without control characters");
        return null;
    }

    /// <summary>The index of one of its words; letter case does not count.</summary>
    public int? Choice()
    {
        var words = Choices;
        if ((element.ValueKind == JsonValueKind.Number ? Scalar() : Trimmed()) is not { } word) return null;
        for (var i = 0; i < words.Count; i++)
            if (words[i].Equals(word, StringComparison.OrdinalIgnoreCase)) return i;
        if (!findings.IsFull) Expect(FoundText.Alternatives(words), NearestName.Hint(word, words));
        return null;
    }

    /// <summary>The elements of a list, up to the maximum.</summary>
    public IReadOnlyList<JsonValue> Items(string allowed)
    {
        var (countMin, countMax) = (Shape.Declared.CountMin, Shape.Declared.CountMax);
        if (element.ValueKind != JsonValueKind.Array)
        {
            Expect($"a list of {allowed}");
            return [];
        }

        var count = element.GetArrayLength();
        if (count < countMin || count > countMax)
            Unreadable($"has {count} elements; {countMin} to {countMax} are allowed");
        var (place, told, each) = (path, findings, Shape.Each);
        return [.. element.EnumerateArray().Take(countMax)
            .Select((item, at) => new JsonValue(item, $"{place}[{at}]", told, each))];
    }

    /// <summary>The fields of an object; reports unknown ones.</summary>
    /// <param name="homes">Where names belong that people write here by mistake.</param>
    public JsonFields? Fields(params ReadOnlySpan<(string Home, DeclaredFields Fields)> homes)
    {
        var fields = AnyFields(
            IsObject ? "" : $"an object with {FoundText.Listed([.. Shape.Fields.Select(one => one.Name)])}");
        fields?.RefuseUnknown(homes);
        return fields;
    }

    /// <summary>The names and values of a map, up to the maximum.</summary>
    /// <param name="counted">What a fault calls them.</param>
    public IEnumerable<(string Name, JsonValue Value)> Entries(string allowed, string counted = "names")
    {
        var (all, most) = (AnyFields($"an object of {allowed}")?.InOrder ?? [], Shape.Declared.CountMax);
        if (all.Count > most) Unreadable($"has {all.Count} {counted}; at most {most} are allowed");
        return all.Take(most);
    }

    /// <summary>The value of a field that <see cref="JobFieldAttribute.IsPlain"/>.</summary>
    public object? Plain() => Choices.Count > 0 ? Choice() : Shape.Forms switch
    {
        Forms.Flag => Flag(),
        Forms.Whole => Whole(),
        Forms.Duration => Duration(),
        Forms.Name => Name(),
        Forms.File => JobValues.FileName(this),
        _ => Text(),
    };

    /// <summary>The fields of an object that allows any name.</summary>
    public JsonFields? AnyFields(string allowed)
    {
        if (element.ValueKind == JsonValueKind.Object) return new JsonFields(element, path, findings, shape);
        Expect(allowed);
        return null;
    }

    private bool TryDuration(out Duration duration)
    {
        duration = default;
        if (element.ValueKind == JsonValueKind.String)
            return IsFilled(out var text) && Kernel.Duration.TryParse(Compact(text), out duration);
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
        return IsFilled(out var text) && TryParse(text, out number);
    }

    // Numbers and durations take variables.
    private bool IsFilled(out string text)
    {
        if (!IsText(out text)) return false;
        if (text.Contains("${", StringComparison.Ordinal)) text = findings.Values?.Fixed(text) ?? text;
        return true;
    }

    private string Shown(string text) => FoundText.Quoted(text)
        + (shape?.TakesVariables != true || !text.Contains("${", StringComparison.Ordinal) ? ""
            : findings.Values?.Fixed(text) is not { } filled
                ? WhyNotConstant(text)
            : $", which gives {FoundText.Quoted(filled)}{(HasFraction(filled) ? " (see round())" : "")}");

    private string WhyNotConstant(string text) => findings.Values?.FindUnknown(text) is { } name
        ? $", but {FoundText.Shown(name)} has no value (see variables, {findings.Words.Variables} and --env)"
        : ", which cannot be computed from the job's constant variables";

    private static bool HasFraction(string text) => TryParse(text, out var number) && number % 1 != 0;

    private string PointHint() =>
        IsText(out var text)
        && text.Replace(',', '.') is var pointed && pointed != text && TryParse(pointed, out _)
            ? $"; write the decimal point: {pointed.Trim()}"
            : "";

    private static bool TryParse(string text, out decimal number) => decimal.TryParse(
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
