using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes;

/// <summary>How often workers and managers report progress.</summary>
/// <remarks>One manager reads the reports of all parts, and one gate sends all parts to each watcher whenever
/// a datacenter reports. So a job with many parts reports less often.</remarks>
public static class ProgressPace
{
    private const long PartMilliseconds = 10;
    private const long MillisecondsMin = 500;
    private const long MillisecondsMax = 2000;
    private const int PartsWithAllLatenciesMax = 16;
    private const int WideLatencyStep = 8;
    private const int ReportsForEachSaving = 60;

    /// <param name="parts">How many parts the receiver hears about.</param>
    public static Duration IntervalOf(int parts) =>
        Duration.FromMilliseconds(Math.Clamp(parts * PartMilliseconds, MillisecondsMin, MillisecondsMax));

    /// <summary>How often a manager puts the numbers of a running attempt into its ledger. That bounds what
    /// is lost if it crashes together with the worker.</summary>
    public static Duration SavingIntervalOf(int parts) => IntervalOf(parts) * ReportsForEachSaving;

    /// <summary>The numbers as a report of progress has them. The latencies of a timeline are most of their
    /// size, so many parts report only some of them.</summary>
    /// <param name="parts">How many workers share the workflow.</param>
    public static AttemptStats Thinned(AttemptStats stats, int parts) => parts <= PartsWithAllLatenciesMax
        ? stats
        : stats with
        {
            Timeline = stats.Timeline.WithLatenciesEvery(WideLatencyStep),
            Steps = [.. stats.Steps.Select(Thinned)],
            Groups = [.. stats.Groups.Select(Thinned)],
        };

    private static StepStats Thinned(StepStats step) =>
        step with { Timeline = step.Timeline.WithoutLatencies() };
}
