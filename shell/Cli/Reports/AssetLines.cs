using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>Names the assets that fail most, and the slowest ones.</summary>
internal static class AssetLines
{
    private const int FailedMin = 3;

    /// <param name="countMax">Of each kind. A few failed ones are named in any case.</param>
    public static IEnumerable<string> Of(ReportJson report, int countMax)
    {
        var assets = report.Assets ?? [];
        var failed = assets.Where(asset => asset.Errors > 0).OrderByDescending(asset => asset.Errors)
            .Select(asset => $"failed asset: {asset.Url}, {asset.Error}, "
                + $"{Figures.Count(asset.Errors)} of {Figures.Counted(asset.Requests, "request")}");
        var slow = assets.Where(asset => asset.Errors < asset.Requests)
            .Select(asset => $"slowest asset: {asset.Url}, mean {Figures.Milliseconds(asset.MeanMs)} ms");
        return failed.Take(Math.Max(countMax, FailedMin)).Concat(slow.Take(countMax));
    }
}
