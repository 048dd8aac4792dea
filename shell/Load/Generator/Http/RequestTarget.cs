using System.Buffers;
using System.Globalization;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>The part of a URL that a request line has: path and query, as they were written.</summary>
internal static class RequestTarget
{
    // RFC 3986, appendix A: all that a path and a query may have. A percent sign is not looked into.
    private static readonly SearchValues<char> Allowed = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~:/?[]@!$&'()*+,;=%");

    /// <summary>Cuts the path and the query out of an absolute URL. Characters that may not stand in a
    /// request are percent-encoded as UTF-8; nothing else changes.</summary>
    public static string Of(string url)
    {
        var host = url.IndexOf("://", StringComparison.Ordinal) + 3;
        var length = url.AsSpan(host).IndexOfAny('/', '?', '#');
        if (length < 0) return "/";
        var rest = url.AsSpan(host + length);
        var fragment = rest.IndexOf('#');
        if (fragment >= 0) rest = rest[..fragment];
        var target = Encoded(rest);
        return target.StartsWith('/') ? target : $"/{target}";
    }

    /// <summary>Uri accepts hosts that no name server can take, and throws when some of them are read.
    /// </summary>
    public static bool HasValidHost(Uri uri)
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

    /// <summary>The text with what no request may have percent-encoded.</summary>
    public static string Encoded(ReadOnlySpan<char> text)
    {
        if (!text.ContainsAnyExcept(Allowed)) return text.ToString();
        var encoded = new StringBuilder(text.Length * 2);
        Span<byte> bytes = stackalloc byte[4];
        foreach (var rune in text.EnumerateRunes())
        {
            if (rune.IsAscii && Allowed.Contains((char)rune.Value))
            {
                encoded.Append((char)rune.Value);
                continue;
            }

            var length = rune.EncodeToUtf8(bytes);
            foreach (var b in bytes[..length]) encoded.Append(CultureInfo.InvariantCulture, $"%{b:X2}");
        }

        return encoded.ToString();
    }
}
