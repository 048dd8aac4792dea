using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary><c>Scripts/locust_results.py</c> is loaded beside the user's file and writes the
/// results.</summary>
internal sealed class LocustAdapter : ToolAdapter
{
    public override string Install => "pip install locust";

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        "--locustfile", $"{config.Spec.Script},{OwnScripts.PathOf("locust_results.py")}",
        "--headless", "--only-summary", "--exit-code-on-error", "0", "--run-time", $"{config.Duration}s",
        .. config.Spec.Url is { } url ? ["--host", url] : (string[])[],
        .. config.Vus is { } vus
            ? ["--users", ToolConfig.Text(vus), "--spawn-rate", SpawnRate(config, vus)]
            : (string[])[],
        .. config.Spec.Arguments,
    ];

    public override IEnumerable<string> Environment(ToolConfig config) =>
    [
        // The folder of our script can be read-only.
        "PYTHONDONTWRITEBYTECODE=1",
        $"HYPERSCALE_RESULTS={config.Paths.Results}",
        .. config.Vus is { } vus ? [$"HYPERSCALE_VUS={vus}"] : (string[])[],
    ];

    // The workflow's timeout leaves room only for a stop that its arguments name.
    public override IEnumerable<string> Unset => ["LOCUST_STOP_TIMEOUT"];

    public override ResultReader NewReader(ToolConfig config) => new LocustReader(config.IsShared);

    private static string SpawnRate(ToolConfig config, long vus) =>
        ToolConfig.Text(Math.Max(0.001m, (decimal)vus / Math.Max(1, config.RampSeconds)));
}
