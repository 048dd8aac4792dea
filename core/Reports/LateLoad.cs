using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Reports;

/// <summary>The load that the target lacked at its planned time, because a part that moved lags behind the
/// others. Two halves of a spike that come one after the other are no spike.</summary>
internal static class LateLoad
{
    private const int Steps = 1000;

    /// <param name="runs">Of one workflow.</param>
    public static (Int128 Late, Int128 All) In(JobSpec job, WorkflowSpec workflow, List<WorkflowRun> runs)
    {
        var hasTimes = workflow is { Rate: not null } or { Vus: not null, Iterations: null };
        if (!hasTimes || job.Datacenters.Count == 1 || !runs.Exists(HasMoved)) return default;
        var began = runs.Min(run => run.Stats.Began?.UnixMilliseconds);
        var (late, all) = (Int128.Zero, Int128.Zero);
        foreach (var same in runs.GroupBy(run => (Part: run.Order!.LoadPart!.Index, run.Index)))
        {
            var weight = job.Datacenters.MillionthsOf(same.Key.Part);
            all += weight * Between(workflow, StartOf(workflow), workflow.Duration.Milliseconds);
            if (same.Any(HasMoved)) late += weight * Lacking(workflow, [.. SpansOf(workflow, same, began)]);
        }

        return (late, all);
    }

    private static bool HasMoved(WorkflowRun run) => run.Order?.LoadPart is { HasMoved: true };

    private static long StartOf(WorkflowSpec workflow) => workflow.WarmUp?.Milliseconds ?? 0;

    private static IEnumerable<Span> SpansOf(WorkflowSpec workflow, IEnumerable<WorkflowRun> all, long? began)
    {
        var place = StartOf(workflow);
        foreach (var run in all.OrderBy(run => run.Slot))
        {
            var from = (StartOf(workflow) + run.Stats.Began?.UnixMilliseconds - began) ?? place;
            yield return new Span(from, from + run.Stats.Ran.Milliseconds, from - place);
            place = Math.Max(StartOf(workflow), run.Moved?.Start.Place?.Milliseconds ?? 0);
        }
    }

    private static Int128 Lacking(WorkflowSpec workflow, List<Span> spans)
    {
        var (end, lacking) = (workflow.Duration.Milliseconds, Int128.Zero);
        for (var (from, step) = (StartOf(workflow), (end / Steps) + 1); from < end; from += step)
        {
            var to = Math.Min(end, from + step);
            var due = Between(workflow, from, to);
            foreach (var (first, last, lag) in spans)
                due -= Between(workflow, Math.Max(from, first) - lag, Math.Min(to, last) - lag);
            lacking += Int128.Max(0, due);
        }

        return lacking;
    }

    private static Int128 Between(WorkflowSpec workflow, long from, long to) =>
        to <= from ? 0 : Until(workflow, to) - Until(workflow, from);

    private static Int128 Until(WorkflowSpec workflow, long time) => Int128.Min(
        PlannedLoad.Until(workflow, Duration.FromMilliseconds(time)),
        (Int128)(workflow.Iterations ?? long.MaxValue) * PlannedLoad.OfOneRun);

    /// <summary>When a slot made load, in milliseconds of the plan, and how far it was behind.</summary>
    private readonly record struct Span(long From, long To, long Lag);
}
