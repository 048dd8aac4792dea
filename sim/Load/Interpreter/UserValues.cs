using System.Text.Json;
using System.Text.RegularExpressions;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>What the placeholders of one user stand for. It learns drawn values from the log.</summary>
/// <param name="given">What <c>before</c> has extracted.</param>
internal sealed partial class UserValues(
    JobScript job, IReadOnlyDictionary<string, string> given, IReadOnlySet<string> givenStrings)
{
    /// <summary>Also <c>vu</c> and <c>run</c>. A data file has the id of its row.</summary>
    public Dictionary<string, string> Drawn { get; } = [];

    /// <summary>An extract with <c>match: random</c> has several values, until a request shows one.</summary>
    public Dictionary<string, List<string>> Extracted { get; } = [];

    /// <summary>The extracted values that were strings of JSON.</summary>
    public HashSet<string> Strings { get; } = [];

    /// <summary>Of the request that is being compared.</summary>
    public byte[] Body { get; set; } = [];

    [GeneratedRegex(@"\$\$\{|\$\{([^{}]+)\}")]
    public static partial Regex Placeholder();

    /// <summary>Null if the log has not shown it.</summary>
    public string? Find(string name)
    {
        if (Extracted.TryGetValue(name, out var values)) return values is [var only] ? only : null;
        if (name.AsSpan().ContainsAny("( "))
            return Computing.Name().Matches(name).All(one => Find(one.Value) is not null)
                ? new Computing(this).Text(name)
                : null;
        if (job.Constants.TryGetValue(name, out var value)) return Fill(value);
        if (given.TryGetValue(name, out value)) return value;
        if (PartsAt(name) is { } parts)
            return parts is not [var part] ? ""
                : part.ValueKind is JsonValueKind.String or JsonValueKind.Null ? part.GetString() ?? ""
                : part.GetRawText();
        if (name.Split('.') is [var file, var column])
            return Drawn.TryGetValue(file, out var id)
                ? job.Sources[file].Rows.Find(row => row["id"] == id)?[column]
                : null;
        // What no step has extracted is empty.
        return Drawn.GetValueOrDefault(name) ?? (job.Sources.ContainsKey(name) || name == "run" ? null : "");
    }

    public bool IsString(string name) =>
        Strings.Contains(name) || PartsAt(name) is [{ ValueKind: JsonValueKind.String }]
        || givenStrings.Contains(name)
        || (name.Split('.') is [var file, "note"] && job.Files.ContainsKey($"{file}.jsonl"));

    /// <summary>Whether the template names a part that its list or object does not have.</summary>
    public bool LacksPart(string template) => NamesIn(template).Any(name => PartsAt(name) is []);

    public bool Knows(string template) => NamesIn(template).All(name => Find(name) is not null);

    /// <param name="write">Gives the text for a value; null to take it as it is.</param>
    public string Fill(string template, Func<string, string>? write = null) =>
        Placeholder().Replace(template, found =>
        {
            if (!found.Groups[1].Success) return "${";
            var value = Find(found.Groups[1].Value)
                ?? throw new DisagreementException($"no header shows a possible value of {found.Value}");
            return write is null ? value : write(value);
        });

    /// <summary>Whether the template names a value of a step that the run or the round does not have.
    /// </summary>
    public bool LacksExtracted(string template) => NamesIn(template).Any(name =>
        name.StartsWith(FlowWriter.Made, default) && !Extracted.ContainsKey(name));

    public bool HasEmpty(string template) => NamesIn(template).Any(name => Find(name) == "");

    /// <summary>Whether a value in the template needs an escape anywhere.</summary>
    public bool HasAwkward(string template) => NamesIn(template)
        .Any(name => Find(name) is { } value && !value.All(char.IsAsciiLetterOrDigit));

    /// <summary>Learns which matches the extracts have taken by chance.</summary>
    public void Settle(SiteRequest request)
    {
        foreach (var (name, values) in Extracted)
            if (values.Count > 1 && Texts.Header(request, JobHeaders.Value + name) is { } shown
                && values.Contains(shown))
                values.RemoveAll(value => value != shown);
    }

    /// <summary>Null unless the name is that of a part of an extracted value.</summary>
    private List<JsonElement>? PartsAt(string name) =>
        name.AsSpan().IndexOfAny(".[") is > 0 and var at && Extracted.ContainsKey(name[..at])
            ? [.. JsonPath.Select(name[at..], Texts.Json(Find(name[..at])!)!.Value)]
            : null;

    private static IEnumerable<string> NamesIn(string template) => Placeholder().Matches(template)
        .Where(found => found.Groups[1].Success).Select(found => found.Groups[1].Value);
}
