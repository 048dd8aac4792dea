using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>What a proxy is told, so that requests reach one server through it.</summary>
internal sealed class ProxyRoute
{
    /// <summary>Proxy Authentication Required.</summary>
    public const int LoginStatus = 407;

    /// <param name="guard">See <see cref="Guard"/>.</param>
    public ProxyRoute(HttpProxy proxy, string host, int port, TargetAddresses? guard)
    {
        var name = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
        var login = proxy.Login is { } text
            ? $"Proxy-Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(text))}\r\n"
            : "";
        Guard = guard;
        LoginLine = Encoding.ASCII.GetBytes(login);
        UrlStart = Encoding.ASCII.GetBytes(port == 80 ? $"http://{name}" : $"http://{name}:{port}");
        Connect = Encoding.ASCII.GetBytes(
            $"CONNECT {name}:{port} HTTP/1.1\r\nHost: {name}:{port}\r\n{login}\r\n");
    }

    /// <summary>The server's addresses, which must all be allowed, because the proxy can choose any of them.
    /// Null if load may go everywhere: then only the proxy needs to know the name.</summary>
    public TargetAddresses? Guard { get; }

    /// <summary>Asks for a tunnel (RFC 9110, 9.3.6).</summary>
    public byte[] Connect { get; }

    /// <summary>Stands before the path of a request without a tunnel (RFC 9112, 3.2.2).</summary>
    public byte[] UrlStart { get; }

    /// <summary>A header with its line break; empty without a login.</summary>
    public byte[] LoginLine { get; }
}
