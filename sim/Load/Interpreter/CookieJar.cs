using System.Globalization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>The cookies of one user, by RFC 6265, for URLs without TLS.</summary>
internal sealed class CookieJar
{
    private readonly List<Cookie> _cookies = [];

    public void Clear() => _cookies.Clear();

    /// <summary>Takes a <c>Set-Cookie</c> header that the user has read within <paramref name="read"/>.
    /// </summary>
    /// <returns>Its value is null if it deletes the cookie.</returns>
    public (string Name, string? Value) Take(string header, Uri url, Window read)
    {
        var parts = header.Split("; ").Select(part => part.Split('=', 2)).ToList();
        var fields = parts.Skip(1).ToDictionary(part => part[0], part => part[^1]);
        var folder = url.AbsolutePath[..Math.Max(1, url.AbsolutePath.LastIndexOf('/'))];
        var age = fields.TryGetValue("Max-Age", out var seconds)
            ? Duration.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture))
            : Duration.FromMinutes(fields.ContainsKey("Expires") ? 0 : 1_000_000);
        var cookie = new Cookie(
            parts[0][0], parts[0][1], fields.GetValueOrDefault("Domain", url.Host),
            fields.ContainsKey("Domain"), fields.GetValueOrDefault("Path", folder), read + age);
        if (cookie.IsFor(url.Host) && !fields.ContainsKey("Secure")) Keep(cookie, age == Duration.Zero, read);
        return (cookie.Name, age == Duration.Zero ? null : cookie.Value);
    }

    public string? Find(string name, string host) =>
        _cookies.FindLast(cookie => cookie.Name == name && cookie.IsFor(host))?.Value;

    /// <summary>For a request that was written within <paramref name="written"/>, in their order.</summary>
    public IEnumerable<(string Name, string Value, bool IsSure)> For(Uri url, Window written) => _cookies
        .Where(cookie => cookie.IsFor(url.Host) && written.From <= cookie.Expires.To
            && $"{url.AbsolutePath}/".StartsWith(cookie.Path.TrimEnd('/') + "/", StringComparison.Ordinal))
        .OrderByDescending(cookie => cookie.Path.Length)
        .Select(cookie => (cookie.Name, cookie.Value, written.To < cookie.Expires.From));

    private void Keep(Cookie cookie, bool isDeleted, Window read)
    {
        _cookies.RemoveAll(old => old.Expires.To < read.From);
        var at = _cookies.FindIndex(old =>
            (old.Name, old.Domain, old.Path) == (cookie.Name, cookie.Domain, cookie.Path));
        if (at < 0 && !isDeleted) _cookies.Add(cookie);
        else if (at >= 0 && isDeleted) _cookies.RemoveAt(at);
        // If the old one had expired, the new one does not take its place in the order.
        else if (at >= 0 && _cookies[at].Expires.From <= read.To)
            _cookies[at] = cookie with { Expires = cookie.Expires with { From = read.From } };
        else if (at >= 0) _cookies[at] = cookie;
    }

    private sealed record Cookie(
        string Name, string Value, string Domain, bool HasSubdomains, string Path, Window Expires)
    {
        public bool IsFor(string host) =>
            host == Domain || (HasSubdomains && host.EndsWith($".{Domain}", StringComparison.Ordinal));
    }
}
