namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Where connections go.</summary>
/// <param name="Host">The name or address to connect to; an IPv6 address has no brackets.</param>
/// <param name="ServerName">The name that the server's certificate must have.</param>
internal readonly record struct Origin(bool IsTls, string Host, int Port, string ServerName)
{
    /// <param name="hostHeader">Names the server, if the request says otherwise than its URL.</param>
    public static Origin Of(Uri uri, string? hostHeader = null) => new(
        uri.Scheme is "https" or "wss", uri.IdnHost, uri.Port, NameIn(hostHeader ?? HostHeader(uri)));

    public static string HostHeader(Uri uri)
    {
        var host = uri.HostNameType == UriHostNameType.IPv6 ? $"[{uri.IdnHost.Split('%')[0]}]" : uri.IdnHost;
        return uri.IsDefaultPort ? host : $"{host}:{uri.Port}";
    }

    private static string NameIn(string hostHeader)
    {
        if (hostHeader.StartsWith('[')) return hostHeader[1..].Split(']')[0];
        return hostHeader.Split(':')[0];
    }
}
