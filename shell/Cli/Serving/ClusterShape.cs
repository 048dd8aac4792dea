using System.Net;
using Hyperscale.Det.Shell.Cli.Terminal;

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
    /// <summary>Of the first datacenters. The others have letters.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    public override string ToString() =>
        $"{Figures.Counted(Gates, "gate")}, {Figures.Counted(Datacenters, "datacenter")} with "
        + $"{Figures.Counted(Managers, "manager")} and {Figures.Counted(Workers, "worker")} of "
        + $"{Figures.Counted(Cores, "core")} each";
}
