using System.Globalization;
using Hyperscale.Det.Jobs.Targets;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Checks URLs that load can be sent to: absolute http or https URLs without parts that are never
/// sent.</summary>
internal static class UrlSyntax
{
    private const int HttpsLength = 8;
    private const string Refused = "\"<>\\^`{|}";

    /// <summary>What is wrong, as the rest of a sentence about the URL; null if it is valid.</summary>
    public static string? FaultOf(string url)
    {
        if (SchemeLength(url) is not { } start) return "is not a URL that begins with http:// or https://";
        foreach (var c in url)
        {
            if (c == '#') return "has a part after #, which is never sent";
            if (!IsAllowed(c))
                return $"has the character {FoundText.Quoted(c.ToString())}, "
                    + "which must be percent-encoded";
        }

        var length = url.AsSpan(start).IndexOfAny('/', '?');
        var authority = length < 0 ? url[start..] : url.Substring(start, length);
        if (authority.Contains('@', StringComparison.Ordinal))
            return "has a user name, which is not sent; use a header";
        return AuthorityFault(authority);
    }

    /// <summary>What is wrong with the URL of a WebSocket, which can begin with any of four schemes.
    /// </summary>
    public static string? WebSocketFaultOf(string url) => SchemeLength(AsHttp(url)) is null
        ? "is not a URL that begins with ws:// or wss://"
        : FaultOf(AsHttp(url));

    /// <summary>The URL of a WebSocket as that of its handshake.</summary>
    public static string AsHttp(string url) =>
        url.StartsWith("ws://", StringComparison.OrdinalIgnoreCase)
        || url.StartsWith("wss://", StringComparison.OrdinalIgnoreCase) ? $"http{url[2..]}" : url;

    /// <summary>How to write a URL that has a fault, as the end of a sentence; empty if nothing is typical.
    /// </summary>
    public static string HintFor(string written)
    {
        if (AsHttp(written) != written) return """; write it in a step, as { "webSocket": { "url": ... } }""";
        if (written.StartsWith('/')) return $"; begin it with {TargetPlaceholder.Written}";
        return written.Contains("{{", StringComparison.Ordinal) ? "; write placeholders as ${name}" : "";
    }

    /// <summary>How many leading characters of a text can be part of a URL.</summary>
    public static int LengthIn(string text)
    {
        var length = 0;
        while (length < text.Length && IsAllowed(text[length])) length++;
        return length;
    }

    /// <summary>Host and port of a valid URL; an IPv6 address has no brackets.</summary>
    public static (string Host, int Port) HostOf(string url)
    {
        var start = SchemeLength(url)!.Value;
        var length = url.AsSpan(start).IndexOfAny('/', '?');
        var authority = length < 0 ? url[start..] : url.Substring(start, length);
        var colon = authority.LastIndexOf(':');
        var hasPort = colon > authority.LastIndexOf(']');
        var port = hasPort ? int.Parse(authority.AsSpan(colon + 1), CultureInfo.InvariantCulture)
            : start == HttpsLength ? 443 : 80;
        return ((hasPort ? authority[..colon] : authority).Trim('[', ']'), port);
    }

    private static bool IsAllowed(char c) =>
        c is > ' ' and < '\u007F' && !Refused.Contains(c, StringComparison.Ordinal);

    private static int? SchemeLength(string url)
    {
        if (url.StartsWith("http://", StringComparison.OrdinalIgnoreCase)) return 7;
        return url.StartsWith("https://", StringComparison.OrdinalIgnoreCase) ? HttpsLength : null;
    }

    private static string? AuthorityFault(string authority)
    {
        var isBracketed = authority.StartsWith('[');
        var hostEnd = isBracketed ? authority.AsSpan().IndexOf(']') + 1 : authority.AsSpan().IndexOf(':');
        if (hostEnd < 0) hostEnd = authority.Length;
        var (host, port) = (authority[..hostEnd], authority[hostEnd..]);
        var isHost = isBracketed
            ? host.Contains(':', StringComparison.Ordinal) && NetworkAddress.TryParse(host[1..^1]) is not null
            : IsName(host);
        if (!isHost) return $"has no valid host: {FoundText.Quoted(host)}";
        return port.Length == 0 || IsPort(port) ? null : "has no valid port; use :1 to :65535";
    }

    private static bool IsPort(string text) =>
        text[0] == ':'
        && ushort.TryParse(text.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
        && port > 0;

    private static bool IsName(string host)
    {
        var name = host.EndsWith('.') ? host[..^1] : host;
        return name.Length is > 0 and <= 253 && name.Split('.').All(IsLabel);
    }

    private static bool IsLabel(string label) =>
        label.Length is > 0 and <= 63
        && char.IsAsciiLetterOrDigit(label[0])
        && char.IsAsciiLetterOrDigit(label[^1])
        && label.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
}
