using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Pages;

/// <summary>What one visitor knows of the assets that it has loaded. It keeps no bodies.</summary>
internal sealed class AssetCache
{
    /// <summary>A further asset empties it.</summary>
    public const int CountMax = 2000;

    // A longer validator is not kept.
    private const int ValidatorBytesMax = 256;

    private readonly SortedMap<string, CachedAsset> _assets = [];

    public void Clear() => _assets.Clear();

    public CachedAsset? Find(string key) => _assets.GetValueOrDefault(key);

    /// <summary>Takes a response with a status below 400.</summary>
    /// <param name="known">What the request has asked about; null if it had no validator.</param>
    /// <param name="location">Null unless it is a redirect.</param>
    public void Store(
        string key, CachedAsset? known, in ResponseView response, PageUrl? location, Instant now,
        WallTime wall)
    {
        var headers = response.HeaderBytes;
        var freshness = Freshness.Of(headers, wall);
        var confirmed = response.Status == 304 ? known : null;
        var lifetime =
            freshness.Lifetime ?? confirmed?.Lifetime ?? Freshness.Guess(response.Status, headers, wall);
        var asset = new CachedAsset(lifetime, now + lifetime - freshness.Age, location)
        {
            Validators = confirmed?.Validators ?? (response.Status == 200 ? ValidatorsIn(headers) : null),
            CookieChanges = freshness.VariesByCookie || confirmed?.CookieChanges is not null
                ? response.Cookies?.Changes
                : null,
        };

        if (!freshness.MayStore || (asset.Validators is null && asset.FreshUntil <= now))
        {
            _assets.Remove(key);
            return;
        }

        if (_assets.Count == CountMax && !_assets.ContainsKey(key)) Clear();
        _assets[key] = asset;
    }

    private static string? ValidatorsIn(ReadOnlySpan<byte> headers) =>
        Line(headers, "ETag", "If-None-Match") + Line(headers, "Last-Modified", "If-Modified-Since")
            is not "" and var lines
            ? lines
            : null;

    private static string Line(ReadOnlySpan<byte> headers, string name, string question) =>
        HeaderLines.TryNext(ref headers, name, out var value) && value.Length is > 0 and <= ValidatorBytesMax
        && !value.ContainsAnyExceptInRange((byte)' ', (byte)'~')
            ? $"{question}: {Encoding.ASCII.GetString(value)}\r\n"
            : "";
}

/// <param name="Location">Null unless it is a redirect.</param>
internal sealed record CachedAsset(Duration Lifetime, Instant FreshUntil, PageUrl? Location)
{
    /// <summary>The header lines that ask whether it has changed; null if there are none.</summary>
    public string? Validators { get; init; }

    /// <summary>It holds only while the visitor's cookies stay as they were; null if they do not matter.
    /// </summary>
    public long? CookieChanges { get; init; }

    public bool IsFresh(Instant now, CookieJar? cookies) =>
        now < FreshUntil && (CookieChanges is null || CookieChanges == cookies?.Changes);
}
