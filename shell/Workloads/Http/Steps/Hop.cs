using System.Text;

namespace Hyperscale.Det.Shell.Workloads.Http.Steps;

/// <summary>One request on the way from a step to its last answer.</summary>
/// <param name="IsOwnServer">Only the step's own server gets the credentials of the job.</param>
/// <param name="KeepsMethod">Whether it has the method and the body of the step.</param>
/// <param name="Credentials">User and password from a Location, in Base64; null for none.</param>
internal readonly record struct Hop(Destination To, bool IsOwnServer, bool KeepsMethod, string? Credentials)
{
    /// <summary>The same request to the server that a Location names; null if that is not valid.</summary>
    /// <param name="server">Scheme and authority.</param>
    /// <param name="own">Where the step's own request went.</param>
    public Hop? Toward(string server, Destination own)
    {
        if (!Uri.TryCreate(server, UriKind.Absolute, out var uri) || !HasValidHost(uri)) return null;
        var to = new Destination(Origin.Of(uri), Encoding.ASCII.GetBytes(Origin.HostHeader(uri)));
        // With a Host header of its own, the step's server has two names.
        var isOwn = to.Origin.IsTls == own.Origin.IsTls && (to.Host.AsSpan().SequenceEqual(own.Host)
            || (to.Origin.Host, to.Origin.Port) == (own.Origin.Host, own.Origin.Port));
        var user = uri.UserInfo.Contains(':', StringComparison.Ordinal) ? uri.UserInfo : $"{uri.UserInfo}:";
        var credentials = uri.UserInfo == ""
            ? null
            : Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(user)));
        return new Hop(isOwn ? own : to, isOwn, KeepsMethod, credentials);
    }

    // Uri accepts names that neither a name server nor TLS can take.
    private static bool HasValidHost(Uri uri)
    {
        if (uri.Port == 0) return false;
        if (uri.HostNameType == UriHostNameType.IPv6) return true;
        try
        {
            var host = uri.IdnHost.EndsWith('.') ? uri.IdnHost[..^1] : uri.IdnHost;
            return host.Length <= 253 && host.Split('.').All(label => label.Length is > 0 and <= 63
                && label.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'));
        }
        catch (UriFormatException)
        {
            return false;
        }
    }
}
