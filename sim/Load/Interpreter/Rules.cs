using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>An event of a stream, a message of a WebSocket, or a whole body.</summary>
/// <param name="Type">Of an event; else null.</param>
internal sealed record Passage(string Text, string? Type = null);

/// <summary>What the checks and extracts of a step look at.</summary>
/// <param name="Head">Null for a message.</param>
internal sealed record Received(SiteResponse? Head, IReadOnlyList<Passage> Passages)
{
    public bool IsStream { get; init; }

    /// <summary>The cookies that the step's responses have set, and not deleted again.</summary>
    public Dictionary<string, string> Cookies { get; init; } = [];

    /// <summary>Finds a cookie of an earlier step.</summary>
    public Func<string, string?> Kept { get; init; } = _ => null;
}

/// <summary>Checks, extracts, and what <c>await</c> and <c>until</c> wait for.</summary>
internal sealed class Rules(UserValues values)
{
    private static readonly string[] Bounds = ["above", "atLeast", "below", "atMost"];

    public bool IsAwaited(JsonNode rule, Passage passage) => rule switch
    {
        JsonObject fields => (rule["event"] is not { } type || (string?)type == passage.Type)
            && Passes(fields, new Received(null, [passage])),
        _ => rule.GetValueKind() == JsonValueKind.True
            || passage.Text.Contains(values.Fill((string)rule!), StringComparison.Ordinal),
    };

    /// <summary>For all checks but those of a latency.</summary>
    public bool Passes(JsonObject check, Received received)
    {
        if (values.LacksPart(check.ToJsonString())) return false;
        if (!((bool?)check["not"] ?? false)) return Holds(check, received);
        // "Is not null" asks for a value.
        return !Holds(check, received) && (!WantsNull(check) || Matches(check, received).Any());
    }

    public static bool Names(JsonNode? statuses, int status) => statuses is JsonArray list
        ? list.Any(one => (int)one! == status)
        : (int?)statuses == status;

    /// <summary>The values that it can take; none if the step fails.</summary>
    public List<string> Extract(JsonNode extract, Received received)
    {
        var rule = RuleOf(extract);
        var all = Matches(rule, received).ToList();
        if (all.Count == 0 && rule["cookie"] is { } name && received.Kept((string)name!) is { } kept)
            return [kept];
        var found = all.Where(match => !match.IsNull).Select(match => match.Text).ToList();
        var match = (string?)rule["match"];
        if (match == "all" && all.Count > 0 && (found.Count > 0 || !JsonPath.IsSimple($"{rule["json"]}")))
            return [$"[{string.Join(',', all.Select(one => one.AsJson))}]"];
        if (found.Count == 0) return rule.ContainsKey("default") ? [rule["default"]?.ToString() ?? ""] : [];
        return match switch { "random" => [.. found.Distinct()], "last" => [found[^1]], _ => [found[0]] };
    }

    public bool ExtractsString(JsonNode extract, Received received) =>
        RuleOf(extract) is var rule && (string?)rule["match"] != "all"
        && Matches(rule, received).Any(match => match.Json?.ValueKind == JsonValueKind.String);

    private static JsonObject RuleOf(JsonNode extract) =>
        extract as JsonObject ?? new JsonObject { ["json"] = (string)extract! };

    private static bool IsNumber(JsonObject check) =>
        (check["json"] is null && check["is"]!.GetValueKind() == JsonValueKind.Number)
        || $"{check["is"]}".Contains(" * ", StringComparison.Ordinal);

    private static bool WantsNull(JsonObject check) => check.ContainsKey("is") && check["is"] is null;

    private bool Holds(JsonObject check, Received received)
    {
        if (check["status"] is { } statuses) return Names(statuses, received.Head!.Status);
        if (check["text"] is { } text)
            return received.Passages.Any(passage =>
                passage.Text.Contains(values.Fill((string)text!), StringComparison.Ordinal));
        var matches = Matches(check, received).ToList();
        if (check["count"] is { } count)
        {
            if (!received.IsStream && matches is [{ Json: { ValueKind: JsonValueKind.Array } list }]
                && JsonPath.IsSimple((string)check["json"]!))
                matches = [.. list.EnumerateArray().Select(Found.Of)];
            var fitting = matches.Count(match => Fits(check, match));
            return count is JsonObject bounds ? IsWithin(bounds, fitting) : (int)count == fitting;
        }

        if ((string?)check["match"] != "all" && !WantsNull(check)) matches.RemoveAll(match => match.IsNull);
        var isFirstOnly = check["regex"] is not null && check["header"] is null && !received.IsStream;
        return matches.Count > 0 && ((string?)check["match"] ?? (isFirstOnly ? "first" : "any")) switch
        {
            "first" => Fits(check, matches[0]),
            "last" => Fits(check, matches[^1]),
            "all" => matches.TrueForAll(match => Fits(check, match)),
            _ => matches.Exists(match => Fits(check, match)),
        };
    }

    private bool Fits(JsonObject check, Found match)
    {
        if (WantsNull(check)) return match.IsNull;
        if (match.IsNull) return false;
        if (check["is"]?.ToString() is { } wanted && !match.Is(values.Fill(wanted))
            && !(IsNumber(check) && Texts.Number(match.Text) == Texts.Number(values.Fill(wanted))))
            return false;
        if (check["contains"]?.ToString() is { } part
            && !match.Text.Contains(values.Fill(part), StringComparison.Ordinal))
            return false;
        return IsWithin(check, Texts.Number(match.Text));
    }

    private bool IsWithin(JsonObject bounds, decimal? number) => Bounds.All(name =>
        bounds[name] is not { } bound || (name, Texts.Number(values.Fill(bound.ToString()))) switch
        {
            ("above", var limit) => number > limit,
            ("atLeast", var limit) => number >= limit,
            ("below", var limit) => number < limit,
            (_, var limit) => number <= limit,
        });

    private IEnumerable<Found> Matches(JsonObject rule, Received received)
    {
        if (rule["status"] is not null) return [new Found($"{received.Head!.Status}")];
        if (rule["header"] is { } header)
            return Texts.Headers(received.Head!, (string)header!)
                .SelectMany(value => Matches(rule, value, false));
        if (rule["cookie"] is { } name)
            return received.Cookies.TryGetValue((string)name!, out var value) ? [new Found(value)] : [];
        var type = (string?)rule["event"];
        var isXml = received.Head is { } head
            && Texts.Headers(head, "Content-Type").Any(one => one.Contains("xml", StringComparison.Ordinal));
        return received.Passages
            .Where(
                passage => type is null || type == passage.Type || (type == "*" && passage.Type is not null))
            .SelectMany(passage => Matches(rule, passage.Text, isXml));
    }

    private IEnumerable<Found> Matches(JsonObject rule, string text, bool isXml)
    {
        if (rule["json"] is { } path)
            return Texts.Json(text) is { } root
                ? JsonPath.Select(values.Fill((string)path!), root).Select(Found.Of)
                : [];
        if (rule["css"] is { } selector)
            return Selector.Select(values.Fill((string)selector!), (string?)rule["attribute"], text, isXml)
                .Select(value => new Found(value));
        if (rule["xpath"] is { } xpath)
            return Selector.OfXPath(values.Fill((string)xpath!), text).Select(value => new Found(value));
        if (rule["regex"] is { } pattern)
            return Regex.Matches(text, (string)pattern!)
                .Select(match => new Found(match.Groups[Math.Min(1, match.Groups.Count - 1)].Value));
        return [new Found(text)];
    }

    private sealed record Found(string Text, JsonElement? Json = null)
    {
        private static readonly JsonSerializerOptions Plain =
            new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

        public bool IsNull => Json?.ValueKind == JsonValueKind.Null;

        public string AsJson => Json?.GetRawText() ?? JsonValue.Create(Text).ToJsonString(Plain);

        public static Found Of(JsonElement json) =>
            new(json.ValueKind == JsonValueKind.String ? json.GetString()! : json.GetRawText(), json);

        public bool Is(string wanted) =>
            Json is { ValueKind: JsonValueKind.Number or JsonValueKind.Array or JsonValueKind.Object } json
                ? Texts.Json(wanted) is { } other && JsonElement.DeepEquals(json, other)
                : Text == wanted;
    }
}
