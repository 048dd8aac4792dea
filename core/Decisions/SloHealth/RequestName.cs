using System.Globalization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Names a request, so that datacenters can be compared: method and URL with the port, without the
/// query.</summary>
public static class RequestName
{
    public const int LengthMax = 512;

    private const string SchemeEnd = "://";

    // A blank and 16 digits.
    private const int HashLength = 17;

    /// <summary>For example <c>GET https://shop.test:443/pay</c>. A long name ends with a hash.</summary>
    public static string Of(string method, string url)
    {
        var query = url.IndexOf('?', StringComparison.Ordinal);
        var plain = query < 0 ? url : url[..query];
        var authority = plain.IndexOf(SchemeEnd, StringComparison.Ordinal) + SchemeEnd.Length;
        var path = plain.IndexOf('/', authority);
        var target = (path < 0 ? plain : plain[..path]).ToLowerInvariant();
        var name = $"{method} {target}{PortOf(target, authority)}{(path < 0 ? "/" : plain[path..])}";
        if (name.Length <= LengthMax) return name;
        var hash = Rng.HashText(name).ToString("x16", CultureInfo.InvariantCulture);
        return $"{name[..(LengthMax - HashLength)]} {hash}";
    }

    /// <summary>Scheme, host and port of a request, such as <c>https://shop.test:443</c>.</summary>
    public static string TargetOf(string request)
    {
        var start = request.IndexOf(' ', StringComparison.Ordinal) + 1;
        var scheme = request.IndexOf(SchemeEnd, start, StringComparison.Ordinal);
        if (scheme < 0) return request[start..];
        var path = request.IndexOf('/', scheme + SchemeEnd.Length);
        return path < 0 ? request[start..] : request[start..path];
    }

    /// <summary>The default port of the scheme; empty if the URL has a port.</summary>
    private static string PortOf(string target, int authority)
    {
        var hostEnd = Math.Max(target.LastIndexOf(']'), authority);
        if (target.IndexOf(':', hostEnd) >= 0) return "";
        return target.StartsWith("https:", StringComparison.Ordinal) ? ":443" : ":80";
    }
}
