using System.Net;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>The shape of a cluster in one process.</summary>
/// <param name="Managers">In each datacenter.</param>
/// <param name="Workers">In each datacenter.</param>
/// <param name="Cores">Of each worker.</param>
/// <param name="DataDirectory">Null for a temporary directory, which is deleted at the end.</param>
/// <param name="Http">HTTP address of the first gate; the others use free ports.</param>
internal sealed record ClusterShape(
    int Gates, int Datacenters, int Managers, int Workers, int Cores, string? DataDirectory, IPEndPoint Http)
{
    // All nodes share this machine.
    private const int GrowthMax = 8;

    /// <summary>Of the first datacenters. The others have letters.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The only programs that jobs may run; null if the user has named none.</summary>
    public IReadOnlyList<string>? AllowedCommands { get; init; }

    /// <inheritdoc cref="HttpLoadConfig.RequestLog"/>
    public RequestLogOrder? RequestLog { get; init; }

    /// <summary>With more datacenters, workers and cores, if the job needs them.</summary>
    public ClusterShape GrownFor(JobSpec job)
    {
        return this with
        {
            Datacenters = Grown(Datacenters, job.Datacenters.Count),
            // A data directory keeps the datacenters that it has.
            Names = DataDirectory is null ? [.. job.Datacenters.Named] : [],
            Workers = Grown(Workers, job.Workflows.Max(workflow => workflow.Part.Count)),
            Cores = Grown(Cores, job.Workflows.Max(workflow => workflow.Cores)),
        };

        static int Grown(int value, int needed) => Math.Max(value, Math.Min(needed, GrowthMax));
    }

    public override string ToString() =>
        $"{Figures.Counted(Gates, "gate")}, {Figures.Counted(Datacenters, "datacenter")} with "
        + $"{Figures.Counted(Managers, "manager")} and {Figures.Counted(Workers, "worker")} of "
        + $"{Figures.Counted(Cores, "core")} each";
}
