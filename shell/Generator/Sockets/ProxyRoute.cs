using System.Text;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Http;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>What a proxy is told, so that requests reach one server through it.</summary>
internal sealed class ProxyRoute
{
    /// <summary>Proxy Authentication Required.</summary>
    public const int LoginStatus = 407;

    // Stands before the path of a request without a tunnel (RFC 9112, 3.2.2).
    private readonly byte[] _urlStart;

    // A header with its line break; empty without a login.
    private readonly byte[] _loginLine;

    /// <param name="guard">See <see cref="Guard"/>.</param>
    public ProxyRoute(HttpProxy proxy, string host, int port, TargetAddresses? guard)
    {
        var name = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
        var login = proxy.Login is { } text
            ? $"Proxy-Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(text))}\r\n"
            : "";
        Guard = guard;
        _loginLine = Encoding.ASCII.GetBytes(login);
        _urlStart = Encoding.ASCII.GetBytes(port == 80 ? $"http://{name}" : $"http://{name}:{port}");
        Connect = Encoding.ASCII.GetBytes(
            $"CONNECT {name}:{port} HTTP/1.1\r\nHost: {name}:{port}\r\n{login}\r\n");
    }

    /// <summary>The server's addresses, which must all be allowed, because the proxy can choose any of them.
    /// Null if load may go everywhere: then only the proxy needs to know the name.</summary>
    public TargetAddresses? Guard { get; }

    /// <summary>Asks for a tunnel (RFC 9110, 9.3.6).</summary>
    public byte[] Connect { get; }

    /// <summary>A request with the whole URL and the login. The request itself has neither, so no sample
    /// shows the password.</summary>
    public RequestBytes Forward(RequestBytes request, RequestBuffer buffer)
    {
        var own = request.Own.Span;
        var (path, headers) = (own.IndexOf((byte)' ') + 1, own.IndexOf((byte)'\n') + 1);
        buffer.Clear();
        buffer.Own.Add(own[..path]);
        buffer.Own.Add(_urlStart);
        buffer.Own.Add(own[path..headers]);
        buffer.Own.Add(_loginLine);
        buffer.Add(request, skipped: headers);
        return buffer.Written;
    }
}
