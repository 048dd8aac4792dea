using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Finds the values of a recording that came from earlier responses, and makes extracts of them.
/// </summary>
/// <remarks>A short value can be in a response by chance. So it must be a hidden field of the same name, an
/// id by its name, or a part of the URL that a write has answered with. A long one only must not have been
/// sent before a response had it.</remarks>
internal sealed partial class HarValues(ConvertedJob job)
{
    // A form can come from an older page, as after the back button.
    private const int PagesMax = 3;
    private const int ResponsesMax = 100;

    private readonly ResponseQueries _queries = new();

    // The newest first.
    private readonly List<RecordedResponse> _responses = [];
    private readonly HashSet<string> _names = ["vu", "run", "item", "TARGET"];

    // The formula for each token that was sent; null if the user or the browser made it up.
    private readonly Dictionary<string, string?> _tokens = [];

    // The same for parts of URLs, by what stands before them.
    private readonly Dictionary<(string Before, string Value), string> _parts = [];

    public static bool NamesId(string name) => IdName().IsMatch(name);

    /// <summary>Puts placeholders into a step, which then is the newest one.</summary>
    public void Take(HarEntry entry, JsonObject step)
    {
        var request = step["webSocket"] as JsonObject ?? step;
        var fields = SentValues.ListFields(request);
        var (page, form) = _responses.Where(one => one.Entry.IsPage).Take(fields is [] ? 0 : PagesMax)
            .Select(one => (one, one.FindForm(fields))).FirstOrDefault(one => one.Item2 is not null);
        SentValues.Replace(request, sent =>
            (sent.IsField ? Extract(page, page?.FindHidden(form!, (sent.Name, sent.Value)), sent.Name) : null)
            ?? FindToken(sent, entry) ?? FindPart(sent));

        if (entry.IsWebSocket) return;
        _responses.Insert(0, new RecordedResponse(entry, step, _queries));
        if (_responses.Count > ResponsesMax) _responses.RemoveAt(ResponsesMax);
    }

    private static bool IsUrl(string value) =>
        value.StartsWith('/') || value.Contains("://", StringComparison.Ordinal);

    private static bool IsToken(string value) => !value.Any(char.IsWhiteSpace)
        && (value.Length >= 20 || (value.Length >= 8 && value.Any(char.IsAsciiDigit)));

    private string? FindToken(SentValue sent, HarEntry entry)
    {
        if (!IsToken(sent.Value)) return null;

        // Pages have many URLs, so only the answer to a write is a source of one.
        if (IsUrl(sent.Value))
            return FindNewest(one => one.Writes ? one.FindLeaf(sent.Value) : null, sent.Name);
        if (_tokens.TryGetValue(sent.Value, out var known)) return known;

        var encoded = Uri.EscapeDataString(sent.Value);
        var found = FindNewest(one => one.FindToken(sent.Value), sent.Name)
            ?? (encoded != sent.Value && FindNewest(one => one.FindToken(encoded), sent.Name) is { } raw
                ? $"urlDecode({raw})"
                : null);
        if (found is null && TokenName().IsMatch(sent.Name))
            job.Note($"{new RecordedRequest(entry.Method, entry.Url!)}: sends the recorded value of "
                + $"{RawText.Shown(sent.Name)}, because no earlier response has it; if it expires, get it "
                + "with a step and extract it");
        return _tokens[sent.Value] = found;
    }

    private string? FindPart(SentValue sent)
    {
        if (sent.Value == "" || (sent.Before is null && !NamesId(sent.Name))) return null;
        if (sent.Before is not { } before) return FindNewest(one => one.FindId(sent.Value), sent.Name);
        if (_parts.TryGetValue((before, sent.Value), out var known)) return known;

        // A word in a path is mostly the name of a route.
        var isNumbered = sent.Value.Any(char.IsAsciiDigit) && !Version().IsMatch(sent.Value);
        var isId = before.EndsWith('/') ? isNumbered : NamesId(sent.Name);
        var found = FindNewest(
            one => (isId || (one.Writes && before.EndsWith('/')) ? one.FindId(sent.Value) : null)
                ?? (isId && isNumbered && one.Writes ? one.FindInUrl(before, sent.Value) : null),
            sent.Name);
        return found is null ? null : _parts[(before, sent.Value)] = found;
    }

    private string? FindNewest(Func<RecordedResponse, JsonObject?> find, string name) =>
        _responses.Select(response => Extract(response, find(response), name))
            .FirstOrDefault(one => one is not null);

    /// <returns>The name of the value; null without a source, or if the step has no room for it.</returns>
    private string? Extract(RecordedResponse? response, JsonObject? source, string wanted)
    {
        if (response is null || source is null) return null;
        JsonNode written = source is { Count: 1 } && source["json"] is { } path ? path.DeepClone() : source;
        var extracts = response.Step["extract"]?.AsObject() ?? [];
        if (extracts.FirstOrDefault(one => JsonNode.DeepEquals(one.Value, written)).Key is { } known)
            return known;
        if (extracts.Count == JobLimits.StepPartsMax) return null;

        var stem = NotInName().Replace(wanted, "_").Trim('_') is [>= 'A', ..] and var word ? word : "value";
        var name = stem = stem[..Math.Min(stem.Length, 40)];
        for (var i = 2; !_names.Add(name); i++) name = $"{stem}{i}";
        extracts[name] = written;
        if (extracts.Parent is null) response.Step["extract"] = extracts;
        return name;
    }

    [GeneratedRegex(@"(\A|[_-])(?i:id|uuid|key|number|slug)s?\z|[a-z](Id|ID|Key|Number)s?\z")]
    private static partial Regex IdName();

    [GeneratedRegex("token|csrf|xsrf|nonce|sectok|authorization", RegexOptions.IgnoreCase)]
    private static partial Regex TokenName();

    [GeneratedRegex(@"\Av\d+\z")]
    private static partial Regex Version();

    [GeneratedRegex("[^A-Za-z0-9]+")]
    private static partial Regex NotInName();
}
