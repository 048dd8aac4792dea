using Hyperscale.Det.Decisions.ResourceGuards;

namespace Hyperscale.Det.Jobs;

/// <summary>The budget of a workflow, with defaults for what its job leaves out.</summary>
/// <remarks>A default is twice what the load can hold at most, so that no level of a guard is reached without
/// a leak.</remarks>
public static class WorkflowLimits
{
    /// <summary>A user keeps connections to so many servers. A further one replaces the oldest.</summary>
    public const int ServersOfUserMax = 8;

    /// <summary>A user has so many requests to one server under way: over HTTP/1.1, as browsers have.
    /// </summary>
    public const int ConnectionsOfServerMax = 6;

    /// <summary>The same over HTTP/2.</summary>
    public const int StreamsOfServerMax = 100;

    /// <param name="bytesOfCore">The worker's memory for each of its cores; 0 if unknown.</param>
    public static ResourceLimits Of(WorkflowSpec workflow, long bytesOfCore = 0)
    {
        var (given, least) = (workflow.Budget, ResourceLimits.Default);
        // Only a script or a command knows how many sockets it needs. The kernel has a limit of its own.
        var files = workflow.Kind == WorkflowKind.Http
            ? Math.Clamp(2 * CountSockets(workflow), least.FileDescriptors, JobLimits.FileDescriptorsMax)
            : JobLimits.FileDescriptorsMax;
        return new ResourceLimits(
            given?.CpuPercent ?? Math.Max(least.CpuPercent, 200 * workflow.Cores),
            given?.MemoryBytes ?? Math.Max(least.MemoryBytes, bytesOfCore * workflow.Cores),
            given?.FileDescriptors ?? (int)files);
    }

    /// <summary>The CPU that a command may use beside its neighbours, in percent of a core. Null if only its
    /// budget limits it.</summary>
    /// <remarks>A load is never slowed down for others, because its pauses would look like latency.</remarks>
    /// <param name="idleCores">Of its worker; null if it is alone there.</param>
    public static int? FindCpuRoom(WorkflowSpec workflow, int? idleCores) =>
        workflow.MakesLoad || workflow.Budget?.CpuPercent is not null
            ? null
            : 100 * (workflow.Cores + idleCores);

    // Each user keeps its connections to each server, and perhaps a WebSocket.
    private static long CountSockets(WorkflowSpec workflow)
    {
        var users = workflow.OwnOf(workflow.Vus ?? workflow.MaxVus ?? JobLimits.MaxVusDefault);
        var hosts = JobHosts.List(workflow).Distinct().ToList();
        var goesAnywhere = hosts.Contains(null)
            || workflow.Scenario?.Steps.Any(step => step.Request.Redirects > 0) == true;
        var servers = goesAnywhere ? ServersOfUserMax : Math.Clamp(hosts.Count, 1, ServersOfUserMax);
        var sockets = servers * (workflow.Scenario?.HasParallelRequests == true ? ConnectionsOfServerMax : 1);
        return users * (workflow.UsesWebSockets ? sockets + 1 : sockets);
    }
}
