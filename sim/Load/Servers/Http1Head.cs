using System.Globalization;
using System.Text;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Reads the head of a request of HTTP/1.1, as strictly as RFC 9112 allows.</summary>
internal static class Http1Head
{
    /// <summary>The request without its body; null, with the fault, if no server need take it.</summary>
    /// <param name="head">Without the empty line.</param>
    public static SiteRequest? Read(ReadOnlySpan<byte> head, out int bodyBytes, out string fault)
    {
        (bodyBytes, fault) = (0, "");
        var lines = Encoding.Latin1.GetString(head).Split("\r\n");
        if (lines[0].Split(' ') is not [{ Length: > 0 } method, { Length: > 0 } target, "HTTP/1.1"]
            || target.AsSpan().ContainsAnyExceptInRange('!', '~'))
            return Wrong($"sent the request line '{lines[0]}'", out fault);
        List<(string Name, string Value)> headers = [];
        foreach (var line in lines.AsSpan(1))
        {
            var colon = line.IndexOf(':', StringComparison.Ordinal);
            if (colon < 1 || line.AsSpan(0, colon).ContainsAnyExceptInRange('!', '~')
                || line.AsSpan().ContainsAny('\r', '\n', '\0'))
                return Wrong($"sent the header line '{line}'", out fault);
            headers.Add((line[..colon], line[(colon + 1)..].Trim(' ', '\t')));
        }

        if (headers.FindAll(header => Is(header, "Host")) is not [var host])
            return Wrong("sent no Host, or several", out fault);
        headers.Remove(host);
        var lengths = headers.FindAll(header => Is(header, "Content-Length"));
        if (lengths.Count > 1 || (lengths is [var length]
            && !int.TryParse(length.Value, NumberStyles.None, CultureInfo.InvariantCulture, out bodyBytes)))
            return Wrong("sent an invalid Content-Length", out fault);
        return new SiteRequest(method, host.Value, target, headers, []);
    }

    /// <summary>The request as a proxy passes it on; null if it does not name its server.</summary>
    public static SiteRequest? Forwarded(SiteRequest request)
    {
        const string scheme = "http://";
        if (!request.Target.StartsWith(scheme, StringComparison.Ordinal)) return null;
        var path = request.Target.IndexOf('/', scheme.Length);
        return path < 0 ? null : request with
        {
            Host = request.Target[scheme.Length..path],
            Target = request.Target[path..],
            Headers = [.. request.Headers.Where(header => !Is(header, "Proxy-Authorization"))],
        };
    }

    public static bool Says(this SiteRequest request, string header, string word) =>
        request.Header(header)?.Contains(word, StringComparison.OrdinalIgnoreCase) == true;

    private static bool Is((string Name, string Value) header, string name) =>
        header.Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static SiteRequest? Wrong(string what, out string fault)
    {
        fault = what;
        return null;
    }
}
