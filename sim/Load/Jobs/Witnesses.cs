using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Adds the headers that tell a target's log which values a request has drawn.</summary>
internal sealed class Witnesses
{
    private readonly List<(string Name, string Placeholder)> _drawn;

    /// <param name="extracted">The names that steps extract by chance.</param>
    public Witnesses(JsonObject job, IEnumerable<string> extracted)
    {
        var variables = (job["variables"]?.AsObject() ?? [])
            .Where(variable => variable.Value is JsonObject source && source["secret"] is null)
            .Select(variable => variable.Key);
        _drawn =
        [
            .. variables.Concat(extracted).Select(name => (name, $"${{{name}}}")),
            .. (job["data"]?.AsObject() ?? []).Select(file => (file.Key, $"${{{file.Key}.id}}")),
        ];
    }

    public void AddTo(JsonObject request) => Add(request, request);

    public void AddTo(JsonArray steps)
    {
        JsonObject? opening = null;
        foreach (var step in steps.Select(step => step!.AsObject()))
        {
            // A message has no headers, so the handshake speaks for it.
            if (step["webSocket"]?["url"] is not null) opening = step["webSocket"]!.AsObject();
            if (step["choose"] is not JsonArray lists) Add(step["webSocket"] is null ? step : opening!, step);
            else foreach (var list in lists) AddTo(list!["steps"]!.AsArray());
        }
    }

    private void Add(JsonObject request, JsonObject user)
    {
        var text = user.ToJsonString();
        foreach (var (name, placeholder) in _drawn)
            if (text.Contains($"${{{name}}}", StringComparison.Ordinal)
                || text.Contains($"${{{name}.", StringComparison.Ordinal))
                RequestWriter.HeadersOf(request)[JobHeaders.Value + name] = placeholder;
    }
}
