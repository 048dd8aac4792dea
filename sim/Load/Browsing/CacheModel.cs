using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>A browser's cache, for the assets of the <see cref="BrowsedSite"/>.</summary>
internal sealed class CacheModel
{
    private readonly Dictionary<Uri, (Window Expires, string? Tag, Uri? Location)> _kept = [];

    public void Clear() => _kept.Clear();

    /// <summary>Null if the log cannot tell, because the asset expired just then.</summary>
    public bool? IsFresh(Uri url, Window when) =>
        !_kept.TryGetValue(url, out var kept) || kept.Expires.To <= when.From ? false
        : when.To < kept.Expires.From ? true
        : null;

    public string? TagOf(Uri url) => _kept.GetValueOrDefault(url).Tag;

    public Uri? LocationOf(Uri url) => _kept.GetValueOrDefault(url).Location;

    public void Take(Uri url, SiteResponse response, Window got)
    {
        string? Header(string name) => Texts.Headers(response, name).FirstOrDefault();
        var rules = Header("Cache-Control") ?? "";
        if (response.Status >= 400 || rules == "no-store") return;

        var seconds = rules.Contains("no-cache", StringComparison.Ordinal) || Header("Age") is not null ? 0
            : rules == "max-age=1" ? 1
            : response.Status == 302 ? 0
            : 3600;
        var location = Header("Location") is { } text ? new Uri(url, text) : null;
        _kept[url] = (seconds == 0 ? default : got + Duration.FromSeconds(seconds), Header("ETag"), location);
    }
}
