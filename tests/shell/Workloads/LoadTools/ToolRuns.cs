using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

internal static class ToolRuns
{
    /// <summary>Two users for ten seconds.</summary>
    public static ToolConfig Of(LoadTool tool, params string[] arguments) => new(
        new ToolSpec(tool, "missing.txt", "http://t", arguments), 10, 2, 2, 0, null, null, 1,
        new WorkflowPart(0, 1));
}
