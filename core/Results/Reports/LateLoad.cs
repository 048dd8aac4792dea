using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Finds the load that the target lacked at its planned time, because a part lags behind after a
/// retry, a move or a wait for cores. Two halves of a spike that come one after the other are no spike.
/// </summary>
internal static class LateLoad
{
    // The plan is compared in so many pieces, and each stage in some at least.
    private const int Pieces = 1000;
    private const int PiecesOfStageMin = 8;

    /// <param name="runs">Of one workflow.</param>
    public static LoadGap Find(JobStatus job, WorkflowSpec workflow, List<SlotWorkflow> runs)
    {
        var parts = ListParts(job, workflow, runs, (same, began) => ListSpans(job, workflow, same, began));
        // If all parts lag, the target gets the rest of the plan whole, and only later.
        var lagOfAll = parts.Select(part => part.Spans.LastOrDefault().Lag).DefaultIfEmpty().Min();
        return CreateGap(workflow, runs, parts, lagOfAll);
    }

    /// <summary>Empty unless the workflow plans its load over time.</summary>
    private static List<Part> ListParts(
        JobStatus job, WorkflowSpec workflow, List<SlotWorkflow> runs,
        Func<List<SlotWorkflow>, long?, IEnumerable<Span>> listSpans)
    {
        if (workflow is not ({ Rate: not null } or { Vus: not null, Iterations: null })) return [];
        var began = runs.Min(run => run.Stats.Began?.UnixMilliseconds);
        return
        [
            .. from same in runs.OrderBy(run => run.Slot).GroupBy(run => (run.PartName, run.Index))
               select new Part(same.First().WeightIn(job.Spec), [.. listSpans([.. same], began)]),
        ];
    }

    private static LoadGap CreateGap(
        WorkflowSpec workflow, List<SlotWorkflow> runs, List<Part> parts, long lagOfAll)
    {
        var text = runs.Exists(HasMoved) ? "the part of a lost datacenter came later"
            : runs.Exists(run => run.Attempts > 1) ? "a retry came later"
            : "some workers began later than others";
        if (parts.Count == 0) return new LoadGap(0, MissingCause.Late, text);
        var (worst, ofAll) = ((long[])[0, lagOfAll]).Distinct().Min(lag => SumLacking(workflow, parts, lag));
        return new LoadGap(worst, MissingCause.Late, text)
        {
            PeakFactor = worst > ofAll ? (decimal)worst / ofAll : null,
        };
    }

    // The highest stages are also judged by themselves, so that a long test cannot hide a short spike.
    private static (int Worst, int OfAll) SumLacking(WorkflowSpec workflow, List<Part> parts, long lag)
    {
        var whole = new Span(GetStart(workflow), workflow.Duration.Milliseconds, Lag: 0);
        var lagging = parts.FindAll(part => part.Spans is not [var only] || only != whole);
        var (late, due, share, worst) = (Int128.Zero, Int128.Zero, 0, 0);
        foreach (var level in PlannedLoad.Levels(workflow))
        {
            foreach (var (from, to) in level)
            {
                due += parts.Sum(part => (long)part.Weight) * PlannedLoad.Capped(workflow, from, to);
                foreach (var part in lagging)
                    late += part.Weight * SumLacking(workflow, from, to, part, lag);
            }
            share = LoadGap.Share(late, due);
            worst = Math.Max(worst, share);
        }
        return (worst, share);
    }

    /// <param name="lag">By how much later the plan begins.</param>
    private static Int128 SumLacking(WorkflowSpec workflow, long start, long end, Part part, long lag)
    {
        var pieces = Math.Max(PiecesOfStageMin, Pieces / Math.Max(1, workflow.Stages.Count));
        var (step, lacking) = (((end - start) / pieces) + 1, Int128.Zero);
        for (var from = start; from < end; from += step)
        {
            var to = Math.Min(end, from + step);
            var due = PlannedLoad.Capped(workflow, from, to);
            foreach (var span in part.Spans)
                due -= PlannedLoad.Capped(
                    workflow, Math.Max(from + lag, span.From) - span.Lag,
                    Math.Min(to + lag, span.To) - span.Lag);
            lacking += Int128.Max(0, due);
        }
        return lacking;
    }

    private static bool HasMoved(SlotWorkflow run) => run.Order?.LoadPart is { HasMoved: true };

    private static long GetStart(WorkflowSpec workflow) => workflow.WarmUp?.Milliseconds ?? 0;

    /// <param name="began">When the first part began, by the clock of its worker.</param>
    private static List<Span> ListSpans(
        JobStatus job, WorkflowSpec workflow, List<SlotWorkflow> slots, long? began)
    {
        // Workers' clocks can differ. A part cannot have paused for longer than the job had time.
        var took = (job.Ended - job.Submitted)?.Milliseconds ?? int.MaxValue;
        var pauseMax = took - slots.Sum(run => run.Stats.Ran.Milliseconds);
        var (start, spans) = (GetStart(workflow), new List<Span>());
        var (ofSlot, place, to, pause) = (0L, start, start, 0L);
        foreach (var run in slots)
        {
            foreach (var earlier in run.Earlier)
            {
                Add(earlier.Stats, earlier.Stats.Ran.Milliseconds);
                pause += Duration.Longer(earlier.Gap, earlier.Unknown).Milliseconds;
                place = Math.Max(start, ofSlot + (earlier.Next?.Place?.Milliseconds ?? 0));
            }
            // The load that the last attempt does not make is not late, and has its own label.
            var (last, isLast) = (run.Parts[^1].Stats, run.Moved is not { IsDone: false });
            Add(last, isLast ? workflow.Duration.Milliseconds - place : last.Ran.Milliseconds);
            ofSlot = run.Moved?.Start.Place?.Milliseconds ?? 0;
            place = Math.Max(start, ofSlot);
        }
        return spans;

        void Add(AttemptStats stats, long length)
        {
            if (length <= 0) return;
            var byClock = Math.Min((start + stats.Began?.UnixMilliseconds - began - to) ?? 0, pauseMax);
            var from = to + Math.Max(0, Math.Max(pause, byClock) - LoadBalance.Slack.Milliseconds);
            spans.Add(new Span(from, from + length, from - place));
            (to, pause) = (from + length, 0);
        }
    }

    /// <summary>What one worker had at the start.</summary>
    private sealed record Part(int Weight, List<Span> Spans);

    /// <summary>When it made load, in milliseconds of the plan, and how far it was behind.</summary>
    private readonly record struct Span(long From, long To, long Lag);
}
