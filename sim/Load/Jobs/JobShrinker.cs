using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Makes a job file simpler, by one change at a time.</summary>
internal static class JobShrinker
{
    /// <summary>Without these fields, the checkers could not read the log, or a rule would mean something
    /// that no seed writes.</summary>
    private static readonly HashSet<string> Needed =
    [
        "name", "kind", "url", "http", "steps", "webSocket", "send", "await", "stream", "format", "secret",
        LoadJob.StepHeader, JobHeaders.User, JobHeaders.Run,
    ];

    private static readonly HashSet<string> Halved =
        ["vus", "rate", "iterations", "count", "workers", "repeat"];

    /// <summary>The jobs that the reader accepts, those with the largest cuts first.</summary>
    public static IEnumerable<LoadJob> Smaller(LoadJob job)
    {
        var root = JsonNode.Parse(job.Text)!;
        var count = Parts(root).Count;
        var removals = Enumerable.Range(0, count).Select(index => Changed(root, index, Remove));
        var halves = Enumerable.Range(0, count).Select(index => Changed(root, index, Halve));
        return
            from text in removals.Concat(halves).OfType<string>()
            where JobReading.IsValid(job with { Text = text })
            let files = job.Files.Where(file => text.Contains(file.Key, StringComparison.Ordinal))
            select new LoadJob(text, files.ToDictionary());
    }

    /// <summary>Null if the change does not apply to that part.</summary>
    private static string? Changed(JsonNode root, int index, Func<JsonNode, bool> change)
    {
        var copy = root.DeepClone();
        if (!change(Parts(copy)[index]) || LacksPlaceholders(copy)) return null;
        Witnesses.Renew(copy.AsObject());
        return JobWriter.Text(copy);
    }

    /// <summary>Without steps, variables and data, <c>${vu}</c> would be sent as a text.</summary>
    private static bool LacksPlaceholders(JsonNode job) =>
        job["variables"] is not JsonObject { Count: > 0 } && job["data"] is not JsonObject { Count: > 0 }
        && (job["workflows"]?.AsArray() ?? []).Any(workflow =>
            workflow!["steps"] is null && workflow["http"]?["headers"]?[JobHeaders.User] is not null);

    /// <summary>Outer parts first. Rules, bodies and variables stay whole.</summary>
    private static List<JsonNode> Parts(JsonNode root)
    {
        List<JsonNode> parts = [root];
        for (var at = 0; at < parts.Count; at++)
        {
            var part = parts[at];
            if (NameOf(part) is "body" or "form" or "await" or "until" or "think" or "expect"
                || NameOf(part.Parent) is "check" or "extract" or "variables" or "data" or "multipart"
                || NameOf(part.Parent) == "send" || (NameOf(part) == "send" && part is JsonObject))
                continue;
            if (part is JsonArray items) parts.AddRange(items.OfType<JsonNode>());
            if (part is JsonObject fields)
                parts.AddRange(fields.Select(field => field.Value).OfType<JsonNode>());
        }

        return parts[1..];
    }

    private static string NameOf(JsonNode? part) => part?.Parent is JsonObject ? part.GetPropertyName() : "";

    private static bool Remove(JsonNode part)
    {
        if (part.Parent is JsonArray items) return items.Remove(part);
        var name = NameOf(part);
        // Without a think time or a number of runs, users would send as fast as the target answers.
        var limitsLoad = name == "iterations" || (name == "think" && !HasOtherLimit(part));
        var typesBody = name == "Content-Type" && part.Parent!.Parent!["body"] is not null;
        return !Needed.Contains(name) && name != "headers" && !limitsLoad && !typesBody
            && !name.StartsWith(JobHeaders.Value, StringComparison.Ordinal)
            && part.Parent!.AsObject().Remove(name);
    }

    private static bool HasOtherLimit(JsonNode? part) => part is not null
        && (part is JsonObject fields && (fields["rate"] ?? fields["iterations"]) is not null
            || HasOtherLimit(part.Parent));

    private static bool Halve(JsonNode part)
    {
        if (Halved.Contains(NameOf(part)) && NameOf(part.Parent?.Parent) != "check"
            && part is JsonValue number && number.TryGetValue(out decimal value) && value >= 2)
            part.ReplaceWith((int)(value / 2));
        else if (NameOf(part) == "duration" && part.Parent!["kind"] is not null && part.ToString() != "600ms")
            part.ReplaceWith("600ms");
        else return false;
        return true;
    }
}
