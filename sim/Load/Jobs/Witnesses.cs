using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Gives each request the headers that tell a target's log which drawn values it uses.</summary>
internal static class Witnesses
{
    /// <summary>Also takes away those for values that a request uses no more.</summary>
    public static void Renew(JsonObject job)
    {
        var variables = (job["variables"]?.AsObject() ?? [])
            .Where(variable => variable.Value is JsonObject source && source["secret"] is null)
            .Select(variable => variable.Key);
        var workflows = Objects(job["workflows"]).ToList();
        var lists = workflows.SelectMany(workflow => new[] { workflow["setup"], workflow["steps"] })
            .Concat([job["before"], job["after"]]);
        List<(JsonObject Request, JsonObject User)> uses =
        [
            .. workflows.Select(workflow => workflow["http"]).OfType<JsonObject>()
                .Select(http => (http, http)),
            .. lists.SelectMany(Uses),
        ];
        var extracts = uses.SelectMany(use => use.User["extract"]?.AsObject() ?? [])
            .Where(extract => extract.Value is JsonObject rule && (string?)rule["match"] == "random")
            .Select(extract => extract.Key);
        List<(string Name, string Beginning, string Placeholder)> drawn =
        [
            .. variables.Concat(extracts).Select(name => (name, $"${{{name}}}", $"${{{name}}}")),
            .. (job["data"]?.AsObject() ?? [])
                .Select(file => (file.Key, $"${{{file.Key}.", $"${{{file.Key}.id}}")),
        ];
        foreach (var headers in uses.Select(use => use.Request["headers"]).OfType<JsonObject>())
            foreach (var (name, _) in headers.ToList())
                if (name.StartsWith(JobHeaders.Value, StringComparison.Ordinal)) headers.Remove(name);
        foreach (var (request, user) in uses)
        {
            // A function has its argument in brackets.
            var text = user.ToJsonString().Replace("(", "${", StringComparison.Ordinal).Replace(')', '}')
                .Replace(", ", "${", StringComparison.Ordinal);
            foreach (var (name, beginning, placeholder) in drawn)
                if (text.Contains(beginning, StringComparison.Ordinal))
                    RequestWriter.HeadersOf(request)[JobHeaders.Value + name] = placeholder;
        }
    }

    private static IEnumerable<JsonObject> Objects(JsonNode? list) =>
        (list?.AsArray() ?? []).Cast<JsonObject>();

    private static IEnumerable<(JsonObject Request, JsonObject User)> Uses(JsonNode? steps)
    {
        JsonObject? handshake = null;
        foreach (var step in Objects(steps))
        {
            // A message has no headers, so the handshake speaks for it.
            if (step["webSocket"]?["url"] is not null) handshake = step["webSocket"]!.AsObject();
            if ((step["choose"] ?? step["steps"]) is null)
                yield return (step["webSocket"] is null ? step : handshake ?? [], step);
            foreach (var use in Objects(step["choose"]).Append(step).SelectMany(list => Uses(list["steps"])))
                yield return use;
        }
    }
}
