using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Withdraws a job that no datacenter takes, so that its key is free again (AD-40).</summary>
/// <remarks>Only a pending key is withdrawn. Its client was promised nothing, and nothing of its job has
/// run.</remarks>
/// <param name="retryInterval">How soon a withdrawal that could not be proposed is looked at again.</param>
[Fingerprinted]
public sealed partial class KeyWithdrawals(
    IPendingJobs jobs, IdempotencyConfig config, Duration retryInterval)
    : IMachine<WithdrawalInput, WithdrawalEffect, WithdrawalVerdict>
{
    private readonly DeadlineQueue<JobId> _dueAt = new();
    private readonly SortedKeys<JobId> _proposed = [];

    public Instant NextDeadline => _dueAt.NextDeadline;

    /// <summary>Its entries that are not committed yet.</summary>
    public int Proposed => _proposed.Count;

    /// <summary>Whether the job's withdrawal is proposed and not committed.</summary>
    public bool IsWithdrawing(JobId job) => _proposed.Contains(job);

    /// <summary>Whether the job will be withdrawn if its key stays pending.</summary>
    public bool Watches(JobId job) => _dueAt.TryGet(job, out _) || IsWithdrawing(job);

    public WithdrawalVerdict Step(WithdrawalInput input, Instant now, Outbox<WithdrawalEffect> outbox)
    {
        switch (input)
        {
            case WithdrawalInput.Changed changed: OnChanged(changed.Job, now); break;
            case WithdrawalInput.Unplaceable(var job, var reason): return Withdraw(job, reason, now, outbox);
            case WithdrawalInput.Committed committed: OnCommitted(committed.Job, now); break;
            case WithdrawalInput.NotProposed refused: OnNotProposed(refused.Job, now); break;
            case WithdrawalInput.Left left: OnLeft(left.Job); break;
            case WithdrawalInput.Tick: OnTick(now, outbox); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        return WithdrawalVerdict.Accepted;
    }

    /// <summary>Its invariant is that it <see cref="Watches"/> every pending job that it was told of. Only
    /// its owner knows these.</summary>
    public void CheckInvariants()
    {
    }

    private void OnChanged(JobId job, Instant now)
    {
        // A cancellation settles the key by itself.
        if (jobs.Find(job, now) is not { IsCancelling: false } pending || IsWithdrawing(job))
            _dueAt.Remove(job);
        else if (!Watches(job))
            _dueAt.Set(job, now + (config.PendingTtl - Duration.Shorter(pending.Age, config.PendingTtl)));
    }

    private void OnCommitted(JobId job, Instant now)
    {
        _proposed.Remove(job);
        OnChanged(job, now);
    }

    private void OnNotProposed(JobId job, Instant now)
    {
        Invariant.Holds(_proposed.Remove(job));
        if (!Watches(job)) _dueAt.Set(job, now + retryInterval);
    }

    private void OnLeft(JobId job)
    {
        _dueAt.Remove(job);
        _proposed.Remove(job);
    }

    private void OnTick(Instant now, Outbox<WithdrawalEffect> outbox)
    {
        while (_dueAt.TryPop(now, out var job))
        {
            if (jobs.Find(job, now) is not { IsCancelling: false }) continue;
            var reason = $"no datacenter took the job within {config.PendingTtl}";
            if (Withdraw(job, reason, now, outbox) == WithdrawalVerdict.Kept)
                _dueAt.Set(job, now + retryInterval);
        }
    }

    private WithdrawalVerdict Withdraw(JobId job, string reason, Instant now, Outbox<WithdrawalEffect> outbox)
    {
        if (jobs.Find(job, now) is not { } pending) return WithdrawalVerdict.Kept;
        if (IsWithdrawing(job)) return WithdrawalVerdict.Duplicate;
        if (pending.IsAboutToSettle) return WithdrawalVerdict.Kept;

        _proposed.Add(job);
        outbox.Emit(new WithdrawalEffect(job, reason));
        return WithdrawalVerdict.Accepted;
    }
}
