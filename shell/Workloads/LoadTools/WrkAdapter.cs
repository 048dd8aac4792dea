using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary><c>Scripts/wrk.lua</c> runs the user's script and writes the results.</summary>
internal sealed class WrkAdapter : ToolAdapter
{
    public override string Install => "apt install wrk";

    public override IEnumerable<string> Arguments(ToolConfig run) =>
    [
        "--threads", ToolConfig.Text(Math.Min(run.Cores, run.Vus!.Value)),
        "--connections", ToolConfig.Text(run.Vus.Value),
        "--duration", $"{run.Duration}s", "--script", OwnScripts.PathOf("wrk.lua"), run.Spec.Url!,
        .. run.Spec.Arguments,
    ];

    public override IEnumerable<string> Environment(ToolConfig run) =>
    [
        $"HYPERSCALE_RESULTS={run.Paths.Results}",
        $"HYPERSCALE_VUS={run.Spec.Option("-c", "--connections") ?? ToolConfig.Text(run.Vus!.Value)}",
        .. run.Spec.Script is { } script ? [$"HYPERSCALE_SCRIPT={script}"] : (string[])[],
    ];

    public override ResultReader NewReader(ToolConfig run) =>
        new OwnScriptReader(run.TimeoutMilliseconds(2, "--timeout", "-T"));
}
