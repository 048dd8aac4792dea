using System.Diagnostics;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Creates jobs, and decides what becomes of a submission's idempotency key.</summary>
internal sealed class JobAdmission(
    SpecCache specs, SharedValues<JobTerms> sharedTerms, SharedValues<string> texts, JobCompletion completion)
{
    public JobVerdict OnJobCreated(JobCommand.JobCreated created, GroupEntry entry)
    {
        var count = created.Spec.Datacenters.Count;
        if (count is < 1 or > JobLimits.DatacentersMax) return JobVerdict.Conflict;
        if (!AreDistinct(created.Datacenters, count)) return JobVerdict.Conflict;

        var id = entry.NewJob;
        if (created.Reserved is { } reserved
            && VerdictOf(entry.Group.Keys.Reserve(reserved, id, entry.Stamp)) is { } fault)
            return fault;
        var spec = created.Stored ?? specs.Store(created.Spec);
        var terms = sharedTerms.Of(created.Terms);
        var slots = new LedgerSlot[count];
        for (var slot = 0; slot < count; slot++)
        {
            slots[slot] = LedgerSlot.Fresh(slot, entry.Stamp);
            if (slot < created.Datacenters.Count && created.Spec.Before is null)
                slots[slot] = slots[slot].For(texts.Of(created.Datacenters[slot]), epoch: 1, entry.Stamp);
        }

        var once = LedgerBeforeAfter.Of(created.Spec);
        var reason = once?.Before is null ? JobReasons.Unplaced : JobReasons.BeforeRuns;
        var job = new LedgerJob(
            id, spec, entry.Stamp, JobState.Accepted, reason, null, null, entry.Op,
            spec.Bytes.Length + LedgerJob.BytesOf(once), slots, created.Reserved?.Key, terms)
        { Since = entry.Stamp, Owner = created.Owner is { } owner ? texts.Of(owner) : null, Once = once };
        if (created.Notes.Count > 0) job = job with { Notes = created.Notes };
        for (var slot = 0; slot < count && created.EvenShare > 0; slot++)
            job = job with { Retries = job.Retries.Take(slot, created.EvenShare) };
        entry.Group.Put(job);
        // Its before steps may run from now on, so the job can no longer be withdrawn.
        if (once?.Before is not null) entry.Group.CommitKey(job, entry.Stamp);
        return JobVerdict.Applied;
    }

    /// <summary>Creates the child that runs a job's <c>before</c> or <c>after</c> steps.</summary>
    public JobVerdict OnOnceStarted(JobCommand.OnceStarted started, GroupEntry entry)
    {
        if (!entry.Group.TryGet(started.Job, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.Once?.Child is not null) return JobVerdict.Duplicate;
        if (job.IsHeld || !(job.AwaitsBefore || job.AwaitsAfter)) return JobVerdict.Conflict;

        var (id, spec) = (entry.NewJob, job.Spec);
        var steps = job.AwaitsBefore ? spec.Before : spec.After;
        Invariant.Holds(steps is not null);
        var child = new JobSpec(
            spec.Name, spec.Datacenters.AnyOne(), spec.RetryBudget, spec.RetryBudgetPerWorkflow,
            BestEffort: null, Slo: null, [], [steps]);
        var stored = specs.Store(child with { KeyFile = spec.KeyFile });
        var terms = sharedTerms.Of(job.Terms with { MinDcs = 1, Deadline = null });
        entry.Group.Put(new LedgerJob(
            id, stored, entry.Stamp, JobState.Accepted, JobReasons.Unplaced, null, null, entry.Op,
            stored.Bytes.Length, [LedgerSlot.Fresh(0, entry.Stamp)], Key: null, terms)
        { Since = entry.Stamp, Parent = job.Id });
        var running = job.Once.With(new BeforeAfterStatus(BeforeAfterState.Running, ""), id);
        var reason = job.AwaitsBefore ? JobReasons.BeforeRuns : JobReasons.AfterRuns;
        entry.Group.Put(job.With(running, entry.Op) with { Reason = reason });
        return JobVerdict.Applied;
    }

    public static JobVerdict OnJobRefused(JobCommand.JobRefused refused, GroupEntry entry) =>
        VerdictOf(entry.Group.Keys.Reject(
            refused.Reserved, JobLimits.Clip(refused.Reason), entry.Stamp)) ?? JobVerdict.Applied;

    public JobVerdict OnJobWithdrawn(JobCommand.JobWithdrawn withdrawn, GroupEntry entry)
    {
        if (!entry.Group.TryGet(withdrawn.Job, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsCancelling) return JobVerdict.Cancelling;
        if (job.Key is not { } key) return JobVerdict.Conflict;
        // Part of the job may have run, so its answer is final.
        if (!entry.Group.IsKeyPending(job)) return JobVerdict.Conflict;

        entry.Group.Keys.Withdraw(key, job.Id);
        completion.End(job with { Key = null }, JobState.Failed, withdrawn.Reason, entry);
        return JobVerdict.Applied;
    }

    public static JobVerdict OnKeysExpired(JobCommand.KeysExpired expired, GroupEntry entry) =>
        entry.Group.Keys.Expire(expired.Retention, entry.Stamp)
            ? JobVerdict.Applied
            : JobVerdict.Duplicate;

    private static bool AreDistinct(IReadOnlyList<string> datacenters, int slots)
    {
        if (datacenters.Count > slots) return false;
        for (var i = 0; i < datacenters.Count; i++)
        {
            if (datacenters[i].Length == 0) return false;
            for (var other = 0; other < i; other++)
                if (datacenters[i] == datacenters[other]) return false;
        }

        return true;
    }

    private static JobVerdict? VerdictOf(ReservationVerdict verdict) => verdict switch
    {
        ReservationVerdict.Applied => null,
        ReservationVerdict.Duplicate => JobVerdict.Duplicate,
        ReservationVerdict.Reused => JobVerdict.Conflict,
        ReservationVerdict.Expired => JobVerdict.KeyExpired,
        _ => throw new UnreachableException($"unhandled {verdict}"),
    };
}
