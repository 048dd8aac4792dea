using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Counts the requests for each asset, so that a result can name the worst.</summary>
internal sealed class AssetMeter
{
    // A site can give each visitor other URLs.
    private const int CountMax = 2000;

    private readonly SortedMap<(string Path, string Host), Counts> _assets = [];

    /// <param name="error">Null for a success.</param>
    public void Count(PageUrl url, string? error, Duration latency)
    {
        // What follows the path may have a session in it.
        var end = url.Target.AsSpan().IndexOfAny('?', ';');
        var path = end < 0 ? url.Target : url.Target[..end];
        if (!_assets.TryGetValue((path, url.Host), out var counts))
        {
            if (_assets.Count == CountMax) DropAllButWorst();
            counts = new Counts(ClippedText.Of(url.Server + path, AssetStats.UrlLengthMax));
            _assets.Add((path, url.Host), counts);
        }

        counts.Requests++;
        counts.Microseconds += latency.Nanoseconds / 1000;
        if (error is not null) (counts.Errors, counts.Error) = (counts.Errors + 1, error);
    }

    public IReadOnlyList<AssetStats> ListWorst() => AssetStats.KeepWorst(_assets.Values.Select(counts =>
        new AssetStats(
            counts.Url, counts.Requests, counts.Errors, ClippedText.Of(counts.Error, JobLimits.NameLengthMax),
            counts.Microseconds)));

    private void DropAllButWorst()
    {
        var worst = ListWorst().Select(asset => asset.Url).ToList();
        foreach (var (key, _) in _assets.Where(asset => !worst.Contains(asset.Value.Url)).ToList())
            _assets.Remove(key);
    }

    private sealed class Counts(string url)
    {
        public string Url => url;

        public long Requests { get; set; }

        public long Errors { get; set; }

        public string Error { get; set; } = "";

        public long Microseconds { get; set; }
    }
}
