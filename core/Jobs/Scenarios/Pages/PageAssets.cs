using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Pages;

/// <summary>An asset that has to be requested.</summary>
/// <param name="Key">Its place in the cache.</param>
/// <param name="Known">What the cache has of it and cannot use without asking; null if nothing.</param>
/// <param name="Redirects">How many have led to it.</param>
internal sealed record WantedAsset(PageUrl Url, string Key, CachedAsset? Known, int Redirects)
{
    public AssetKind Kind { get; init; }
}

/// <summary>Decides which assets of one page are requested: each once, from an allowed host, and unless the
/// cache has it.</summary>
/// <param name="request">Has got the page.</param>
internal sealed class PageAssets(PageUrl page, RequestSpec request, AssetCache cache, CookieJar? cookies)
{
    public const int RedirectsMax = 5;

    private readonly SortedKeys<string> _seen = [];

    public PageUrl Page => page;

    public string Server { get; } = page.Server;

    public AssetCache Cache => cache;

    /// <summary>The first host that it did not ask, because the job does not list it.</summary>
    public string? SkippedHost { get; private set; }

    /// <summary>The assets that the page names, in its order, and then those that the job lists.</summary>
    public List<WantedAsset> FindAll(in ResponseView response, ResponseParts parts, Instant now)
    {
        var (named, wanted) = (new List<NamedAsset>(), new List<WantedAsset>());
        var from = page.WithBase(response.IsPage ? parts.FindAssets(response.Body, named) : null);
        foreach (var asset in named) Add(asset, from);
        foreach (var reference in request.MoreAssets) Add(NamedAsset.Of(reference), page);
        return wanted;

        void Add(NamedAsset asset, PageUrl origin)
        {
            if (origin.Resolve(asset.Reference) is { } url && Want(url, 0, now) is { } found)
                wanted.Add(found with { Kind = asset.Kind });
        }
    }

    /// <summary>Null if no request is needed.</summary>
    public WantedAsset? Want(PageUrl url, int redirects, Instant now)
    {
        if (request.SkipAssets.Count > 0 && IsSkipped(url.ToString())) return null;
        if (url.Host != page.Host && !url.IsOnAny(request.AssetHosts ?? []))
        {
            SkippedHost ??= url.Host;
            return null;
        }

        // Keys that begin alike are slow to compare, so the host comes last.
        var key = $"{url.Target} {url.Host}{(url.IsTls ? " tls" : "")}";
        if (!_seen.Add(key)) return null;

        var known = cache.Find(key);
        if (known?.IsFresh(now, cookies) != true) return new WantedAsset(url, key, known, redirects);
        return known.Location is { } next && redirects < RedirectsMax ? Want(next, redirects + 1, now) : null;
    }

    private bool IsSkipped(string url) => request.SkipAssets.Any(pattern => Has(url, pattern));

    private static bool Has(ReadOnlySpan<char> url, string pattern)
    {
        foreach (var range in pattern.AsSpan().Split('*'))
        {
            var piece = pattern.AsSpan(range);
            var at = url.IndexOf(piece, StringComparison.OrdinalIgnoreCase);
            if (at < 0) return false;
            url = url[(at + piece.Length)..];
        }

        return true;
    }
}
