using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>One request on the way from a step to its last response.</summary>
/// <param name="IsOwnServer">Only the step's own server gets the credentials of the job.</param>
/// <param name="KeepsMethod">Whether it has the method and the body of the step.</param>
internal readonly record struct Hop(Destination To, bool IsOwnServer, bool KeepsMethod)
{
    /// <summary>Whether it goes to the step's own server, or from http to https on that host.</summary>
    public bool IsOwnHost => IsOwnServer || IsUpgrade;

    private bool IsUpgrade { get; init; }

    /// <summary>The same request to the server that a Location names; null if that is not valid.</summary>
    /// <param name="server">Scheme and authority.</param>
    /// <param name="own">Where the step's own request went.</param>
    public Hop? Toward(string server, Destination own)
    {
        if (!Uri.TryCreate(server, UriKind.Absolute, out var uri) || !RequestTarget.HasValidHost(uri))
            return null;
        var to = new Destination(Origin.Of(uri), Encoding.ASCII.GetBytes(Origin.HostHeader(uri)));
        // With a Host header of its own, the step's server has two names.
        var isOwn = to.Origin.IsTls == own.Origin.IsTls && (to.Host.AsSpan().SequenceEqual(own.Host)
            || (to.Origin.Host, to.Origin.Port) == (own.Origin.Host, own.Origin.Port));
        if (isOwn) return new Hop(own, IsOwnServer: true, KeepsMethod);
        return new Hop(to, IsOwnServer: false, KeepsMethod)
        {
            IsUpgrade = AddressOf(to.Origin).IsUpgradeOf(AddressOf(own.Origin)),
        };
    }

    // The name in a Host header of the step can belong to another machine, so it does not count here.
    private static PageUrl AddressOf(Origin origin) => new(origin.IsTls, $"{origin.Host}:{origin.Port}", "/");
}
