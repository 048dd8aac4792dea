using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary><c>Scripts/wrk.lua</c> runs the user's script and writes the results.</summary>
internal sealed class WrkAdapter : ToolAdapter
{
    public override string Install => "apt install wrk";

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        "--threads", ToolConfig.Text(Math.Min(config.Cores, config.Vus!.Value)),
        "--connections", ToolConfig.Text(config.Vus.Value),
        "--duration", $"{config.Duration}s", "--script", OwnScripts.PathOf("wrk.lua"), config.Spec.Url!,
        .. config.Spec.Arguments,
    ];

    public override IEnumerable<string> Environment(ToolConfig config) =>
    [
        $"HYPERSCALE_RESULTS={config.Paths.Results}",
        $"HYPERSCALE_VUS={config.Spec.Option("-c", "--connections") ?? ToolConfig.Text(config.Vus!.Value)}",
        .. config.Spec.Script is { } script ? [$"HYPERSCALE_SCRIPT={script}"] : (string[])[],
    ];

    public override ResultReader NewReader(ToolConfig config) =>
        new OwnScriptReader(config.TimeoutMilliseconds(2, "--timeout", "-T"));
}
