using System.Text.Json;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>autocannon prints one JSON object at its end.</summary>
internal sealed class AutocannonAdapter : ToolAdapter
{
    public override string Install => "npm install --global autocannon";

    public override bool UsesOutput => true;

    public override bool SkipsLateRequests => true;

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        "--json", "--no-progress", .. Unless(config, "-d", "--duration", config.Duration),
        .. Unless(config, "-c", "--connections", ToolConfig.Text(config.Vus ?? config.Connections)),
        .. config.Rate is { } rate
            // Without the flag, it adds latencies that no request had.
            ? [.. Unless(config, "-R", "--overallRate", ToolConfig.Text(rate)), "--ignoreCoordinatedOmission"]
            : (string[])[],
        .. config.Spec.Arguments, config.Spec.Url!,
    ];

    public override ResultReader NewReader(ToolConfig config) => new AutocannonReader(config);

    // It takes an option that is given twice as a list, and then makes no load.
    private static string[] Unless(ToolConfig config, string letter, string name, string value) =>
        config.Spec.Option(letter, name) is null ? [name, value] : [];
}

/// <param name="config">Null for the file of a command.</param>
internal sealed class AutocannonReader(ToolConfig? config) : JsonDocumentReader
{
    private static readonly (string Name, double Percent)[] Percentiles =
    [
        ("p1", 1), ("p2_5", 2.5), ("p10", 10), ("p25", 25), ("p50", 50), ("p75", 75), ("p90", 90),
        ("p97_5", 97.5), ("p99", 99), ("p99_9", 99.9), ("p99_99", 99.99), ("p99_999", 99.999), ("max", 100),
    ];

    protected override void Read(JsonElement root, ToolResults results)
    {
        var answers = (long)Number(root, "requests", "total");
        // The errors include the timeouts.
        var (errors, timeouts) = ((long)Number(root, "errors"), (long)Number(root, "timeouts"));
        results.Count(answers + errors);
        results.AddTimeouts(timeouts, config?.TimeoutMilliseconds(10, "-t", "--timeout"));
        results.AddErrors("connection failed", errors - timeouts);
        // An answer with a bad status has an unexpected body, too.
        results.AddErrors("unexpected body", (long)Number(root, "mismatches") - AddStatuses(root, results));
        results.AddBytes((long)Number(root, "throughput", "total"));
        results.AddPercentiles(
            Percentiles.Select(p => (p.Percent, Number(root, "latency", p.Name))), answers);
        if (config is null) return;

        // Requests are open at the end. With a rate, it also counts those of the first second twice.
        var open = (Number(root, "connections") * Number(root, "pipelining")) + (double)(config.Rate ?? 0);
        results.Note(
            "the target closed a connection without a response; autocannon does not count such a request",
            (long)Math.Max(0, Number(root, "requests", "sent") - open - answers - errors));
        if (config.Rate % 1 > 0) results.Note("autocannon has rounded the rate to whole requests a second");
    }

    private static long AddStatuses(JsonElement root, ToolResults results)
    {
        if (!root.TryGetProperty("statusCodeStats", out var statuses)
            || statuses.ValueKind != JsonValueKind.Object)
            return 0;
        var all = 0L;
        foreach (var status in statuses.EnumerateObject())
        {
            if (HttpStatus.ErrorOf(status.Name) is not { } error) continue;
            var count = (long)Number(status.Value, "count");
            results.AddErrors(error, count);
            all = ToolResults.Sum(all, count);
        }

        return all;
    }
}
