using System.Text.Json.Nodes;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Keeps the calls parallel that a browser has made at the same time.</summary>
internal static class HarGroups
{
    // A call that starts later than this runs beside a long poll, and was not sent with it.
    private static readonly TimeSpan Together = TimeSpan.FromSeconds(1);

    /// <summary>Adds the steps to the job, each with the files that were loaded after it.</summary>
    public static void AddTo(ConvertedJob job, IReadOnlyList<RecordedStep> steps)
    {
        var groups = new List<List<RecordedStep>>();
        // Parallel steps load no assets, so the first step stays alone to take those.
        var aloneFirst = steps.Any(step => step.Assets.Count > 0) ? 1 : 0;
        foreach (var step in steps)
        {
            if (groups.Count > aloneFirst && Joins(step, groups[^1])) groups[^1].Add(step);
            else groups.Add([step]);
        }

        RecordedStep? loader = null;
        foreach (var group in groups)
        {
            if (group is [{ Exchange.First.IsWebSocket: false } alone]) loader = alone;
            if (loader is not null) HarAssets.AddListed(loader, group.SelectMany(step => step.Assets), job);

            JsonNode[] members = [.. group.Select(step => step.Json)];
            job.Add(group is [var only]
                ? only.Json
                : new JsonObject { ["parallel"] = true, ["steps"] = new JsonArray(members) });
            group[^1].Messages.ForEach(job.Add);
        }
    }

    // A call that starts before any other has ended cannot have waited for one.
    private static bool Joins(RecordedStep step, List<RecordedStep> group) =>
        MayBeParallel(step) && MayBeParallel(group[0]) && !group[^1].Json.ContainsKey("think")
        && group[^1].Messages is []
        && step.Exchange.First.Start - group[^1].Exchange.First.Start < Together
        && group.TrueForAll(
            other => step.Exchange.First.Start < other.Exchange.End && !step.Sources.Contains(other));

    private static bool MayBeParallel(RecordedStep step) =>
        !step.Exchange.First.IsWebSocket && !step.Json.ContainsKey("assets");
}
