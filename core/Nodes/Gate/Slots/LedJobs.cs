using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Begins and ends a gate's work on a job, in all the machines that know the job.</summary>
internal sealed class LedJobs(
    GateConfig config, JobLedger jobs, JobWorks works, JobDeadlines deadlines, JobWithdrawals withdrawals,
    JobRetries retries, SlotMoves moves, BrokenJobs broken, DatacenterRouting routing)
{
    /// <summary>Goes on with the jobs of the group's earlier leader. Jobs that must stop, or that a client
    /// waits for, come first.</summary>
    public void Inherit(int group, Instant now)
    {
        // A datacenter may still hold cores for a job that has ended.
        foreach (var job in jobs.In(group).Where(job => !job.IsEnded || job.Slots.Any(slot => slot.IsOpen)))
        {
            var isUrgent = job.IsCancelling || job.IsEnded || jobs.IsPending(job);
            var dueAt = isUrgent ? now - config.ResumeInterval : now;
            foreach (var slot in job.Slots) works.Timers.Wait(new SlotId(job.Id, slot.Slot), dueAt);
        }
    }

    /// <summary>Sets the timers of an inherited job, when the gate first comes to it.</summary>
    public void Adopt(LedgerJob job, Instant now)
    {
        if (!deadlines.Watches(job.Id)) Update(job, now);
    }

    /// <summary>Sets the timers of a job whose state has changed.</summary>
    public void Update(LedgerJob job, Instant now)
    {
        if (!job.IsEnded && broken.Has(job)) return;
        deadlines.Update(job, now);
        withdrawals.Update(job, now);
    }

    /// <summary>Drops the work on an ended job, once none of its entries and commands is on its way.
    /// </summary>
    public void DropIfDone(JobId id, Instant now)
    {
        var work = works.Find(id);
        if (work is null || (jobs.TryGet(id, out var job) && !job.IsEnded)) return;
        List<SlotId> slots = [.. work.Slots.Select((_, slot) => new SlotId(id, slot))];
        if (!jobs.TryGet(id, out _)) slots.ForEach(works.Timers.Remove);
        if (work.Proposed + retries.ProposedFor(id) > 0 || deadlines.IsExpiring(id)) return;
        if (withdrawals.IsWithdrawing(id) || slots.Exists(works.Timers.Has)) return;
        if (jobs.TryGet(id, out _) && work.Slots.Any(life => life.IsForgotten)) return;

        LeaveMachines(id, now);
        works.Remove(id);
    }

    /// <summary>Another gate leads the group. Returns the work that this one leaves undone.</summary>
    public List<JobWork> Release(int group, Turn turn)
    {
        retries.Step(new BudgetInput.LeadLost(group), turn);
        var undone = new List<JobWork>();
        foreach (var id in works.Jobs.Where(id => id.Group == group).ToList())
        {
            LeaveMachines(id, turn.Now);
            var work = works.Release(id);
            for (var slot = 0; slot < work.Slots.Count; slot++) routing.OnLeadLost(id, slot, turn.Now);
            undone.Add(work);
        }

        return undone;
    }

    /// <summary>Every open job of a group that this gate leads has a next step.</summary>
    public void CheckInvariants(LedgerJob job)
    {
        var work = works.Find(job.Id);
        // An inherited job has no deadline until its first timer is due. No command was sent for it yet.
        var isUntouched = job.Slots.All(slot =>
            works.Timers.Has(new SlotId(job.Id, slot.Slot)) && work?.Slots[slot.Slot].Sent is null or 0);
        if (isUntouched && !deadlines.Watches(job.Id)) return;

        Invariant.Holds(work is not null);
        Invariant.Holds(deadlines.Watches(job.Id));
        // A client with a pending key gets an answer or can try again.
        Invariant.Holds(job.IsCancelling || !jobs.IsPending(job) || withdrawals.Watches(job.Id));
        foreach (var slot in works.GetSlots(job))
        {
            slot.Life.CheckInvariants(slot.Stored);
            if (works.Timers.Has(slot.Id) || slot.Life.Proposed is not null) continue;
            // A slot that its datacenter has forgotten has a timer in SlotLosses.
            if (slot.Life.IsForgotten) continue;
            Invariant.Holds(!slot.Stored.IsOpen || slot.Life.Phase is LifePhase.Running);
            var needsPlace = !job.IsCancelling && !job.IsHeld && !job.AwaitsBefore;
            Invariant.Holds(slot.Life.Phase is not LifePhase.Unplaced || !needsPlace);
        }
    }

    private void LeaveMachines(JobId id, Instant now)
    {
        deadlines.Step(new DeadlineInput.Left(id), now);
        withdrawals.Step(new WithdrawalInput.Left(id), now);
        moves.Forget(id, now);
    }
}
