using System.Text.Json;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads the report of Artillery.</summary>
internal sealed class ArtilleryReader : JsonDocumentReader
{
    private const string Times = "http.response_time";

    private static readonly (string Name, double Percent)[] Percentiles =
        [("p50", 50), ("p75", 75), ("p90", 90), ("p95", 95), ("p99", 99), ("p999", 99.9), ("max", 100)];

    protected override void Read(JsonElement root, ToolResults results)
    {
        if (!root.TryGetProperty("aggregate", out var sums)
            || sums.ValueKind != JsonValueKind.Object
            || !sums.TryGetProperty("counters", out var counters)
            || counters.ValueKind != JsonValueKind.Object)
        {
            results.Refuse("the report has no sums; use one of Artillery 2");
            return;
        }

        results.AddBytes((long)Number(counters, "http.downloaded_bytes"));
        results.Drop((long)Number(counters, "vusers.skipped"));
        results.Facts.Script.AddRuns((long)Number(counters, "vusers.created"));
        results.Facts.Script.Failed = ToolResults.Sum(0, (long)Number(counters, "vusers.failed"));
        results.Facts.SeeTime(Number(sums, "firstCounterAt") / 1000);
        results.Facts.SeeTime(Number(sums, "lastCounterAt") / 1000);
        var output = new ArtilleryOutput(
            Requests: (long)Number(counters, "http.requests"),
            Statuses: [.. Counts(counters, "http.codes.")],
            Errors: [.. Counts(counters, "errors.")],
            [.. Percentiles.Select(known => (known.Percent, Number(sums, "summaries", Times, known.Name)))],
            Timed: (long)Number(sums, "summaries", Times, "count"));
        output.AddTo(results);
    }

    private static IEnumerable<(string Name, long Count)> Counts(JsonElement counters, string prefix) =>
        from counter in counters.EnumerateObject()
        where counter.Name.StartsWith(prefix, StringComparison.Ordinal)
        select (counter.Name[prefix.Length..], (long)Number(counter.Value));
}
