using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>The URL of a page, or of something that a page names.</summary>
/// <param name="Host">As a Host header has it: in lower case, and without a default port.</param>
/// <param name="Target">Path and query, as a request line has them.</param>
public sealed record PageUrl(bool IsTls, string Host, string Target)
{
    // Browsers escape the apostrophe only in a query, and the others only in a path.
    private static readonly SearchValues<char> Marks = SearchValues.Create("'^`{|}");

    /// <summary>Such as <c>https://shop.test:8443</c>.</summary>
    public string Server => $"{Scheme}://{Host}";

    /// <summary>The host with its port, also if that is the default one.</summary>
    private string HostAndPort =>
        Host.LastIndexOf(':') > Host.LastIndexOf(']') ? Host : $"{Host}{DefaultPort(IsTls)}";

    internal string Name => HostAndPort[..HostAndPort.LastIndexOf(':')];

    private string Scheme => IsTls ? "https" : "http";

    public bool HasServerOf(PageUrl other) => IsTls == other.IsTls && Host == other.Host;

    /// <summary>Whether it is the other URL's host name with TLS in place of none. The port changes with
    /// that.</summary>
    public bool IsUpgradeOf(PageUrl other) => IsTls && !other.IsTls && Name == other.Name;

    /// <param name="hosts">One without a port stands for the default ports.</param>
    internal bool IsOnAny(IReadOnlyList<string> hosts) => hosts.Contains(Host) || hosts.Contains(HostAndPort);

    public override string ToString() => $"{Scheme}://{Host}{Target}";

    /// <summary>Where a reference in this page leads; null if not to an http or https URL.</summary>
    public PageUrl? Resolve(string reference)
    {
        var text = reference.Trim(' ', '\t', '\n', '\f', '\r');
        var hasMarks = text.AsSpan().ContainsAny(Marks);
        if (!hasMarks && Redirect.IsPlainTarget(text)) return this with { Target = text };
        text = text.Replace("\n", "", StringComparison.Ordinal).Replace("\r", "", StringComparison.Ordinal);
        return Resolve(Encoding.UTF8.GetBytes(hasMarks ? EscapeMarks(text) : text));
    }

    /// <summary>The same for a Location header.</summary>
    internal PageUrl? Resolve(ReadOnlySpan<byte> location)
    {
        if (Redirect.Of(location, IsTls, Target) is not var (server, target)) return null;
        if (server?.ToLowerInvariant().Split("://", 2) is not [var scheme, var authority])
            return this with { Target = target };

        var (isTls, host) = (scheme == "https", authority.Split('@')[^1]);
        if (host.EndsWith(DefaultPort(isTls), StringComparison.Ordinal)) host = host[..host.LastIndexOf(':')];
        return host == "" ? null : new PageUrl(isTls, host, target);
    }

    /// <summary>What the references of this page are resolved against.</summary>
    /// <param name="href">Of its base element; null without one.</param>
    public PageUrl WithBase(string? href) => (href is null ? null : Resolve(href)) ?? this;

    private static string EscapeMarks(string reference)
    {
        var end = reference.IndexOfAny(['?', '#']) is >= 0 and var at ? at : reference.Length;
        var path = reference[..end].Select(letter =>
            letter != '\'' && Marks.Contains(letter) ? $"%{(int)letter:X2}" : $"{letter}");
        return string.Concat(path) + reference[end..].Replace("'", "%27", StringComparison.Ordinal);
    }

    private static string DefaultPort(bool isTls) => isTls ? ":443" : ":80";
}
