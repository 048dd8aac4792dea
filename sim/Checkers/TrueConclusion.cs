using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A result tells the load that it lacks as unknown, and does not pass if that is more than a
/// twentieth. A load that left no numbers is not said to have gone on. A job that lost nothing
/// passes.</summary>
public sealed class TrueConclusion() : Checker("true-conclusion", CheckerViews.None)
{
    // Holds for every result. A job without a threshold is never inconclusive.
    private static readonly Threshold Any =
        new(ThresholdMetric.Requests, ThresholdOperator.AtLeast, 0, "requests >= 0");

    private static readonly Threshold AnyRate =
        new(ThresholdMetric.Rate, ThresholdOperator.AtLeast, 0, "rate >= 0");

    // Shorter than the pause of a part, and no window ends in a spike.
    private static readonly Duration Window = Duration.FromSeconds(20);

    private static readonly Duration Peak = Duration.FromSeconds(3);

    // The product lets each attempt be 2 seconds late. Clocks differ a little.
    private static readonly Duration Together = Duration.FromSeconds(1);
    private static readonly Duration Apart = Duration.FromSeconds(3);

    private readonly SortedKeys<JobId> _judged = [];

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: { State: JobState.Completed } job }) return;
        if (!_judged.Add(job.Id) || HasOlderBuild(FirstAsked(job.Spec.Name))) return;
        // A manager takes the age of an attempt that it inherits from the wall clock.
        if (Excuses(
            job.Id, job.Slots.Any(slot => IsHit(Harm.WallClocks, World.Now, Scope.WayTo(slot.Datacenter)))))
            return;

        var report = JobReport.Of(job with
        {
            Spec = job.Spec with { Thresholds = [Any] },
            MaxMissingLoad = JobDefaults.MaxMissingLoadMillionths,
        });
        var completed = job.Slots.Where(slot => slot.Outcome?.State == SlotState.Completed)
            .Select(slot => PartOf(job, slot.Slot)).ToList();
        var runs = report.Runs.Where(run => completed.Contains(PartOf(job, run.Slot)))
            .Where(run => job.Spec.Workflows[run.Index].MakesLoad).ToList();
        foreach (var workflow in runs.GroupBy(run => run.Workflow))
        {
            CameTogether(job, [.. workflow], report);
            var lost = workflow.Sum(run => Judge(job, run, report).Milliseconds * WeightOf(job, run));
            var known = workflow.Sum(run => run.Stats.Ran.Milliseconds * WeightOf(job, run));
            if (lost * 20 <= known + lost) continue;
            World.Coverage.Sometimes(Probe.MuchLoadUnknown);
            Require(report.Conclusion != JobConclusion.Passed,
                $"{job.Id} passes with {known} ms of workflow '{workflow.Key}'; {lost} ms more were lost");
        }

        if (job.Slots[^1].Moved is not null
            && !Excuses(
                job.Id, !TotalPlans.HasOneLoss(World.Plan)
                    && IsHit(Harm.Any, FirstAsked(job.Spec.Name), Scope.Cluster)))
        {
            if (report.Conclusion == JobConclusion.Passed) CameInTime(job);
            SkipsNothingKnown(job);
        }

        if (job.Slots[^1].Moved is not null) TellsNoHigherRate(job);

        var isWhole = !job.IsRestored && job.Slots[^1].Moved is null
            && runs.TrueForAll(run => run is { Attempts: 1, Stats.Requests: > 0 });
        // A real load can lack runs for reasons of its own.
        var isReal = World.Plan.Options.Workload.HasLoadMachines || job.Spec.Workflows[0].Tool is not null;
        var isDoubted = isReal
            ? report.Missing.Any(missing => missing.Cause == MissingCause.Unknown)
            : report.Missing.Any(missing => missing is { IsTolerated: false, Cause: not MissingCause.Late });
        Require(!isWhole || !isDoubted,
            $"{job.Id} lost no attempt, and is inconclusive: {string.Join("; ", report.Missing)}");
    }

    // Half the load for twice the time is not the load. Parts that ran together are not late.
    private void CameTogether(JobStatus job, List<SlotWorkflow> runs, JobReport report)
    {
        var workflow = job.Spec.Workflows[runs[0].Index];
        var times = new LoadInTime(
            workflow,
            [
                .. from run in runs
                   from process in World.Processes.Of(job.Id, run.Datacenter)
                   where process.Attempt.Slot.Slot == run.Slot && process.Attempt.Workflow == run.Index
                   select (process, WeightOf(job, run)),
            ],
            World.Now);
        var missing = report.Missing.FirstOrDefault(one => one.Workflow == workflow.Name);
        Require(missing?.Cause != MissingCause.Late || times.Spread > Together || runs.Exists(HasPaused),
            $"all parts of {job.Id} began within {times.Spread}, but {missing?.Text}");
        if (!LoadInTime.IsSteady(workflow) || report.Conclusion != JobConclusion.Passed) return;

        var parts = runs.DistinctBy(run => (PartOf(job, run.Slot), run.Index)).Sum(run => WeightOf(job, run));
        var slack = runs.Sum(run => WeightOf(job, run) * Math.Max(1, run.Attempts)) * Apart.Milliseconds;
        var planned = parts * workflow.Duration.Milliseconds;
        Require(times.Best + slack >= planned * 0.9m,
            $"{job.Id} passes with {times.Best / planned:0%} of workflow '{workflow.Name}' at one time");

        static bool HasPaused(SlotWorkflow run) => run.Attempts != 1;
    }

    // A part does not make its load twice as fast because two datacenters had it.
    private void TellsNoHigherRate(JobStatus job)
    {
        if (job.Spec.Workflows[0] is not { Rate: { } rate, Name: var name } workflow) return;
        if (workflow.Scenario is { Steps.Count: > 1 }) return;

        var spec = job.Spec with { Thresholds = [AnyRate with { Workflow = name }] };
        var told = JobReport.Of(job with { Spec = spec }).Thresholds[0].MeasuredMillionths ?? 0;
        var most = rate.Thousandths * 1000 * job.Spec.Datacenters.Copies;
        // Each worker can have one run more than its time allows.
        Require(told <= most * 5 / 4, $"{job.Id} tells {told} millionths of a request a second, of {most}");
    }

    // A move must not call the iterations missing that the result has.
    private void SkipsNothingKnown(JobStatus job)
    {
        foreach (var (workflow, moved) in job.Spec.Workflows.Zip(job.Slots[^1].Moved?.Workflows ?? []))
            Require(workflow.Iterations is null || moved.Start.Done - moved.Start.Skipped >= moved.Requests,
                $"{job.Id} skips {moved.Start.Skipped} of {moved.Start.Done} iterations, and has "
                + $"{moved.Requests} of them");
    }

    // A part that makes up for its pause later is not the total, and two halves of a spike are no spike.
    private void CameInTime(JobStatus job)
    {
        var (places, workflow) = (job.Spec.Datacenters, job.Spec.Workflows[0]);
        if (places.Count == 1 || job.Spec.BestEffort is not null) return;
        if (workflow is not { Rate: not null, WarmUp: null }) return;
        var times = job.Slots.Select(slot => slot.Datacenter).Distinct()
            .SelectMany(datacenter => World.Processes.Of(job.Id, datacenter))
            .Where(process => process.Workflow.Name == workflow.Name)
            .SelectMany(process => process.Machine?.Runs.Select(run => run.At) ?? []).Order().ToList();
        var began = World.Processes.Of(job.Id, job.Slots[0].Datacenter)
            .Select(process => process.StartedAt).Append(times[0]).Min();
        var windows = times.CountBy(at => (at - began).Milliseconds / Window.Milliseconds);
        var inTime = windows.Sum(one => Math.Min(one.Value, DueIn(Window * one.Key, Window)));
        var planned = DueIn(Duration.Zero, workflow.Duration);
        // A twentieth is tolerated, and workers begin at different times.
        Require(inTime >= planned * 0.935m, $"{job.Id} passes with {inTime} of {planned} runs in their time");
        var peak = Enumerable.Range(0, (int)(workflow.Duration.Milliseconds / 1000))
            .Max(second => DueIn(Duration.FromSeconds(second), Peak));
        var busiest = times.Index().Max(first =>
            times.Skip(first.Index).TakeWhile(at => at < first.Item + Peak).Count());
        Require(busiest >= (peak * 0.9m) - 1, $"{job.Id} passes with {busiest} of {peak} runs at its peak");

        decimal DueIn(Duration from, Duration length) => DueBefore(from + length) - DueBefore(from);

        decimal DueBefore(Duration time) => places.Copies * Math.Min(
            Math.Ceiling(WithinTotal.AreaOf(workflow, time)), workflow.Iterations ?? int.MaxValue);
    }

    private static int PartOf(JobStatus job, int slot) => job.Slots[slot].Moved?.Part ?? slot;

    private static decimal WeightOf(JobStatus job, SlotWorkflow run) =>
        job.Spec.Datacenters is { Shares.Count: > 0 } total
            ? total.MillionthsOf(PartOf(job, run.Slot)) / 1_000_000m
            : 1;

    /// <summary>Returns for how long the target surely got load that the result lacks.</summary>
    private Duration Judge(JobStatus job, SlotWorkflow run, JobReport report)
    {
        var what = $"w{run.Index} of {job.Id} in {run.Datacenter}";
        List<SimProcess> processes =
        [
            .. World.Processes.Of(job.Id, run.Datacenter).Where(one => one.Attempt.Slot.Slot == run.Slot)
                .Where(process => process.Attempt.Workflow == run.Index && process.Load.Requests > 0),
        ];
        var made = processes.Aggregate(Duration.Zero, (sum, process) => sum + LoadTimeOf(process));
        // Clocks differ in speed, and a simulated workload reports less often than a real one.
        var interval = World.Plan.Options.Workload.ReportInterval;
        var slack = (made / 10) + (interval * run.Earlier.Count);
        if (processes is [.., { IsCutShort: true }] && run.Unknown > Duration.Zero)
            slack += Duration.Longer(interval - ProgressPace.IntervalOf(parts: 1), Duration.Zero);
        var lost = Duration.Longer(made - run.Stats.Ran - slack, Duration.Zero);
        Require(run.Unknown >= lost,
            $"{what} has {run.Stats.Ran} of the {made} of its load, and tells only {run.Unknown} as unknown");
        var isStartedAgain = run.Earlier.Count == run.Attempts - 1 && run.Earlier.Any(earlier =>
            earlier.Stats.Ran == Duration.Zero && processes.Exists(process =>
                process.Attempt.Attempt == earlier.Attempt && process.Told is null));
        if (isStartedAgain && report.Runs.Count(other => other.Attempts > 1) == 1)
            Require(!report.Notes.Any(note => note.Contains("went on where", StringComparison.Ordinal)),
                $"{what} started again, and its notes say that it went on");
        return lost;
    }

    private Duration LoadTimeOf(SimProcess process)
    {
        var ran = Instant.Sooner(process.EndedAt, World.Now) - process.StartedAt;
        // The load of a rate ends when its last iteration begins. A first step can be sent often, or never.
        if (process is { Workflow: { Rate: not null, Iterations: { } all } own, Machine.Runs: { } runs })
            ran = runs.Take((int)own.OwnOf(all)).Select(run => run.At - process.StartedAt).LastOrDefault();
        var warmUp = process.Workflow.WarmUp ?? Duration.Zero;
        return Duration.Longer(Duration.Shorter(ran, process.Workflow.Duration) - warmUp, Duration.Zero);
    }
}
