using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Finds the time that a workflow's <c>vus</c> lost in very long waits. A user who waits sends
/// nothing, so percentiles hide a hang.</summary>
/// <remarks>A wait stalls beyond 2 seconds, twice a threshold on it, and five times its step's median. Each
/// threshold is judged by itself, so a further one can only find more.</remarks>
internal sealed class Stalls(JobSpec job, WorkflowSpec workflow, List<SlotWorkflow> runs)
{
    private const int TimesThreshold = 2;
    private const int TimesMedian = 5;
    private const string ScriptIterations = "iteration_duration";

    private readonly IReadOnlyList<WaitStats> _waits =
        runs.Select(run => run.Stats.Waits).Aggregate(WaitStats.Merge);

    private readonly long _userTime = runs.Sum(run => run.Stats.Unsent?.UserTime ?? 0);

    // A pace counts its own delay, and a stall takes nothing from a number of iterations.
    private bool PlansTime => workflow is { Rate: null, Pace: null, Iterations: null };

    /// <summary>The stalls that thresholds are about.</summary>
    public LoadGap FindGap()
    {
        var judged = _waits.Where(one => PlansTime && FindThreshold(one) is not null).ToList();
        var (lost, text) = Sum(judged.Where(one => one.PeakLevel == 0));
        var peak = PlannedLoad.FindPeak(workflow) is [var first, ..] ? first.PeakLevel : long.MaxValue;
        return new LoadGap(LoadGap.Share(lost, _userTime), MissingCause.Unfinished, text)
        {
            Place = GapPlace.Silence,
            AtPeak = Sum(judged.Where(one => one.PeakLevel >= peak)).Milliseconds,
        };
    }

    /// <summary>Tells of stalls that no threshold is about; null unless they exceed the tolerance.</summary>
    public string? WriteNote(int tolerance)
    {
        if (!PlansTime || FindGap().Millionths > tolerance) return null;
        // Without polling, a long iteration has a long request, or is a long session.
        var polls = workflow.Scenario?.Steps.Any(step => step.Poll is not null) == true;
        foreach (var phase in (Phase?[])[null, Phase.BetweenEvents, Phase.Run])
        {
            var (lost, text) = Sum(_waits.Where(one =>
                one.PeakLevel == 0 && one.Phase == phase && FindThreshold(one) is null));
            var share = LoadGap.Share(lost, _userTime);
            if (share <= tolerance || (phase == Phase.Run && !polls)) continue;
            var metric = phase is { } known ? $"{PhaseNames.Of(known)}.p95Ms" : "p95Ms";
            return $"workflow '{workflow.Name}': users lost {LoadGap.Percent(share)} of their time, because "
                + $"{text}. A threshold on {metric} would count that as missing load";
        }
        return null;
    }

    // The steps of a user follow each other, so their stalls add up. Requests, phases and iterations overlap.
    private (long Milliseconds, string Text) Sum(IEnumerable<WaitStats> waits) => (
        from one in waits
        let limit = ComputeLimit(one)
        group (Waits: one, Limit: limit, Lost: one.SumBeyond(limit)) by one.Phase into same
        let worst = same.MaxBy(one => one.Lost)
        select (Lost: same.Sum(one => one.Lost), Text: Describe(worst.Waits, worst.Limit)))
        .DefaultIfEmpty((Lost: 0, Text: "")).MaxBy(sum => sum.Lost);

    private string Describe(WaitStats waits, Duration limit)
    {
        var what = waits.Phase switch
        {
            Phase.Run => "iterations took",
            Phase.FirstEvent or Phase.BetweenEvents => "streams were silent for",
            _ when waits.Step == "" && workflow.Tool?.Tool == LoadTool.K6 =>
                "k6 cut off iterations that hung or slept for",
            _ => "requests stalled for",
        };
        return $"{what} over {ReportNotes.Seconds(limit)}"
            + (waits.Step == "" ? "" : $", mostly in step '{waits.Step}'");
    }

    private Duration ComputeLimit(WaitStats waits)
    {
        var threshold = FindThreshold(waits);
        var stated = Duration.Longer(WaitStats.StallMin, (threshold ?? Duration.Zero) * TimesThreshold);
        // The median spares a rare step that is always slow. Iterations have no step.
        return waits.Phase == Phase.Run && threshold is not null
            ? stated
            : Duration.Longer(stated, ComputeMedian(waits) * TimesMedian);
    }

    /// <summary>The strictest limit on these waits; null if no threshold is about them.</summary>
    private Duration? FindThreshold(WaitStats waits) => job.Thresholds
        .Where(one => (one.Workflow ?? workflow.Name) == workflow.Name)
        .Where(one => (one.Step ?? waits.Step) == waits.Step)
        .Where(one => one.OwnMetric is null
            ? one.Phase == waits.Phase
            : one.OwnMetric == ScriptIterations && waits.Phase == Phase.Run)
        .Min(ThresholdVerdict.FindTimeLimit);

    private Duration ComputeMedian(WaitStats waits)
    {
        IEnumerable<RequestCounts> steps = runs.SelectMany(run => run.Stats.Steps)
            .Where(step => step.Name == waits.Step && (waits.Phase is null || step.Traffic is not null));
        // Timeouts must not excuse themselves, so a request's median is that of its successes.
        return (steps.Any() ? steps : runs.Select(run => run.Stats))
            .Select(one => waits.Phase is { } phase ? one.Traffic?.Of(phase) : one.Succeeded)
            .OfType<LatencyHistogram>().Aggregate(LatencyHistogram.Empty, (a, b) => a.Merge(b))
            .Quantile(500_000);
    }
}
