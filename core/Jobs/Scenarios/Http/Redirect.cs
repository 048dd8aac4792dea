using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Where a Location header leads, as a browser reads it (WHATWG URL, RFC 9110, 15.4).</summary>
/// <param name="Server">Scheme and authority, such as <c>https://shop.test:8443</c>; null for the server that
/// sent the redirect.</param>
/// <param name="Target">Path and query for the request line. What the server has encoded stays as it is.
/// </param>
public sealed record Redirect(string? Server, string Target)
{
    public static bool IsStatus(int status) => status is 301 or 302 or 303 or 307 or 308;

    /// <summary>Whether the next request has the same method and body. Otherwise it is a GET.</summary>
    public static bool KeepsMethod(int status, string method) =>
        status is 307 or 308 || (status != 303 && method != "POST");

    /// <summary>Whether a reference is path and query already, as most are.</summary>
    internal static bool IsPlainTarget(string text) => text is ['/', not '/', ..]
        && !text.AsSpan().ContainsAnyExceptInRange('$', '~') && !text.AsSpan().ContainsAny("<>\\%")
        && !text.Contains("/.", StringComparison.Ordinal);

    /// <summary>Null if it leads to something other than HTTP.</summary>
    /// <param name="isTls">Of the request that got the redirect.</param>
    /// <param name="target">Path and query of that request.</param>
    public static Redirect? Of(ReadOnlySpan<byte> location, bool isTls, string target)
    {
        // Each character stands for one byte.
        var text = Encoding.Latin1.GetString(location).Replace("\t", "", StringComparison.Ordinal);
        text = text.Split('#', 2)[0];
        var question = text.IndexOf('?', StringComparison.Ordinal);
        var query = question < 0 ? null : Encoded(text[question..]);
        var path = (question < 0 ? text : text[..question]).Replace('\\', '/');
        var own = isTls ? "https" : "http";
        var scheme = TakeScheme(ref path) ?? own;
        if (scheme is not ("http" or "https")) return null;
        if (scheme != own || path.StartsWith("//", StringComparison.Ordinal))
        {
            var parts = path.TrimStart('/').Split('/', 2);
            var server = $"{scheme}://{HeaderLines.TextOf(Encoding.Latin1.GetBytes(parts[0]))}";
            return new(server, WithoutDots(Encoded($"/{parts.ElementAtOrDefault(1)}")) + query);
        }

        var ownPath = target.Split('?', 2)[0];
        if (path == "") return new(null, query is null ? target : ownPath + query);
        var folder = path[0] == '/' ? "" : ownPath[..(ownPath.LastIndexOf('/') + 1)];
        return new(null, WithoutDots(folder + Encoded(path)) + query);
    }

    private static string? TakeScheme(ref string path)
    {
        var colon = path.IndexOf(':', StringComparison.Ordinal);
        if (colon < 1 || !char.IsAsciiLetter(path[0])) return null;
        var scheme = path[..colon];
        if (!scheme.All(c => char.IsAsciiLetterOrDigit(c) || c is '+' or '-' or '.')) return null;
        path = path[(colon + 1)..];
        return scheme.ToLowerInvariant();
    }

    private static string WithoutDots(string path)
    {
        var segments = path.Split('/');
        var kept = new List<string>();
        for (var i = 1; i < segments.Length; i++)
        {
            var dots = segments[i].Replace("%2e", ".", StringComparison.OrdinalIgnoreCase);
            if (dots == ".." && kept.Count > 0) kept.RemoveAt(kept.Count - 1);
            if (dots is not ("." or "..")) kept.Add(segments[i]);
            else if (i == segments.Length - 1) kept.Add("");
        }

        return $"/{string.Join('/', kept)}";
    }

    private static string Encoded(string bytes)
    {
        var encoded = new StringBuilder(bytes.Length);
        foreach (var c in bytes)
        {
            if (c is > ' ' and < '\u007F' and not ('"' or '<' or '>')) encoded.Append(c);
            else encoded.Append('%').Append(Convert.ToHexString([(byte)c]));
        }

        return encoded.ToString();
    }
}
