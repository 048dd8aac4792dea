using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Makes one step with <c>forEach</c> of steps that differ only in their paths.</summary>
internal static partial class UrlList
{
    private const int RoundsByDefault = 100;

    /// <summary>False if the steps differ in more, or if the list is full.</summary>
    /// <param name="list">A step, or a list that this method has made of it.</param>
    public static bool TryAdd(JsonObject list, JsonObject step)
    {
        if (Split(step) is not var (server, path) || !AreAlike(list, step)) return false;
        if (list["forEach"] is not JsonArray paths)
        {
            if (Split(list) is not var (own, first) || own != server) return false;
            list.Insert(0, "forEach", paths = [(JsonNode)first]);
            list.Insert(
                0, "name", $"{list["method"] ?? "GET"} {RawText.Shown(first.Split('?')[0])} and more");
            list["url"] = $"{server}${{item}}";
        }

        if ((string?)list["url"] != $"{server}${{item}}" || paths.Count == JobLimits.ParallelMax
            || paths.ToJsonString().Length + (6 * path.Length) > JobLimits.VariableLengthMax) return false;
        paths.Add((JsonNode)path);
        if (paths.Count > RoundsByDefault) list["maxRounds"] = paths.Count;
        return true;
    }

    // Null for a step with values in its URL.
    private static (string Server, string Path)? Split(JsonObject step) =>
        Parts().Match((string?)step["url"] ?? "") is { Success: true, Groups: [_, var server, var path] }
            ? (server.Value, path.Value)
            : null;

    // A think time would follow each item, and only the last item's extracts would stay.
    private static bool AreAlike(JsonObject list, JsonObject step) =>
        list.Concat(step).Select(field => field.Key)
            .Except(["name", "url", "forEach", "maxRounds", "parallel"], StringComparer.Ordinal)
            .All(name => name is not ("think" or "extract" or "assets")
                && JsonNode.DeepEquals(list[name], step[name]));

    [GeneratedRegex(@"\A(\$\{TARGET\}|https?://[^/]+)(/[^{]*)\z")]
    private static partial Regex Parts();
}
