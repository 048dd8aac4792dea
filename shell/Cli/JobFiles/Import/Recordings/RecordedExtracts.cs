using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Writes extracts into the steps of a recording, each once and with a name of its own.</summary>
internal sealed partial class RecordedExtracts
{
    private readonly Dictionary<string, int> _names =
        new() { ["vu"] = 1, ["run"] = 1, ["item"] = 1, ["TARGET"] = 1 };

    /// <returns>The name of the value; null without a source, or if its step has no room for it.</returns>
    public string? Use(Sighting? found, SentValue sent, RecordedStep user)
    {
        if (found is not { Source: { } source, Step: var step }) return null;

        var written = source is { Count: 1 } && source["json"] is { } path ? path : source;
        var extracts = step.Json["extract"]?.AsObject() ?? [];
        var name = extracts.FirstOrDefault(extract => JsonNode.DeepEquals(extract.Value, written)).Key;
        if (name is null)
        {
            // A missing value fails its step, and a Referer is not worth that.
            if (sent.IsInReferer || extracts.Count == JobLimits.StepPartsMax) return null;
            extracts[name = TakeName(sent.Name)] = written.DeepClone();
            if (extracts.Parent is null) step.Json["extract"] = extracts;
            if (found is { IsInList: false, Matches: { } count }) CheckCount(step.Json, name, source, count);
        }

        user.Sources.Add(step);
        return name;
    }

    public string TakeName(string wanted)
    {
        var stem = NotInName().Replace(wanted, "_").Trim('_') is [>= 'A', ..] and var word ? word : "value";
        var name = stem = stem[..Math.Min(stem.Length, 40)];
        while (!_names.TryAdd(name, 1)) name = $"{stem}{++_names[stem]}";
        return name;
    }

    private static void CheckCount(JsonObject step, string name, JsonObject source, int count)
    {
        var check = source.DeepClone().AsObject();
        check["count"] = count;
        (step["check"] ??= new JsonObject())[$"has no other {name}"] = check;
    }

    [GeneratedRegex("[^A-Za-z0-9]+")]
    private static partial Regex NotInName();
}
