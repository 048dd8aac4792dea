using Hyperscale.Det.Decisions.ResourceGuards;

namespace Hyperscale.Det.Jobs;

/// <summary>The budget of a workflow, with defaults for what its job leaves out.</summary>
/// <remarks>A default is twice what the workflow needs for its load, so that no level of a guard is reached
/// without a leak.</remarks>
public static class WorkflowLimits
{
    public static ResourceLimits Of(WorkflowSpec workflow)
    {
        var (given, least) = (workflow.Budget, ResourceLimits.Default);
        var files = Math.Max(least.FileDescriptors, 2 * CountSockets(workflow));
        return new ResourceLimits(
            given?.CpuPercent ?? Math.Max(least.CpuPercent, 200 * workflow.Cores),
            given?.MemoryBytes ?? least.MemoryBytes,
            given?.FileDescriptors ?? (int)Math.Min(files, JobLimits.FileDescriptorsMax));
    }

    // Each user keeps a connection to each host, and perhaps a WebSocket.
    private static long CountSockets(WorkflowSpec workflow)
    {
        var users = workflow.OwnOf(workflow.Vus ?? workflow.MaxVus ?? JobLimits.MaxVusDefault);
        var hosts = Math.Max(1, WorkflowUrls.CountHosts(workflow));
        return users * (workflow.UsesWebSockets ? hosts + 1 : hosts);
    }
}
