using System.Text.Json;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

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
        var output = new AutocannonOutput(
            Answers: (long)Number(root, "requests", "total"),
            Errors: (long)Number(root, "errors"),
            Timeouts: (long)Number(root, "timeouts"),
            Mismatches: (long)Number(root, "mismatches"),
            ReadStatuses(root),
            [.. Percentiles.Select(known => (known.Percent, Number(root, "latency", known.Name)))]);
        output.AddTo(results, config?.TimeoutMilliseconds(10, "-t", "--timeout"));
        results.AddBytes((long)Number(root, "throughput", "total"));
        if (config is null) return;

        var openMax = Number(root, "connections") * Number(root, "pipelining");
        output.NoteUncounted(results, Number(root, "requests", "sent"), openMax, config.Rate);
        if (config.Rate % 1 > 0) results.Note("autocannon has rounded the rate to whole requests a second");
    }

    private static List<(string Status, long Count)> ReadStatuses(JsonElement root)
    {
        if (!root.TryGetProperty("statusCodeStats", out var statuses)
            || statuses.ValueKind != JsonValueKind.Object)
            return [];
        return
        [
            .. statuses.EnumerateObject()
                .Select(status => (status.Name, (long)Number(status.Value, "count"))),
        ];
    }
}
