using System.Net.Sockets;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Gives the errors of sockets their names among the <see cref="RequestErrors"/>.</summary>
internal static class SocketErrors
{
    /// <summary>The name of a system's error, which is negated.</summary>
    public static string Of(int error) => error switch
    {
        SocketResults.Refused => "connection refused",
        SocketResults.Reset or SocketResults.BrokenPipe => "connection reset",
        SocketResults.Aborted => "connection aborted",
        SocketResults.TimedOut => "connection timed out",
        SocketResults.NetworkUnreachable or SocketResults.HostUnreachable => "host unreachable",
        _ => "connection failed",
    };

    /// <summary>The limit of this process or machine that an error tells of; null for errors of the target
    /// and the network.</summary>
    public static string? OwnLimit(int error, long? openFilesMax = null) => error switch
    {
        SocketResults.TooManyFiles => $"{RequestErrors.NotSent}too many open files"
            + (openFilesMax is { } limit ? $" (limit {limit})" : ""),
        SocketResults.TooManyFilesInSystem =>
            $"{RequestErrors.NotSent}too many open files on this machine",
        SocketResults.NoPortFree => $"{RequestErrors.NotSent}no local port free",
        SocketResults.ForeignAddress => $"{RequestErrors.NotSent}no source address fits worker and target",
        _ => null,
    };

    /// <summary>How much an error of one address says about why none could be reached.</summary>
    public static int WeightOf(int error, AddressFamily family) => error switch
    {
        0 => 0,
        // Also what a machine without IPv6 says of any IPv6 address.
        SocketResults.NoPortFree when family == AddressFamily.InterNetworkV6 => 1,
        // The job's source addresses may all be of the other family.
        SocketResults.ForeignAddress => 1,
        // The target answered.
        SocketResults.Refused or SocketResults.Reset or SocketResults.Aborted => 4,
        _ => OwnLimit(error) is null ? 2 : 3,
    };
}
