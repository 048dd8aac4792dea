using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Finds a threshold that can no longer hold while its job runs.</summary>
/// <remarks>Adds the requests that are still to come, each as the threshold wants it: answered at once for
/// <c>p95Ms &lt; 200</c>. If the threshold is crossed all the same, it is lost. With a rate, the number of
/// these requests is known. Otherwise the users are expected to go on as they did so far.</remarks>
public static class LostThreshold
{
    /// <summary>More requests than a job makes: as many as needed.</summary>
    private const long Unknown = 1L << 40;

    /// <summary>First responses are often slow, so they do not tell how many will follow.</summary>
    private static readonly Duration EstimateAfter = Duration.FromSeconds(10);

    /// <summary>The first lost threshold with <c>abort</c>, with what was measured; null if there is
    /// none.</summary>
    public static ThresholdVerdict? In(JobStatus status)
    {
        if (!status.Spec.Thresholds.Any(threshold => threshold.Abort)) return null;
        var runs = status.Slots.SelectMany(slot => RunsOf(status, slot)).ToList();
        // Everything has ended, so the result decides.
        if (runs.All(run => run.Left == 0)) return null;
        return status.Spec.Thresholds
            .Where(threshold => threshold.Abort && !status.Spec.IsOnAfter(threshold))
            .Where(threshold => IsLost(threshold, status, runs))
            .Select(threshold => ThresholdVerdict.Of(threshold, status, runs.Select(run => run.Run)))
            .FirstOrDefault();
    }

    /// <summary>What the client is told, such as <c>threshold crossed after 12s: p95Ms &lt; 200, measured
    /// 350</c>.</summary>
    public static string Describe(ThresholdVerdict verdict, Duration after)
    {
        var measured = verdict.MeasuredMillionths is { } millionths
            ? ((decimal)millionths / 1_000_000m).ToString("0.######", CultureInfo.InvariantCulture)
            : "nothing";
        var seconds = Duration.FromSeconds(after.Milliseconds / 1000);
        return JobLimits.Clip(
            $"threshold crossed after {seconds}: {verdict.Threshold.Described}, measured {measured}"
            + (verdict.WorstStep is { } step ? $" in '{step}'" : ""));
    }

    private static bool IsLost(Threshold threshold, JobStatus job, List<(SlotWorkflow Run, long Left)> runs)
    {
        var spec = job.Spec;
        if (threshold.IsForEachStep)
            return ThresholdScope.Split(threshold, spec, runs.Select(run => run.Run))
                .Any(single => IsCrossedNow(single, job, runs) && IsLost(single, job, runs));
        if (threshold.Stage is { } stage)
            return IsCrossedNow(threshold, job, runs)
                && (threshold.StaysCrossed
                    || runs.TrueForAll(run => run.Left == 0 || IsPast(stage, spec, run.Run)));
        if (threshold.Metric == ThresholdMetric.Errors && threshold.WantsLess)
            return IsCrossedNow(threshold, job, runs);
        if (threshold.OwnMetric is not null && !IsFinal(threshold, job, runs)) return false;
        var best = runs.SelectMany(run => ThresholdScope.Of(threshold, [run.Run]).Select(scoped => scoped with
        {
            Stats = Best(threshold, scoped.Stats, RestOf(scoped.Stats, run.Run.Stats, run.Left)) with
            {
                Ran = run.Left == 0
                    ? scoped.Stats.Ran
                    : Duration.Longer(
                        scoped.Stats.Ran, MeasuredTimeOf(run.Run.Order ?? spec.Workflows[run.Run.Index])),
            },
        }));
        return ThresholdVerdict.Of(threshold, ThresholdScope.Sum(spec, [.. best])).IsCrossed;
    }

    private static bool IsCrossedNow(
        Threshold threshold, JobStatus job, List<(SlotWorkflow Run, long Left)> runs) =>
        ThresholdVerdict.Of(threshold, job, runs.Select(run => run.Run))
            is { IsCrossed: true, MeasuredMillionths: not null };

    /// <summary>Whether all requests of these stages have ended. A retry can go through them again.</summary>
    private static bool IsPast(string stage, JobSpec spec, SlotWorkflow run)
    {
        var workflow = spec.Workflows[run.Index];
        var stages = NamedStages.Of(workflow);
        var ended = (workflow.WarmUp ?? Duration.Zero) + run.Stats.Ran - (workflow.Http?.Timeout
            ?? Duration.Zero);
        return stages.TimeIn(stage, run.Attempts <= 1 ? ended : Duration.Zero) == stages.TimeIn(
            stage, workflow.Duration);
    }

    // Nobody knows how many values a script will add, or how large they are.
    private static bool IsFinal(
        Threshold threshold, JobStatus job, List<(SlotWorkflow Run, long Left)> runs) =>
        threshold.StaysCrossed
        && ThresholdVerdict.Of(threshold, job, runs.Select(run => run.Run)).MeasuredMillionths is not null;

    /// <summary>Every workflow of a slot, with the requests that are still to come.</summary>
    private static IEnumerable<(SlotWorkflow Run, long Left)> RunsOf(JobStatus status, SlotStatus slot)
    {
        if (slot.Outcome is not null) return SlotWorkflows.Of(status, slot).Select(run => (run, 0L));
        return status.WorkflowsOf(slot).Select((workflow, i) =>
        {
            var progress = slot.Workflows.FirstOrDefault(known => known.Workflow == i)
                ?? new WorkflowProgress(i, WorkflowPhase.Waiting, "", AttemptStats.None);
            return (SlotWorkflow.Of(slot, workflow, progress), RestOf(workflow, progress));
        });
    }

    private static long RestOf(WorkflowSpec workflow, WorkflowProgress progress)
    {
        var stats = progress.Stats;
        // An attempt that follows another begins with the first request again, unless it resumes.
        var isFirst = progress is { Phase: WorkflowPhase.Running }
            and ({ Attempt: <= 1 } or { RetriedFrom.Nanoseconds: > 0 });
        if (progress.Phase == WorkflowPhase.Ended || !workflow.MakesLoad) return 0;
        if (workflow.PlannedRequests is { } planned)
            return isFirst ? Math.Max(0, planned - stats.Requests - stats.Dropped) : planned;
        if (!isFirst || stats.Ran < EstimateAfter) return Unknown;
        // A script can make checks and metrics without requests.
        if (workflow.Tool is not null && stats.Requests == 0) return Unknown;
        var warmUp = workflow.WarmUp ?? Duration.Zero;
        var before = PlannedLoad.Until(workflow, warmUp + stats.Ran);
        var done = before - PlannedLoad.Until(workflow, warmUp);
        var rest = PlannedLoad.Until(workflow, workflow.Duration) - before;
        return done == 0 ? Unknown : Share(stats.Requests, rest, done);
    }

    private static Duration MeasuredTimeOf(WorkflowSpec workflow) =>
        workflow.Duration - (workflow.WarmUp ?? Duration.Zero);

    /// <summary>How many of the requests to come are in the scope of a threshold.</summary>
    private static long RestOf(AttemptStats scoped, AttemptStats all, long rest)
    {
        if (rest is 0 or Unknown) return rest;
        return scoped.Requests == 0 && all.Requests > 0 ? Unknown
            : scoped.Requests == all.Requests ? rest
            : Share(rest, scoped.Requests, all.Requests);
    }

    /// <summary>The numbers after so many more requests, each as the threshold wants it.</summary>
    private static AttemptStats Best(Threshold threshold, AttemptStats now, long rest) =>
        threshold.Metric switch
        {
            _ when rest == 0 || threshold.OwnMetric is not null => now,
            _ when threshold.Phase is { } phase => WithPhase(now, phase, rest, BestMicroseconds(threshold)),
            ThresholdMetric.IterationErrorRate => AttemptStats.Sum([now, AttemptStats.None with
            {
                Iterations = threshold.WantsLess ? new(Completed: rest) : new(Failed: rest),
            }]),
            ThresholdMetric.CheckRate => WithChecks(now, rest, arePassed: !threshold.WantsLess),
            ThresholdMetric.Requests or ThresholdMetric.Rate or ThresholdMetric.Dropped
                when threshold.WantsLess => now,
            ThresholdMetric.Dropped or ThresholdMetric.DropRate when !threshold.WantsLess =>
                now with { Dropped = now.Dropped + rest },
            ThresholdMetric.ErrorRate or ThresholdMetric.Errors when !threshold.WantsLess =>
                now with { Requests = now.Requests + rest, Errors = now.Errors + rest },
            _ => WithResponses(now, rest, BestMicroseconds(threshold)),
        };

    private static long BestMicroseconds(Threshold threshold) =>
        threshold.WantsLess ? 0 : HistogramBuckets.LatencyMax / 1000;

    // A large report can lack the phases of its requests so far. A response can have any number of events.
    private static AttemptStats WithPhase(AttemptStats now, Phase phase, long rest, long microseconds)
    {
        var requests = rest + Math.Max(0, now.Requests - (now.Traffic?.Requests ?? 0));
        var count = phase >= Phase.BetweenEvents ? Unknown : requests;
        var lengths = LatencyHistogram.From([(microseconds, count)]);
        var best = new TrafficStats(requests, 0, 0, [new PhaseStats(phase, lengths)], []);
        if (phase >= Phase.Run) best = best with { Phases = [], Spans = best.Phases };
        return now with { Requests = now.Requests + rest, Traffic = TrafficStats.Merge(now.Traffic, best) };
    }

    private static AttemptStats WithResponses(AttemptStats now, long count, long microseconds) => now with
    {
        Requests = now.Requests + count,
        Succeeded = now.Succeeded.Merge(LatencyHistogram.From([(microseconds, count)])),
    };

    private static AttemptStats WithChecks(AttemptStats now, long rest, bool arePassed)
    {
        var known = now.Checks.Sum(check => check.Passed + check.Failed);
        var more = known == 0 || rest == Unknown ? Unknown : Share(rest, known, now.Requests);
        var added = new CheckCount("", "", arePassed ? more : 0, arePassed ? 0 : more);
        return now with { Checks = [.. now.Checks, added] };
    }

    // Rounded up, in favour of the threshold.
    private static long Share(long count, Int128 part, Int128 all) =>
        all == 0 ? Unknown : (long)Int128.Min(Unknown, ((count * part) + all - 1) / all);
}
