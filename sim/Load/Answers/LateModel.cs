using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The load that the target lacked at its planned time, because a worker began or went on late.
/// </summary>
internal sealed class LateModel(JobStatus job, WorkflowLoad load)
{
    private const double ForgivenMs = 2000;

    // The result has whole milliseconds, and a sum over pieces is not exact.
    private const double RoundingMs = 20;
    private const double Rounding = 0.004;
    private const int PiecesOfStage = 100;

    public Interval FindShare()
    {
        if (load.Spec is not ({ Rate: not null } or { Vus: not null, Iterations: null })) return 0;
        var share = Interval.Between(FindShare(ForgivenMs + RoundingMs), FindShare(ForgivenMs - RoundingMs));
        // In a very short plan, one millisecond is more than that.
        var rounding = Math.Max(Rounding, 1 / (load.Plan.End - load.Plan.Start));
        return share.Most == 0 ? 0 : Interval.Larger(0, share.Widen(rounding));
    }

    // If all parts lag alike, the target gets the whole plan, and only later.
    private double FindShare(double forgivenMs)
    {
        var parts = load.Attempts.GroupBy(one => (one.Part, one.Index))
            .Select(same => (Weight: load.Weigh(same.First()), Spans: ListSpans([.. same], forgivenMs)))
            .ToList();
        if (parts.TrueForAll(part => part.Spans is [{ Lag: 0 }])) return 0;
        return Math.Min(FindWorst(0), FindWorst(parts.Min(part => part.Spans.LastOrDefault().Lag)));

        // The highest stages count by themselves, and then together with the next ones.
        double FindWorst(double lag)
        {
            var (lacking, due, worst) = (0.0, 0.0, 0.0);
            foreach (var level in load.Plan.Levels)
            {
                due += parts.Sum(part => part.Weight) * level.Sum(one => load.Plan.Between(one.From, one.To));
                lacking += parts.Sum(
                    part => part.Weight * level.Sum(one => SumLacking(one, part.Spans, lag)));
                worst = Math.Max(worst, lacking / due);
            }

            return worst;
        }
    }

    private double SumLacking((double From, double To) stage, List<Span> spans, double lag)
    {
        // Its iterations can end a load in the first seconds of a long stage.
        var pieces = load.Spec.Iterations is null ? PiecesOfStage : PiecesOfStage * 10;
        var (lacking, piece) = (0.0, (stage.To - stage.From) / pieces);
        for (var i = 0; i < pieces; i++)
        {
            var (from, to) = (stage.From + (i * piece), stage.From + ((i + 1) * piece));
            var made = spans.Sum(span => load.Plan.Between(
                Math.Max(from + lag, span.From) - span.Lag, Math.Min(to + lag, span.To) - span.Lag));
            lacking += Math.Max(0, load.Plan.Between(from, to) - made);
        }

        return lacking;
    }

    /// <param name="attempts">Of one worker's share, in their order.</param>
    private List<Span> ListSpans(List<CountedAttempt> attempts, double forgivenMs)
    {
        var (plan, spans) = (load.Plan, new List<Span>());
        var first = load.Stats.Min(one => one.Began?.UnixMilliseconds);
        // A wrong clock cannot make a pause longer than the job.
        var pauseMax =
            (job.Ended - job.Submitted)?.Milliseconds - attempts.Sum(one => one.Stats.Ran.Milliseconds);
        var (place, end, pause) = (plan.Start, plan.Start, 0.0);
        foreach (var (attempt, next) in attempts.Zip<CountedAttempt, CountedAttempt?>(
            [.. attempts[1..], null]))
        {
            var length = next is null ? plan.End - place : attempt.Stats.Ran.Milliseconds;
            if (length > 0)
            {
                var byClock = plan.Start + attempt.Stats.Began?.UnixMilliseconds - first - end;
                var late = Math.Max(pause, Math.Min(byClock ?? 0, pauseMax ?? double.MaxValue));
                var from = end + Math.Max(0, late - forgivenMs);
                spans.Add(new Span(from, from + length, from - place));
                end = from + length;
                pause = 0;
            }

            if (next?.Slot.Slot == attempt.Slot.Slot)
            {
                pause += Duration.Longer(attempt.Gap, attempt.Unknown).Milliseconds;
                place = attempt.IsRepeated ? plan.Start : Math.Min(plan.End, place + length);
            }
            else
            {
                place = Math.Max(
                    plan.Start, next?.Slot.Moved?.Workflows[attempt.Index].Start.Place?.Milliseconds ?? 0);
            }
        }

        return spans;
    }

    /// <summary>When a worker made load, and how far it was behind the plan.</summary>
    private readonly record struct Span(double From, double To, double Lag);
}
