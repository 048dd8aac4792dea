using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>The requests for one asset. Each part of a load keeps only its worst assets, so a sum can lack
/// some requests.</summary>
/// <param name="Url">Without its query.</param>
/// <param name="Error">One of its errors; empty without any.</param>
/// <param name="Microseconds">Of all its requests together.</param>
[Encoded]
public sealed partial record AssetStats(
    [Field(1, Max = AssetStats.UrlLengthMax)] string Url,
    [Field(2, Min = 1, Max = JobLimits.CountMax)] long Requests,
    [Field(3, Max = JobLimits.CountMax)] long Errors,
    [Field(4, Max = JobLimits.NameLengthMax)] string Error,
    [Field(5, Max = JobLimits.BytesReceivedMax)] long Microseconds)
{
    public const int UrlLengthMax = 256;

    /// <summary>So many of the slowest stay, and as many of those that fail most.</summary>
    public const int KeptMax = 10;

    public long MeanMicroseconds => Microseconds / Requests;

    /// <summary>Adds those with the same URL, and keeps the worst. The slowest comes first.</summary>
    public static IReadOnlyList<AssetStats> KeepWorst(IEnumerable<AssetStats> parts)
    {
        var slowestFirst = parts.GroupBy(asset => asset.Url, StringComparer.Ordinal)
            .Select(same => same.Aggregate((sum, asset) => sum.Plus(asset)))
            .OrderByDescending(asset => asset.MeanMicroseconds)
            .ThenBy(asset => asset.Url, StringComparer.Ordinal)
            .ToList();
        var failing = slowestFirst.Skip(KeptMax).Where(asset => asset.Errors > 0)
            .OrderByDescending(asset => asset.Errors).Take(KeptMax).ToList();
        return [.. slowestFirst.Take(KeptMax), .. slowestFirst.Skip(KeptMax).Where(failing.Contains)];
    }

    private AssetStats Plus(AssetStats other) => new(
        Url,
        Math.Min(Requests + other.Requests, JobLimits.CountMax),
        Math.Min(Errors + other.Errors, JobLimits.CountMax),
        string.CompareOrdinal(Error, other.Error) > 0 ? Error : other.Error,
        Math.Min(Microseconds + other.Microseconds, JobLimits.BytesReceivedMax));
}
