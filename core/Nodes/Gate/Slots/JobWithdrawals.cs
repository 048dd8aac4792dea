using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Steps the <see cref="KeyWithdrawals"/>, and carries out its effects.</summary>
[Fingerprinted]
internal sealed partial class JobWithdrawals(
    GateConfig config, JobLedger jobs, NodeReplicas replicas, JobWorks works)
{
    private readonly KeyWithdrawals _machine =
        new(new PendingJobs(jobs, replicas, works), config.Idempotency, config.ResendInterval);

    private readonly Outbox<WithdrawalEffect> _effects = new();

    public Instant NextDeadline => _machine.NextDeadline;

    public int Proposed => _machine.Proposed;

    /// <inheritdoc cref="KeyWithdrawals.IsWithdrawing"/>
    public bool IsWithdrawing(JobId job) => _machine.IsWithdrawing(job);

    /// <inheritdoc cref="KeyWithdrawals.Watches"/>
    public bool Watches(JobId job) => _machine.Watches(job);

    /// <summary>Takes an input that has no effects.</summary>
    public void Step(WithdrawalInput input, Instant now) => _machine.Step(input, now, _effects);

    /// <summary>The job's state has changed.</summary>
    public void Update(LedgerJob job, Instant now)
    {
        if (job.Key is not null) Step(new WithdrawalInput.Changed(job.Id), now);
    }

    /// <summary>No datacenter takes the job. True if its withdrawal is on its way.</summary>
    public bool TryWithdraw(JobId job, string reason, Turn turn) =>
        Step(new WithdrawalInput.Unplaceable(job, reason), turn) != WithdrawalVerdict.Kept
        && IsWithdrawing(job);

    public void FireDue(Turn turn)
    {
        if (NextDeadline <= turn.Now) Step(new WithdrawalInput.Tick(), turn);
    }

    public void CheckInvariants()
    {
        _machine.CheckInvariants();
        Invariant.Holds(_effects.Count == 0);
    }

    private WithdrawalVerdict Step(WithdrawalInput input, Turn turn)
    {
        var verdict = _machine.Step(input, turn.Now, _effects);
        foreach (var (job, reason) in _effects)
            if (!works.Propose(job, new JobCommand.JobWithdrawn(job, JobLimits.Clip(reason)), turn))
                Step(new WithdrawalInput.NotProposed(job), turn.Now);
        _effects.Clear();
        return verdict;
    }

    private sealed class PendingJobs(JobLedger jobs, NodeReplicas replicas, JobWorks works) : IPendingJobs
    {
        public PendingJob? Find(JobId job, Instant now) =>
            jobs.TryGet(job, out var found) && jobs.IsPending(found)
            ? new PendingJob(
                replicas.Clock.Since(found.Submitted, now),
                found.IsCancelling,
                works.Find(job)?.Slots.Any(IsAboutToSettle) == true)
            : null;

        private static bool IsAboutToSettle(SlotLife slot) =>
            slot.Proposed?.Kind is SlotEntry.Start or SlotEntry.Wait;
    }
}
