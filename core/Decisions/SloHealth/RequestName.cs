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
    /// <param name="detail">Tells requests with the same URL apart.</param>
    public static string Of(string method, string url, string? detail = null)
    {
        var query = url.IndexOf('?', StringComparison.Ordinal);
        var plain = query < 0 ? url : url[..query];
        var authority = plain.IndexOf(SchemeEnd, StringComparison.Ordinal) + SchemeEnd.Length;
        var path = plain.IndexOf('/', authority);
        var target = (path < 0 ? plain : plain[..path]).ToLowerInvariant();
        var name = $"{method} {target}{PortOf(target, authority)}{(path < 0 ? "/" : plain[path..])}";
        return Fit(detail is null ? name : $"{name} ({detail})");
    }

    /// <summary>The request of a script that does not tell its host. The script stands for the target.
    /// </summary>
    public static string OfScript(string script, string step) => Fit($"- {script}/{step}");

    /// <summary>Scheme, host and port of a request, such as <c>https://shop.test:443</c>.</summary>
    public static string TargetOf(string request)
    {
        var start = request.IndexOf(' ', StringComparison.Ordinal) + 1;
        var path = request.IndexOf('/', start);
        if (path > 0 && request.AsSpan(path - 1).StartsWith(SchemeEnd)) path = request.IndexOf('/', path + 2);
        return path < 0 ? request[start..] : request[start..path];
    }

    private static string Fit(string name)
    {
        if (name.Length <= LengthMax) return name;
        var hash = Rng.HashText(name).ToString("x16", CultureInfo.InvariantCulture);
        return $"{name[..(LengthMax - HashLength)]} {hash}";
    }

    /// <summary>The default port of the scheme; empty if the URL has a port.</summary>
    private static string PortOf(string target, int authority)
    {
        var hostEnd = Math.Max(target.LastIndexOf(']'), authority);
        if (target.IndexOf(':', hostEnd) >= 0) return "";
        return target.StartsWith("https:", StringComparison.Ordinal) ? ":443" : ":80";
    }
}
