using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Ledgers.Gate;

/// <content>A job's <c>before</c> and <c>after</c> steps. Each runs as a child: a job with one slot and one
/// workflow, which no client sees. The entry that ends a child drops it and gives its result to the
/// parent.</content>
public sealed partial class JobLedger
{
    private const string BeforeRuns = "running its before steps";
    private const string AfterRuns = "running its after steps";

    /// <summary>The values that the job's datacenters get.</summary>
    public IReadOnlyList<GivenValue> GivenTo(LedgerJob job) => RootOf(job).Once?.Given ?? [];

    /// <summary>The job that a client has submitted: this one or its parent.</summary>
    public LedgerJob RootOf(LedgerJob job) => job.Parent is { } id ? _groups[id.Group].Jobs[id] : job;

    /// <summary>The job that runs this one's steps now; null if none does.</summary>
    public LedgerJob? ChildOf(LedgerJob job) =>
        job.Once?.Child is { } id ? _groups[id.Group].Jobs[id] : null;

    private JobVerdict OnOnceStarted(JobCommand.OnceStarted started, Position entry)
    {
        if (!TryGet(started.Job, entry, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.Once?.Child is not null) return JobVerdict.Duplicate;
        if (job.IsHeld || !(job.AwaitsBefore || job.AwaitsAfter)) return JobVerdict.Conflict;

        var (id, spec) = (new JobId(entry.Group, entry.Op), job.Spec);
        var stored = Specs.Store(new JobSpec(
            spec.Name, spec.Datacenters with { Count = 1 }, spec.RetryBudget, spec.RetryBudgetPerWorkflow,
            BestEffort: null, Slo: null, [], [job.AwaitsBefore ? spec.Before! : spec.After!]));
        var terms = _terms.Of(job.Terms with { MinDcs = 1, Deadline = null });
        Put(new LedgerJob(
            id, stored, entry.Stamp, JobState.Accepted, Unplaced, null, null, entry.Op, stored.Bytes.Length,
            [LedgerSlot.Fresh(0, entry.Stamp)], Key: null, terms)
        { Since = entry.Stamp, Parent = job.Id });
        var running = job.Once!.With(new OnceStatus(OnceState.Running, ""), id);
        Put(job.With(running, entry.Op) with { Reason = job.AwaitsBefore ? BeforeRuns : AfterRuns });
        return JobVerdict.Applied;
    }

    /// <summary>Ends a job whose load is over, unless its <c>after</c> steps must run first. Then it stops
    /// its open slots as a cancelled job does.</summary>
    private void EndLoad(LedgerJob job, JobState state, string reason, Position entry)
    {
        if (!job.OwesAfter)
        {
            End(job, state, reason, entry);
            return;
        }

        var unreported = job.Slots.Where(slot => slot.Outcome is null).Select(slot => slot.Slot);
        var verdict = new LoadVerdict(state, JobLimits.Clip(reason), [.. unreported]);
        var once = job.Once! with { Verdict = verdict };
        Settle(job.With(once, entry.Op).In(JobState.Cancelling, reason, entry.Stamp), entry, false);
    }

    /// <summary>Settles a stopping job that has steps to run or to wait for.</summary>
    /// <param name="open">The datacenters that have not stopped.</param>
    private void SettleOnce(LedgerJob job, List<string> open, Position entry, bool isDeadlineReached)
    {
        var names = string.Join(", ", open);
        if (job.Once!.Child is not null)
            Put(job with { Reason = job.AwaitsBefore ? "waiting for its before steps to stop" : AfterRuns });
        else if (open.Count == 0)
            Put(job with { Reason = AfterRuns });
        else if (!isDeadlineReached)
            Put(job with { Reason = JobLimits.Clip($"waiting for {names} to stop") });
        else
            Settle(WithoutAfter(job, $"{names} did not confirm the end of the load", entry), entry, true);
    }

    private void EndChild(LedgerJob child, string reason, Position entry)
    {
        var parent = RootOf(child);
        Drop(child.Id);
        var (status, given) = ResultOf(child, reason, parent.AwaitsBefore);
        var once = parent.Once!.With(status, child: null);
        if (!parent.AwaitsBefore)
        {
            Settle(parent.With(once, entry.Op), entry, isDeadlineReached: true);
            return;
        }

        var hasSucceeded = status.State == OnceState.Completed;
        parent = parent.With(once with { Given = given, HasBegun = hasSucceeded }, entry.Op);
        if (parent.IsCancelling) Settle(parent, entry, isDeadlineReached: false);
        else if (hasSucceeded) Put(parent with { Reason = Unplaced, ResumedAt = entry.Stamp });
        else End(parent, JobState.Failed, $"its before steps failed: {status.Reason}", entry);
    }

    /// <param name="reason">Why the child has ended.</param>
    private static (OnceStatus Status, IReadOnlyList<GivenValue> Given) ResultOf(
        LedgerJob child, string reason, bool givesValues)
    {
        var slot = child.Slots[0];
        var status = new OnceStatus(OnceState.Failed, JobLimits.Clip(reason))
        {
            Datacenter = slot.Datacenter.Length > 0 ? slot.Datacenter : null,
        };
        if (slot.Stage == SlotStage.Starting)
            return (status with { Reason = $"{slot.Datacenter} did not report; some may have run" }, []);
        if (slot.Outcome?.Workflows is not [var result, ..])
            return (child.IsCancelling ? new(OnceState.Skipped, "the job was cancelled") : status, []);

        var stats = NumbersOf(result);
        status = status with { Worker = result.Worker, Attempts = result.Attempts, Stats = stats };
        if (result.Outcome.State != AttemptState.Completed)
            return (status with { Reason = result.Outcome.Reason }, []);
        return (givesValues ? GivenValue.Decode(result.Outcome.Output.Span) : []) is { } given
            ? (status with { State = OnceState.Completed, Reason = "" }, given)
            : (status with { Reason = "their values cannot be read" }, []);
    }

    // Every replica applies the entry, so no outcome may make it throw.
    private static RunStats NumbersOf(WorkflowResult result)
    {
        try
        {
            return result.Stats;
        }
        catch (OverflowException)
        {
            return result.Outcome.Stats;
        }
    }

    /// <summary>The job as it stays after its end: without values, and without steps that wait.</summary>
    private static LedgerJob WithOnceEnded(LedgerJob job, ref string reason, Position entry)
    {
        if (job.Once is not { } once) return job;
        Invariant.Holds(once.Child is null);
        if (once.After is { State: OnceState.Failed }) reason += "; its after steps failed";
        if (once.After is { State: OnceState.Skipped }) reason += "; its after steps did not run";
        var why = once.Before is null ? "no load has started" : "the before steps did not succeed";
        return job.With(
            once with
            {
                Before = Skipped(once.Before, "the job has ended"),
                After = Skipped(once.After, why),
                Given = [],
            },
            entry.Op);
    }

    /// <summary>A backup cannot know how far a child has come since. So <c>before</c> waits for the operator
    /// and runs again, and a job that was stopping sends nothing more.</summary>
    private LedgerJob WithOnceHeld(LedgerJob job, Position entry)
    {
        if (job.Once is { Child: { } child } once)
        {
            Drop(child);
            job = job.With(once.With(OnceStatus.Waiting, child: null), entry.Op);
        }

        return job.AwaitsAfter ? WithoutAfter(job, "the cluster was restored from a backup", entry) : job;
    }

    private static LedgerJob WithoutAfter(LedgerJob job, string reason, Position entry) =>
        job.With(job.Once! with { After = Skipped(job.Once.After, reason) }, entry.Op);

    private static OnceStatus? Skipped(OnceStatus? steps, string reason) =>
        steps is { IsOpen: true } ? new OnceStatus(OnceState.Skipped, JobLimits.Clip(reason)) : steps;

    private void Drop(JobId child)
    {
        _groups[child.Group].Jobs.Remove(child, out var dropped);
        CountLive(dropped, null);
        Count--;
    }

    private void CheckOnce(LedgerJob job)
    {
        Invariant.Holds(IsLinked(job, _groups[job.Id.Group]));
        if (job.Once is not { } once) return;
        Invariant.Holds(!job.AwaitsBefore || job.Slots.All(slot => slot.Stage == SlotStage.Unassigned));
        Invariant.Holds(!job.IsEnded || once.Given.Count == 0);
        Invariant.Holds(!job.IsEnded || !(job.AwaitsBefore || once.After is { IsOpen: true }));
    }

    /// <summary>Whether a parent and its child name each other.</summary>
    private static bool IsLinked(LedgerJob job, GroupState state) =>
        (job.Parent is not { } parent || state.Jobs.GetValueOrDefault(parent)?.Once?.Child == job.Id)
        && (job.Once?.Child is not { } child || state.Jobs.GetValueOrDefault(child)?.Parent == job.Id);
}
