using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>One request on the way from a step to its last response.</summary>
/// <param name="IsOwnServer">Only the step's own server gets the credentials of the job.</param>
/// <param name="KeepsMethod">Whether it has the method and the body of the step.</param>
internal readonly record struct Hop(Destination To, bool IsOwnServer, bool KeepsMethod)
{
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
        return new Hop(isOwn ? own : to, isOwn, KeepsMethod);
    }
}
