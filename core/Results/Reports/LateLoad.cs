using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The load that the target lacked at its planned time, because a part that moved lags behind the
/// others. Two halves of a spike that come one after the other are no spike.</summary>
/// <param name="Millionths">Its share of the plan.</param>
/// <param name="IsOfPeak">Whether the share is that of the highest stages.</param>
internal readonly record struct LateLoad(int Millionths, bool IsOfPeak)
{
    // The plan is compared in so many pieces, and each stage in some at least.
    private const int Pieces = 1000;
    private const int PiecesOfStageMin = 8;

    /// <summary>The highest stages are also judged by themselves, so that a long test cannot hide the loss of
    /// a short spike.</summary>
    /// <param name="runs">Of one workflow.</param>
    public static LateLoad In(JobSpec job, WorkflowSpec workflow, List<SlotWorkflow> runs)
    {
        var hasTimes = workflow is { Rate: not null } or { Vus: not null, Iterations: null };
        if (!hasTimes || job.Datacenters.Count == 1 || !runs.Exists(HasMoved)) return default;
        var began = runs.Min(run => run.Stats.Began?.UnixMilliseconds);
        var parts = runs.GroupBy(run => (Part: run.Order!.LoadPart!.Index, run.Index)).ToList();
        var weight = parts.Sum(part => (long)job.Datacenters.MillionthsOf(part.Key.Part));
        var moved = parts.Where(part => part.Any(HasMoved)).Select(part => (
            Weight: job.Datacenters.MillionthsOf(part.Key.Part),
            Spans: SpansOf(workflow, part, began).ToList())).ToList();
        var (late, due, share, worst) = (Int128.Zero, Int128.Zero, 0, 0);
        foreach (var level in StagesOf(workflow).GroupBy(MeanOf).OrderByDescending(same => same.Key))
        {
            foreach (var stage in level)
            {
                due += weight * Between(workflow, stage.From, stage.To);
                foreach (var part in moved) late += part.Weight * Lacking(workflow, stage, part.Spans);
            }

            share = MissingLoad.Share(late, due);
            worst = Math.Max(worst, share);
        }

        return new LateLoad(worst, IsOfPeak: worst > share);

        Int128 MeanOf(Span stage) => Between(workflow, stage.From, stage.To) / (stage.To - stage.From);
    }

    private static IEnumerable<Span> StagesOf(WorkflowSpec workflow)
    {
        var (from, to) = (StartOf(workflow), 0L);
        foreach (var length in workflow.Stages.Select(one => one.Duration).DefaultIfEmpty(workflow.Duration))
        {
            to += length.Milliseconds;
            if (to > from) yield return new Span(from, to, Lag: 0);
            from = Math.Max(from, to);
        }
    }

    private static bool HasMoved(SlotWorkflow run) => run.Order?.LoadPart is { HasMoved: true };

    private static long StartOf(WorkflowSpec workflow) => workflow.WarmUp?.Milliseconds ?? 0;

    private static IEnumerable<Span> SpansOf(
        WorkflowSpec workflow, IEnumerable<SlotWorkflow> all, long? began)
    {
        // Datacenters never begin at the same moment, and only the lag of a move counts.
        began = all.Where(run => !HasMoved(run)).Min(run => run.Stats.Began?.UnixMilliseconds) ?? began;
        var place = StartOf(workflow);
        foreach (var run in all.OrderBy(run => run.Slot))
        {
            var from = (StartOf(workflow) + run.Stats.Began?.UnixMilliseconds - began) ?? place;
            yield return new Span(from, from + run.Stats.Ran.Milliseconds, from - place);
            place = Math.Max(StartOf(workflow), run.Moved?.Start.Place?.Milliseconds ?? 0);
        }
    }

    private static Int128 Lacking(WorkflowSpec workflow, Span stage, List<Span> spans)
    {
        var pieces = Math.Max(PiecesOfStageMin, Pieces / Math.Max(1, workflow.Stages.Count));
        var (step, lacking) = (((stage.To - stage.From) / pieces) + 1, Int128.Zero);
        for (var from = stage.From; from < stage.To; from += step)
        {
            var to = Math.Min(stage.To, from + step);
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
