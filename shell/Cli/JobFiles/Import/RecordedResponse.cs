using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>The response that a step has got in a recording. It finds the extract that gives a value, and
/// tries each one on what was recorded.</summary>
internal sealed partial class RecordedResponse(HarEntry entry, JsonObject step, ResponseQueries queries)
{
    // Of the text before a value, from the shortest that finds it.
    private static readonly int[] ContextLengths = [12, 24, 48];

    private IParsedBody? _page;

    public HarEntry Entry => entry;

    public JsonObject Step => step;

    /// <summary>Whether its request may have made something that has an id.</summary>
    public bool Writes => entry.Method is not ("GET" or "HEAD" or "OPTIONS");

    private List<(string Path, string Key, string Value)> Leaves => field ??= ReadLeaves();

    /// <summary>The selector, with a blank at its end, of the form that has most of these hidden fields.
    /// Empty if the whole page serves as well, and null if it has none of them.</summary>
    public string? FindForm(IReadOnlyList<(string Name, string Value)> fields)
    {
        if (!entry.IsPage) return null;

        // An action can have an id in it, so it comes last.
        string[] forms =
        [
            "", .. Find("form", "id").Where(IsPlain).Select(id => $"form[id='{id}'] "),
            .. Find("form", "action").Where(IsPlain).Select(action => $"form[action='{action}'] "),
        ];
        var best = forms.Distinct()
            .Select(form => (form, Count: fields.Count(one => FindHidden(form, one) is not null)))
            .MaxBy(one => one.Count);
        return best.Count == 0 ? null : best.form;
    }

    public JsonObject? FindHidden(string form, (string Name, string Value) field) =>
        IsPlain(field.Name)
            ? Try($"{form}input[type=hidden][name='{field.Name}']", "value", field.Value)
            : null;

    /// <summary>For a value that no two things share by chance.</summary>
    public JsonObject? FindToken(string value) =>
        FindLeaf(value) ?? FindElement(value) ?? FindHeader(value) ?? FindInText(entry.Body, value);

    /// <param name="suits">Asks the name of the member; null for any.</param>
    public JsonObject? FindLeaf(string value, Func<string, bool>? suits = null) =>
        Leaves.Find(leaf => leaf.Value == value && suits?.Invoke(leaf.Key) != false).Path is { } path
            ? new() { ["json"] = path }
            : null;

    /// <summary>For the value of a member whose name says that it is an id.</summary>
    public JsonObject? FindId(string value) => FindLeaf(value, HarValues.NamesId);

    /// <summary>For a part of a URL in its Location or its JSON.</summary>
    /// <param name="before">What stands before the value in the URL.</param>
    public JsonObject? FindInUrl(string before, string value)
    {
        var pattern = $"{Regex.Escape(before)}([^/?&#\"]+)";
        return Gives(pattern, entry.Location, value) ? new() { ["header"] = "Location", ["regex"] = pattern }
            : Leaves is not [] && Gives(pattern, entry.Body, value) ? new() { ["regex"] = pattern }
            : null;
    }

    private static bool IsPlain(string text) => PlainText().IsMatch(text);

    private static bool Gives(string pattern, string? text, string value) =>
        text?.Contains(value, StringComparison.Ordinal) == true
        && !pattern.Contains("${", StringComparison.Ordinal)
        && Regex.Match(text, pattern, RegexOptions.NonBacktracking) is { Success: true } match
        && match.Groups[1].Value == value;

    // What stands before the value must be the same next time, so it ends at the last digit before it.
    private static JsonObject? FindInText(string text, string value)
    {
        if (text.IndexOf(value, StringComparison.Ordinal) is not (> 0 and var at)) return null;
        var rest = text.AsSpan(at + value.Length);
        var part = rest is [('"' or '\'' or '<' or '&') and var end, ..] ? $"([^{end}]+)" : @"([\w.+=%~-]+)";
        var pattern = ContextLengths
            .Select(length => SteadyEnd().Match(text[Math.Max(0, at - length)..at]).Value)
            .Where(before => before != "").Select(before => Regex.Escape(before) + part)
            .FirstOrDefault(one => Gives(one, text, value));
        return pattern is null ? null : new() { ["regex"] = pattern };
    }

    private static void AddLeaves(
        JsonElement json, string path, string key, List<(string, string, string)> leaves)
    {
        if (json.ValueKind is JsonValueKind.String or JsonValueKind.Number)
        {
            if (new HarValue(json).Text is { } text) leaves.Add((path, key, text));
        }
        else if (json.ValueKind == JsonValueKind.Array)
        {
            foreach (var (index, item) in json.EnumerateArray().Index())
                AddLeaves(item, $"{path}[{index}]", key, leaves);
        }
        else if (json.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in json.EnumerateObject().Where(member => IsPlain(member.Name)))
                AddLeaves(
                    member.Value,
                    Word().IsMatch(member.Name) ? $"{path}.{member.Name}" : $"{path}['{member.Name}']",
                    member.Name, leaves);
        }
    }

    private JsonObject? FindElement(string value)
    {
        if (!entry.IsPage || !entry.Body.Contains(value, StringComparison.Ordinal)) return null;
        return ((IEnumerable<(string Element, string Attribute)>)[("meta", "content"), ("input", "value")])
            .SelectMany(kind => Find(kind.Element, "name").Where(IsPlain).Distinct()
                .Select(name => Try($"{kind.Element}[name='{name}']", kind.Attribute, value)))
            .FirstOrDefault(found => found is not null);
    }

    private JsonObject? FindHeader(string value)
    {
        foreach (var (name, text) in entry.Response["headers"].Pairs.Where(header => IsPlain(header.Name)))
        {
            if (RecordedRequest.Is(name, "Set-Cookie"))
            {
                foreach (var cookie in text.Split('\n').Select(line => line.Split(';')[0].Split('=', 2)))
                    if (cookie is [var own, var set] && set == value && IsPlain(own.Trim()))
                        return new() { ["cookie"] = own.Trim() };
            }
            else if (text == value)
            {
                return new() { ["header"] = name };
            }
            else if (RecordedRequest.Is(name, "Location") && FindInText(text, value) is { } part)
            {
                part.Insert(0, "header", name);
                return part;
            }
        }

        return null;
    }

    private JsonObject? Try(string selector, string attribute, string value) =>
        Find(selector, attribute, countMax: 1) is [var first] && first == value
            ? new() { ["css"] = selector, ["attribute"] = attribute }
            : null;

    private List<string> Find(string selector, string attribute, int countMax = 200)
    {
        var found = new List<FoundValue>();
        queries.Begin();
        _page ??= queries.Parse(QueryLanguage.Css, Encoding.UTF8.GetBytes(entry.Body), "text/html", out _);
        _ = _page?.Find(selector, attribute, found, countMax);
        return found.ConvertAll(one => one.Text);
    }

    private List<(string, string, string)> ReadLeaves()
    {
        var leaves = new List<(string, string, string)>();
        if (entry.Body.AsSpan().TrimStart() is not ['{' or '[', ..]) return leaves;
        try
        {
            using var json = JsonDocument.Parse(entry.Body);
            AddLeaves(json.RootElement, "$", "", leaves);
            return leaves;
        }
        // It is not JSON, or a name has half a character.
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return [];
        }
    }

    // It can stand in quotes in a selector, a path or a name.
    [GeneratedRegex(@"\A[\w\[\]./:?=&@-]{1,100}\z")]
    private static partial Regex PlainText();

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex Word();

    [GeneratedRegex(@"[ -/:-~]*\z")]
    private static partial Regex SteadyEnd();
}
