using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>What matters of a URL to cookies. Its port does not (RFC 6265, 8.5).</summary>
public readonly ref struct CookieSite
{
    private readonly ReadOnlySpan<byte> _authority;
    private readonly ReadOnlySpan<byte> _target;

    /// <param name="host">As a Host header has it, in lower case.</param>
    /// <param name="target">Path and query, as a request line has them.</param>
    public CookieSite(bool isTls, ReadOnlySpan<byte> host, ReadOnlySpan<byte> target)
    {
        var port = host.LastIndexOf((byte)':');
        Host = port > host.LastIndexOf((byte)']') ? host[..port] : host;
        var query = target.IndexOf((byte)'?');
        Path = query < 0 ? target : target[..query];
        IsTls = isTls;
        _authority = host;
        _target = target;
    }

    internal ReadOnlySpan<byte> Host { get; }

    internal ReadOnlySpan<byte> Path { get; }

    /// <summary>Browsers trust their own machine as they trust TLS.</summary>
    internal bool IsSecure => IsTls || IsWithin(Host, "localhost"u8) || Host.SequenceEqual("[::1]"u8)
        || (IsAddress && Host.StartsWith("127."u8));

    /// <summary>No name ends with a number.</summary>
    internal bool IsAddress => Host.StartsWith((byte)'[')
        || Host[(Host.LastIndexOf((byte)'.') + 1)..] is { IsEmpty: false } last
            && !last.ContainsAnyExceptInRange((byte)'0', (byte)'9');

    /// <summary>The path of a cookie that names none (RFC 6265, 5.1.4).</summary>
    internal ReadOnlySpan<byte> Folder =>
        Path.LastIndexOf((byte)'/') is > 0 and var end ? Path[..end] : "/"u8;

    private bool IsTls { get; }

    internal PageUrl ToUrl() =>
        new(IsTls, Encoding.ASCII.GetString(_authority), Encoding.ASCII.GetString(_target));

    /// <summary>Whether a host is a domain or one of its subdomains (RFC 6265, 5.1.3).</summary>
    internal static bool IsWithin(ReadOnlySpan<byte> host, ReadOnlySpan<byte> domain) =>
        host.EndsWith(domain) && (host.Length == domain.Length || host[^(domain.Length + 1)] == '.');

    /// <summary>Whether a path is a folder or lies in it (RFC 6265, 5.1.4).</summary>
    internal static bool IsBelow(ReadOnlySpan<byte> path, ReadOnlySpan<byte> folder) =>
        path.StartsWith(folder)
        && (path.Length == folder.Length || folder[^1] == '/' || path[folder.Length] == '/');
}
