using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Node.Cluster;

/// <summary>Size and place of an embedded cluster.</summary>
/// <param name="Managers">In each datacenter.</param>
/// <param name="Workers">In each datacenter.</param>
/// <param name="Cores">Of each worker.</param>
/// <param name="DataDirectory">Where gates and managers keep their logs; null for a temporary directory that
/// is removed at the end.</param>
public sealed record EmbeddedClusterOptions(
    int Gates, int Datacenters, int Managers, int Workers, int Cores, string? DataDirectory)
{
    public static readonly EmbeddedClusterOptions Default = new(
        Gates: 3, Datacenters: 2, Managers: 3, Workers: 2, Cores: 2, DataDirectory: null);

    /// <summary>Most datacenters: each has a letter.</summary>
    public const int DatacentersMax = 26;

    /// <summary>Most nodes of a kind in one place.</summary>
    public const int NodesMax = 64;

    /// <summary>Of the first datacenters. The others have letters.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The only programs that jobs may run; null if the user has named none.</summary>
    public IReadOnlyList<string>? AllowedCommands { get; init; }

    /// <summary>Of every node.</summary>
    public ReadSettings Settings { get; init; } = ReadSettings.Default;

    /// <summary>Null if nothing disturbs the messages of its nodes.</summary>
    internal TroubledNetwork? Network { get; init; }

    /// <summary>The address from which a datacenter sends a workflow's load; null if the system chooses.
    /// </summary>
    internal Func<string, WorkflowSpec, string?>? SourceOf { get; init; }

    /// <inheritdoc cref="HttpLoadConfig.RequestLog"/>
    internal RequestLogOrder? RequestLog { get; init; }

    /// <summary>How long the cluster may take until every worker is known to every gate.</summary>
    public TimeSpan ReadyWithin { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long the end may take, the flushing of connections included.</summary>
    public TimeSpan StopWithin { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Whether an interrupt or termination of this process ends the cluster first, so that nothing
    /// is left behind. Without it, whoever handles the signal disposes the cluster.</summary>
    public bool EndsOnSignals { get; init; } = true;
}
