using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A job's result is the sum of what its attempts did. Nothing counts twice, and only work after a
/// lost attempt's last report may be missing.</summary>
public sealed class ResultsConserved() : Checker("results-conserved", CheckerViews.Sent)
{
    private readonly SortedMap<(JobId Job, int Slot, int Workflow), AttemptKey> _newest = [];
    private readonly SortedKeys<JobId> _judged = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.StartAttempt { Attempt: var attempt }) return;
        var key = (attempt.Slot.Job, attempt.Slot.Slot, attempt.Workflow);
        if (!_newest.TryGetValue(key, out var newest) || newest < attempt) _newest[key] = attempt;
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        var job = response switch
        {
            ClientResponse.Status status => status.Job,
            ClientResponse.CancelAccepted cancelled => cancelled.Job,
            _ => null,
        };
        if (job is not { IsTerminal: true } || !_judged.Add(job.Id)) return;
        // An older client reports as its release did: without the datacenters that best effort left out.
        var countsLeftOut =
            job.State == JobState.Completed && (job.Rules >= VerdictRules.Counts || !host.IsOtherBuild);
        var truth = default(Sum);
        foreach (var slot in job.Slots)
        {
            if (slot.Outcome is { } outcome)
                truth = truth.With(Judge(job, slot.Slot, slot.Datacenter, outcome));
            else if (countsLeftOut) truth = truth.With(JudgeLeftOut(job, slot));
        }

        IsWhole(job);
        AddsUp(job, truth);
    }

    /// <summary>Compares each result of the slot with what its attempts did, and returns the sum.</summary>
    private Sum Judge(JobStatus job, int slot, string datacenter, SlotOutcome outcome)
    {
        var truth = default(Sum);
        var seen = new SortedKeys<int>();
        foreach (var result in outcome.Workflows)
        {
            var what = $"w{result.Workflow} of {job.Id}/{slot} in {datacenter}";
            Require(seen.Add(result.Workflow), $"{what} has two results");
            if (result.Attempts == 0) continue;
            // The last report of a lost datacenter has one sum for all attempts; whole-again judges it.
            var own = job.Slots[slot];
            if (job.HeirOf(own) is null && own.Moved?.Workflows[result.Workflow].IsDone != true)
                JudgeAttempts(job, slot, what, result);
            truth = truth.With(Sum.Of(result.Outcome.Stats));
            foreach (var earlier in result.Earlier) truth = truth.With(Sum.Of(earlier.Stats));
        }

        return truth;
    }

    /// <summary>Best effort keeps the last progress of a slot, which has one sum for all attempts.</summary>
    private Sum JudgeLeftOut(JobStatus job, SlotStatus slot)
    {
        foreach (var progress in slot.Workflows)
            JudgeAllUpTo(
                $"w{progress.Workflow} of {job.Id}/{slot.Slot}, which was left out,",
                _newest.GetValueOrDefault((job.Id, slot.Slot, progress.Workflow)), progress.Stats);
        return slot.Workflows.Aggregate(default(Sum), (sum, progress) => sum.With(Sum.Of(progress.Stats)));
    }

    private void JudgeAttempts(JobStatus job, int slot, string what, WorkflowResult result)
    {
        // If the worker is lost before the start is sent, the attempt never ran.
        var isStarted = _newest.TryGetValue((job.Id, slot, result.Workflow), out var newest);
        var mayBeUnsent = result.Outcome.State is AttemptState.Lost or AttemptState.Cancelled;
        Require(newest.Attempt == result.Attempts || (mayBeUnsent && newest.Attempt < result.Attempts),
            $"{what} counts attempt {result.Attempts}, the newest one is {newest}");
        if (!isStarted) return;
        var hasFiles = job.Spec.Workflows[result.Workflow].Files.Count > 0;
        Judge(
            what, newest with { Attempt = result.Attempts }, result.Worker, result.Outcome.State,
            result.Outcome.Stats, hasFiles);
        foreach (var (i, earlier) in result.Earlier.Index())
        {
            var attempt = newest with { Attempt = earlier.Attempt };
            if (i == 0 && earlier.Attempt > 1) JudgeAllUpTo(what, attempt, earlier.Stats);
            else Judge(what, attempt, earlier.Worker, earlier.State, earlier.Stats, hasFiles);
        }

        var requests = result.Earlier.Where(one => !one.IsResumed).Sum(one => one.Stats.Requests);
        Require(requests == result.Repeated.Requests,
            $"{what} repeated {result.Repeated.Requests} requests; its earlier attempts made {requests}");
    }

    /// <summary>After many handovers, one entry stands for the first attempts.</summary>
    private void JudgeAllUpTo(string what, AttemptKey last, AttemptStats stats)
    {
        var made = Enumerable.Range(1, last.Attempt)
            .SelectMany(number => World.Processes.Of(last with { Attempt = number }))
            .Sum(process => process.Load.Requests);
        Require(stats.Requests <= made,
            $"{what} counts {stats.Requests} requests up to {last}; they made {made}");
    }

    private void Judge(
        string what, AttemptKey attempt, string worker, AttemptState state, AttemptStats stats, bool hasFiles)
    {
        var processes = World.Processes.Of(attempt);
        // Its worker may have been lost before the start arrived, the job was cancelled meanwhile, or its
        // files did not arrive.
        var mayBeUnbegun = state is AttemptState.Lost or AttemptState.Cancelled
            || (hasFiles && state == AttemptState.Failed);
        if (mayBeUnbegun && processes.Count == 0)
        {
            Require(stats.Requests == 0, $"{what} counts requests of {attempt}, which never ran");
            return;
        }

        Require(processes.Count > 0, $"{what} has an outcome of {attempt}, which never ran");
        var process = processes[0];
        Require(process.Host.Id.Name == worker,
            $"{what} is said to have run on {worker}; it ran on {process.Host.Id}");
        var isWhole = process.Told is { } told
            && told.Requests == stats.Requests && told.Errors == stats.Errors;
        var made = process.Load.Requests;
        var mayLack = state is AttemptState.Lost or AttemptState.Cancelled;
        Require(isWhole || (mayLack && stats.Requests <= made),
            $"{what} counts {stats.Requests} requests, {stats.Errors} errors of {attempt}, which is {state}; "
            + $"it made {made} and told {process.Told?.Requests}");
        var isFine = process is { ExitCode: 0, Fault: null, IsStopped: false };
        Require(state != AttemptState.Completed || isFine,
            $"{what} is said to have completed; {attempt} ended with {process.ExitCode} {process.Fault}");
    }

    /// <summary>Checks the report's totals and the sums of its rows.</summary>
    private void AddsUp(JobStatus job, Sum truth)
    {
        var report = JobReport.Of(job);
        Same(job, "totals", truth, [report.Totals]);
        Same(job, "workflows", truth, report.Workflows);
        Same(job, "datacenters", truth, report.Datacenters);
        Same(job, "workers", truth, report.Workers);
    }

    private void Same(JobStatus job, string what, Sum truth, IReadOnlyList<ReportRow> rows)
    {
        var sum = rows.Aggregate(default(Sum), (total, row) => total.With(Sum.Of(row.Stats)));
        Require(sum == truth,
            $"the {what} of {job.Id} add up to {sum}; its attempts made {truth}");
    }

    private void IsWhole(JobStatus job)
    {
        foreach (var slot in job.Slots)
        {
            if (slot.Outcome is not { State: SlotState.Completed } outcome) continue;
            var completed = outcome.Workflows.Count(one => one.Outcome.State == AttemptState.Completed);
            Require(completed == job.Spec.Workflows.Count,
                $"slot {slot.Slot} of {job.Id} completed with {completed} workflows "
                + $"of {job.Spec.Workflows.Count}");
        }

        if (job.State != JobState.Completed) return;
        var count = job.Spec.Datacenters.Count;
        var usual = Math.Min(World.Plan.Options.Gate.BestEffort.DefaultMinDcs, count);
        var min = job.Spec.BestEffort is { Enabled: true } effort ? effort.MinDcs ?? usual : count;
        var slots = job.Slots.Count(slot => slot.Outcome?.State == SlotState.Completed);
        Require(slots >= min, $"{job.Id} completed with {slots} slots; it needs {min}");
    }

    // Added up independently, because the product's sums are what is tested.
    private readonly record struct Sum(
        long Requests, long Errors, long Dropped, long Bytes, long Latencies, long ErrorKinds)
    {
        public static Sum Of(AttemptStats stats) => new(
            stats.Requests,
            stats.Errors,
            stats.Dropped,
            stats.BytesReceived,
            stats.Latency.Buckets.Sum(bucket => bucket.Count),
            stats.ErrorKinds.Sum(kind => kind.Count));

        public Sum With(Sum other) => new(
            Requests + other.Requests,
            Errors + other.Errors,
            Dropped + other.Dropped,
            Bytes + other.Bytes,
            Latencies + other.Latencies,
            ErrorKinds + other.ErrorKinds);
    }
}
