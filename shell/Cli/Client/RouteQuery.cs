using System.Globalization;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>Asks for a route without a job file.</summary>
internal static class RouteQuery
{
    public static string Of(ClientRequest.PreviewRoute job) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"v1/routing?count={job.Datacenters.Count}&cores={job.CoresRequired}")
        + Named("prefer", job.Datacenters.Preferred) + Named("only", job.Datacenters.Only);

    private static string Named(string parameter, IReadOnlyList<string> names) => names.Count == 0
        ? ""
        : $"&{parameter}={string.Join(',', names.Select(Uri.EscapeDataString))}";
}
