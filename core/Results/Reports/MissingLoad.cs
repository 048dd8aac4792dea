using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Why load is missing.</summary>
public enum MissingCause : byte
{
    Dropped,
    NoSession,
    SlowSetup,
    NoRows,
    NoConnection,
    HeldBack,
    Unfinished,
    FailedRuns,
    Unknown,
    NeverRan,
    Late,
}

/// <summary>How much of a workflow's load was not sent or is unknown.</summary>
/// <remarks>Each workflow is judged by itself, because users and rates have no common unit, and a large
/// workflow must not hide that a small one never ran.</remarks>
/// <param name="Millionths">Its share of the load that the job describes.</param>
/// <param name="Cause">Of most of it.</param>
/// <param name="Text">The same in words.</param>
/// <param name="IsTolerated">Whether the job's thresholds still prove something.</param>
public sealed record MissingLoad(
    string Workflow, int Millionths, MissingCause Cause, string Text, bool IsTolerated)
{
    private const int Whole = JobLimits.MillionthsMax;

    // The share of their time that users may spend in setups that succeed.
    private const int SetupsMax = Whole / 4;

    /// <summary>One entry for each workflow of a completed job that lacks load, the worst first.</summary>
    /// <param name="runs">Only those of datacenters that completed. The others are for <c>bestEffort</c> to
    /// allow.</param>
    /// <param name="tolerance">In millionths; null for a job that was stored without one.</param>
    internal static List<MissingLoad> In(
        JobSpec job, IEnumerable<SlotWorkflow> runs, int? tolerance, bool isRestored) =>
    [
        .. runs.Where(run => job.Workflows[run.Index].MakesLoad)
            .GroupBy(run => run.Index - run.Part.Index)
            .Select(same => Of(
                job.Workflows[same.Key].Name, [.. GapsOf(job, same.Key, [.. same], isRestored)],
                tolerance ?? JobDefaults.MaxMissingLoadMillionths))
            .OfType<MissingLoad>()
            .OrderBy(missing => missing.IsTolerated ? 1 : 0).ThenByDescending(missing => missing.Millionths),
    ];

    private static MissingLoad? Of(string workflow, List<Gap> gaps, int tolerance)
    {
        var share = Math.Min(Whole, gaps.Sum(gap => gap.Millionths));
        if (share == 0) return null;
        var isTolerated = Math.Min(Whole, gaps.Where(gap => !gap.IsJudged).Sum(gap => gap.Millionths))
            <= tolerance;
        // A cause that hardly matters would only hide the others. So would one that the job accepts.
        gaps.RemoveAll(gap => gap.IsJudged && !isTolerated);
        var least = gaps.Max(gap => gap.Millionths) / 10;
        List<Gap> main =
            [.. gaps.Where(gap => gap.Millionths > least).OrderByDescending(one => one.Millionths)];
        if (main.Find(gap => gap.Cause == MissingCause.NeverRan) is { } never)
        {
            var cause = main.Find(gap => gap.Cause == MissingCause.FailedRuns) ?? never;
            var why = cause == never ? "" : $": {cause.Text}";
            return new MissingLoad(workflow, share, cause.Cause, never.Text + why, isTolerated);
        }

        var unknown = main.Count(gap => gap.Cause == MissingCause.Unknown);
        var unsent = main.Exists(gap => gap.Cause == MissingCause.Late) ? "not sent on time" : "not sent";
        var (upTo, what) = unknown == 0 ? ("", $"was {unsent}")
            : ("up to ", unknown == main.Count ? "is unknown" : $"was {unsent} or is unknown");
        var load = main.Exists(gap => gap.IsOfPeak) ? "peak load" : "load";
        var text = $"{upTo}{Percent(share)} of the {load} of workflow '{workflow}' {what}: "
            + string.Join(", and ", main.Select(gap => gap.Text));
        return new MissingLoad(workflow, share, main[0].Cause, text, isTolerated);
    }

    private static IEnumerable<Gap> GapsOf(JobSpec job, int index, List<SlotWorkflow> runs, bool isRestored)
    {
        var workflow = job.Workflows[index];
        // A threshold of the whole job can hold only because other workflows dilute this one.
        List<Threshold> limits =
        [
            .. job.Thresholds.Where(one => (one.Workflow ?? workflow.Name) == workflow.Name)
                .Where(one => one.Metric is ThresholdMetric.Dropped or ThresholdMetric.DropRate
                    or ThresholdMetric.ErrorRate or ThresholdMetric.CheckRate)
                .Where(one => !ThresholdVerdict.Of(one, job, runs).IsCrossed),
        ];
        var steps = StepCounts.Of(workflow, runs);
        var unsent = runs.Select(run => run.Stats.Unsent).Aggregate(UnsentLoad.Merge);
        var (dropped, due) = (runs.Sum(run => run.Stats.Dropped), runs.Sum(run => run.DueIn(job)));
        var late = LateLoad.In(job, workflow, runs);
        // A lost datacenter's silence is unknown time, skipped iterations and late load, and counts once.
        var (silence, left) = (UnknownIn(job, runs, run => run.Moved is not null), OfRunsLeft(job, runs));
        var skipped = workflow.Iterations is null ? 0 : left.Millionths;
        return
        [
            new(Share(dropped, due), MissingCause.Dropped, "requests were due and dropped")
            {
                IsJudged = limits.Exists(IsOnDrops),
            },
            .. OfUsers(unsent),
            OfSlowSetups(workflow, unsent),
            left with { Millionths = left.Millionths - Math.Min(silence, skipped) },
            .. steps is null ? [] : OfFailedRuns(steps, limits),
            OfUnknown(job, runs, isRestored),
            new(Math.Max(0, late.Millionths - Math.Max(silence, skipped)), MissingCause.Late,
                "the part of a lost datacenter came later") { IsOfPeak = late.IsOfPeak },
            .. NeverRan(workflow, runs, steps).Select(text => new Gap(Whole, MissingCause.NeverRan, text)),
        ];
    }

    private static IEnumerable<Gap> OfUsers(UnsentLoad? unsent) => unsent is not { UserTime: var all } ? [] :
    [
        new(Share(unsent.WithoutSession, all), MissingCause.NoSession, "the setup of users failed"),
        new(Share(unsent.WithoutRows, all), MissingCause.NoRows, "a data file had no rows left for users"),
        new(Share(unsent.WithoutConnection, all), MissingCause.NoConnection, "users got no connection"),
        new(Share(unsent.HeldBack, all), MissingCause.HeldBack, "the workflow's budget held its ramp"),
        new(Share(unsent.AfterEnd, all), MissingCause.Unfinished, "its tool ended before the duration"),
    ];

    // Setups are part of the duration, but no threshold sees them. With iterations they cost no runs.
    private static Gap OfSlowSetups(WorkflowSpec workflow, UnsentLoad? unsent)
    {
        var share = workflow.Iterations is null ? Share(unsent?.InSetup ?? 0, unsent?.UserTime ?? 0) : 0;
        return new Gap(
            Math.Max(0, share - SetupsMax), MissingCause.SlowSetup,
            $"users spent {Percent(share)} of their time in their setup");
    }

    private static Gap OfRunsLeft(JobSpec job, List<SlotWorkflow> runs)
    {
        var (left, planned) = (0L, 0L);
        foreach (var same in runs.GroupBy(run => (run.PartName, run.Index)))
        {
            var workflow = job.Workflows[same.Key.Index] with { LoadPart = same.First().Order?.LoadPart };
            var iterations = workflow.Iterations is { } all ? workflow.OwnOf(all) : (long?)null;
            var own = workflow.PlannedRuns ?? iterations ?? 0;
            // A move leaves out the iterations that the lost datacenter may have done.
            var undone = iterations is { } wanted && same.Any(run => run.Moved is not null)
                ? wanted - same.SelectMany(run => run.Parts).Sum(attempt => attempt.Stats.Runs ?? 0)
                : same.Sum(run => run.Stats.Unsent?.Runs ?? 0);
            // A rate may have no time for all its iterations. Then the job does not describe the others.
            left += Math.Max(0, undone - ((iterations ?? own) - own));
            planned += own;
        }

        var (cause, text) = runs.Exists(run => run.Stats.ErrorKinds.Any(kind => kind.IsAboutRows))
            ? (MissingCause.NoRows, "a data file had no rows left for iterations")
            : job.Workflows[runs[0].Index].Iterations is null
                ? (MissingCause.NoSession, "no user had a session for the last iterations")
                : (MissingCause.Unfinished, "it ended before all its iterations were done");
        return new Gap(Share(left, planned), cause, text);
    }

    // A step that fails ends its run. A threshold on such failures says how many the job accepts.
    private static IEnumerable<Gap> OfFailedRuns(StepCounts steps, List<Threshold> limits)
    {
        var skipped = steps.SkippedAfterErrors().ToList();
        var all = steps.Requests + skipped.Aggregate(Int128.Zero, (sum, one) => sum + one.Requests);
        foreach (var same in skipped.GroupBy(one => limits.Exists(limit => IsOnFailures(limit, one.Step))))
        {
            var most = same.MaxBy(one => one.Requests).Step.Name;
            var requests = same.Aggregate(Int128.Zero, (sum, one) => sum + one.Requests);
            var text = $"iterations ended early when step '{most}' failed";
            yield return new Gap(Share(requests, all), MissingCause.FailedRuns, text) { IsJudged = same.Key };
        }
    }

    private static int UnknownIn(JobSpec job, List<SlotWorkflow> runs, Func<SlotWorkflow, bool> counts)
    {
        var (all, unknown) = (Int128.Zero, Int128.Zero);
        foreach (var run in runs)
        {
            // A second of a larger share is more load.
            Int128 weight = run.Order?.LoadPart is { } part ? job.Datacenters.MillionthsOf(part.Index) : 1;
            all += weight * (run.Stats.Ran.Milliseconds + run.Unknown.Milliseconds);
            if (counts(run)) unknown += weight * run.Unknown.Milliseconds;
        }

        return Share(unknown, all);
    }

    private static Gap OfUnknown(JobSpec job, List<SlotWorkflow> runs, bool isRestored)
    {
        // The earlier cluster may have made the whole load.
        var (share, text) = isRestored
            ? (Whole / 2, "it may have run before the cluster was restored")
            : (UnknownIn(job, runs, _ => true), "an attempt was lost with requests that it had not reported");
        return new Gap(share, MissingCause.Unknown, text);
    }

    private static IEnumerable<string> NeverRan(
        WorkflowSpec workflow, List<SlotWorkflow> runs, StepCounts? steps)
    {
        if (workflow.Scenario is null
            && runs.TrueForAll(run => run.Stats is { Requests: 0, WorksWithoutRequests: false }))
            yield return $"workflow '{workflow.Name}' made no request";
        if (steps?.NeverRan() is [_, ..] names)
            yield return $"{UnusedSteps.Named(names)} of workflow '{workflow.Name}' never ran";
        // These stand in for the count of a release that has none.
        var good = runs.Sum(run => (run.Stats.Traffic?.Of(Phase.Run).Count ?? 0) - run.Stats.Errors);
        // The duration can end before maxRounds fails a run.
        var polls = steps?.All.FindAll(step => step is { Spec.Poll: not null, Requests: > 0 });
        if (polls?.Find(step => (step.Held ?? good) <= 0) is { } polled)
            yield return $"the until of step '{polled.Spec.Name}' in workflow '{workflow.Name}' never held";
    }

    private static bool IsOnDrops(Threshold limit) =>
        limit is { Metric: ThresholdMetric.Dropped or ThresholdMetric.DropRate, WantsLess: true };

    private static bool IsOnFailures(Threshold limit, StepSpec step) =>
        (limit.Step ?? step.Name) == step.Name
        && (limit is { Metric: ThresholdMetric.ErrorRate, WantsLess: true }
            || (limit is { Metric: ThresholdMetric.CheckRate, WantsLess: false, Check: null }
                && step.Checks.Count > 0));

    // Rounded up, so that a tolerance of 0% tolerates nothing.
    internal static int Share(Int128 part, Int128 all) =>
        part <= 0 || all <= 0 ? 0 : (int)Int128.Min(Whole, ((part * Whole) + all - 1) / all);

    private static string Percent(int millionths) => millionths < 1000
        ? "less than 0.1%"
        : string.Create(CultureInfo.InvariantCulture, $"{millionths / 10_000m:0.#}%");

    private sealed record Gap(int Millionths, MissingCause Cause, string Text)
    {
        /// <summary>Whether a threshold says how much of it the job accepts.</summary>
        public bool IsJudged { get; init; }

        public bool IsOfPeak { get; init; }
    }
}
