using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Reliability;

namespace Hyperscale.Det.Nodes;

/// <summary>Tells datacenters to reserve, start and cancel slots.</summary>
internal sealed class SlotDriver(
    Topology topology,
    GateConfig config,
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobDeadlines deadlines,
    SlotMoves moves,
    DatacenterBoard board,
    DatacenterRouting routing)
{
    /// <summary>Wait between two rounds over datacenters that all refused a slot. It doubles from the minimum
    /// to the maximum.</summary>
    private static readonly Duration PlacementRetryMin = Duration.FromSeconds(1);

    private static readonly Duration PlacementRetryMax = Duration.FromSeconds(16);

    /// <summary>How long a datacenter may take to answer a reservation if another one can take the
    /// slot.</summary>
    private static readonly Duration ReservationPatience = Duration.FromSeconds(2);

    /// <summary>Acts on a job whose state changed: sets its deadline, then drives each slot.</summary>
    public void Resume(LedgerJob job, Turn turn)
    {
        works.Inherited.Remove(job.Id);
        deadlines.Follow(job, turn.Now);
        foreach (var slot in job.Slots) Drive(new SlotPlace(job.Id, slot.Slot), turn);
    }

    /// <summary>Resumes an open job of the group's earlier leader. The first ones, and those that must
    /// stop or that a client waits for, are resumed now; the others soon.</summary>
    public void Inherit(LedgerJob job, int number, Turn turn)
    {
        var isUrgent = job.IsCancelling || job.IsEnded || deadlines.IsPending(job);
        if (isUrgent || number <= config.ResumedAtOnce) Resume(job, turn);
        else works.Inherited.Add(job.Id, turn.Now + config.ResumeInterval);
    }

    /// <summary>Drives the slots whose time has come.</summary>
    public void FireDue(Turn turn)
    {
        foreach (var id in works.Inherited.TakeDue(config, turn.Now))
            if (replicas.Leads(id.Group) && jobs.TryGet(id, out var job)) Resume(job, turn);
        while (works.Timers.TryPop(turn.Now, out var place)) Drive(place, turn);
    }

    /// <summary>The connection to a manager broke: send again what it did not answer.</summary>
    public void OnPeerLost(NodeId peer, Turn turn)
    {
        foreach (var place in works.Timers.AskedOf(peer)) AskAgain(place, turn);
    }

    /// <summary>A datacenter answers again: resend everything that it did not answer.</summary>
    public void OnHeardAgain(DatacenterTopology datacenter, Turn turn)
    {
        foreach (var manager in datacenter.Managers)
            foreach (var place in works.Timers.AskedOf(manager))
                if (WorkAt(place).Sent > 2) AskAgain(place, turn);
    }

    /// <summary>Takes the next action for a slot, and sets when to look at it again.</summary>
    public void Drive(SlotPlace place, Turn turn)
    {
        works.Timers.Remove(place);
        if (!jobs.TryGet(place.Job, out var job))
        {
            Forget(place.Job);
            return;
        }

        var slot = job.Slots[place.Slot];
        var work = works.Of(job, slot);
        work.Follow(slot.Epoch);
        if (slot.Stage != SlotStage.Assigned || job.IsEnded || job.IsCancelling) moves.Forget(place);
        if (work.Proposed == SlotProposal.None)
        {
            if (job.IsEnded || job.IsCancelling) Withdraw(job, slot, work, turn);
            else if (slot.Stage == SlotStage.Unassigned) Place(job, slot, work, turn);
            else if (slot.Stage == SlotStage.Assigned) Reserve(job, slot, work, turn);
            else if (slot.Stage == SlotStage.Starting && !work.IsStarted)
                Start(job, slot, work, turn);
        }

        if (job.IsEnded) Forget(job.Id);
    }

    /// <summary>Drops the work of a finished job once none of its entries is in flight.</summary>
    public void Forget(JobId id)
    {
        if (works.Find(id) is not { } work) return;
        List<SlotPlace> places = [.. work.Slots.Select((_, slot) => new SlotPlace(id, slot))];
        if (!jobs.TryGet(id, out _)) places.ForEach(works.Timers.Remove);
        if (work.Proposed > 0 || places.Exists(works.Timers.Has)) return;
        deadlines.Forget(id);
        places.ForEach(moves.Forget);
        works.Remove(id);
    }

    /// <summary>Another gate leads the job's group and goes on with it.</summary>
    public JobWork Release(JobId id)
    {
        var work = works.Release(id);
        deadlines.Forget(id);
        for (var slot = 0; slot < work.Slots.Count; slot++) moves.Forget(new SlotPlace(id, slot));
        return work;
    }

    /// <summary>The datacenter gave the slot up: it goes elsewhere, or is offered again later.</summary>
    public void ConcludeRelease(
        JobCommand.SlotReleased released, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        if (works.EndProposal(released.Slot) is not { } work || verdict != JobVerdict.Applied) return;
        var datacenter = before!.Slots[released.Slot.Slot].Datacenter;
        turn.Tell(new TelemetryEvent.SlotRefused(released.Slot, datacenter, released.Reason));
        var isFailure = work.AskedAt is { } asked && turn.Now - asked >= config.ManagerStaleness
            && !board.View(datacenter, turn.Now).IsFresh;
        routing.OnReleased(before.Id, released.Slot.Slot, datacenter, isFailure, turn.Now);
        work.RetryAt = turn.Now + RetryIntervalAfter(released.Slot.Epoch);
        work.MovedAt = turn.Now;
    }

    /// <summary>Why a datacenter is told to cancel a slot of the job.</summary>
    public static string WithdrawalOf(LedgerJob job) => job.IsEnded
        ? JobLimits.Clip($"the job has ended: {job.Reason}")
        : job.Crossed is null ? "the job was cancelled" : "a threshold was crossed";

    /// <summary>Every open job of a group that this gate leads has a next step.</summary>
    public void CheckInvariants(LedgerJob job)
    {
        if (works.Inherited.Contains(job.Id)) return;
        var work = works.Find(job.Id);
        Invariant.Holds(work is not null);
        deadlines.CheckInvariants(job, work);
        foreach (var slot in job.Slots)
        {
            var isIdle = !works.Timers.Has(new SlotPlace(job.Id, slot.Slot))
                && work.Slots[slot.Slot].Proposed == SlotProposal.None;
            if (!isIdle) continue;
            // A slot without a timer runs, has ended, or is no longer wanted.
            Invariant.Holds(!slot.IsOpen || work.Slots[slot.Slot].IsStarted);
            Invariant.Holds(slot.IsOpen || slot.Outcome is not null || job.IsCancelling);
        }
    }

    private SlotWork WorkAt(SlotPlace place) => works.Find(place.Job)!.Slots[place.Slot];

    private void AskAgain(SlotPlace place, Turn turn)
    {
        WorkAt(place).ForgetSendings();
        Drive(place, turn);
    }

    private void Place(LedgerJob job, LedgerSlot slot, SlotWork work, Turn turn)
    {
        var place = new SlotPlace(job.Id, slot.Slot);
        var views = board.Views(turn.Now);
        if (deadlines.IsPending(job)
            && SlotPlacement.TooLarge(job.Spec, job.Terms.MinDcs, views) is { Message: var reason })
        {
            // Nothing was promised to the client so far, and a larger worker may come: the key stays free.
            deadlines.TryWithdraw(job, reason, turn);
            Await(place, work, reason, turn.Now + PlacementRetryMin, turn);
            return;
        }

        var jobWork = works.Of(job);
        var ranking = routing.RankingFor(job.Spec, jobWork.ShapeOf(job.Spec), turn.Now);
        var choice = SlotPlacement.Choose(
            job.Spec, slot.Refusals, jobWork.UsedByOthers(job, slot.Slot), views, ranking);
        var isRefused = slot.Refusals.Count > 0 && choice is null or { IsDoubtful: true };
        if (isRefused && IsRefusedByAll(job, jobWork) && deadlines.TryWithdraw(
            job, $"every datacenter refused the job: {Describe(slot.Refusals)}", turn))
            Await(place, work, Describe(slot.Refusals), turn.Now + PlacementRetryMax, turn);
        else if (choice is null || slot.Epoch >= JobLimits.EpochMax)
            Await(place, work, "no other datacenter can take it", NextLookAt(job, turn.Now), turn);
        else if (choice.IsDoubtful && turn.Now < work.RetryAt)
            Await(place, work, Describe(slot.Refusals), work.RetryAt, turn);
        else if (works.Propose(
            job.Id,
            new JobCommand.SlotAssigned(
                new SlotKey(job.Id, slot.Slot, slot.Epoch + 1), choice.Datacenter.Name),
            turn))
            (work.Proposed, work.ProposedDatacenter) = (SlotProposal.Assign, choice.Datacenter.Name);
        else
            Await(place, work, Refusals.SlowDisk, turn.Now + config.ResendInterval, turn);
    }

    /// <summary>Leaves a slot unassigned for a while.</summary>
    private void Await(SlotPlace place, SlotWork work, string reason, Instant until, Turn turn)
    {
        works.Timers.Wait(place, Instant.Later(until, turn.Now + config.ResendInterval));
        if (work.Waiting == reason) return;
        work.Waiting = reason;
        works.NoteChange(place.Job);
    }

    private void Reserve(LedgerJob job, LedgerSlot slot, SlotWork work, Turn turn)
    {
        if (work.Wait == Duration.Zero && moves.StartTogether(job, turn)) return;
        if (work.Wait is not null && !work.IsReservationSilent(turn.Now))
        {
            works.Timers.Wait(
                new SlotPlace(job.Id, slot.Slot), work.HeardAt!.Value + SlotContact.SilentAfter);
            return;
        }

        work.AskedAt ??= turn.Now;
        // Nothing was started there, so a silent datacenter does not keep the slot.
        var isSilent = turn.Now - work.AskedAt >= ReservationPatience
            && !board.IsAnyHeardSince(topology.Datacenter(slot.Datacenter)!, work.AskedAt.Value);
        if (isSilent && moves.TryLeave(job, slot, turn)) return;
        Ask(job, slot, work, SlotCommand.Reserve, turn);
    }

    /// <summary>Starts the slot only with the lease: another gate may lead the group and have ended the
    /// job.</summary>
    private void Start(LedgerJob job, LedgerSlot slot, SlotWork work, Turn turn)
    {
        if (replicas.HasLease(job.Id.Group, turn.Now)) Ask(job, slot, work, SlotCommand.Start, turn);
        else works.Timers.Wait(new SlotPlace(job.Id, slot.Slot), turn.Now + config.ResendInterval);
    }

    /// <summary>Tells a datacenter to cancel the slot, until it answers or the time for that is
    /// over.</summary>
    private void Withdraw(LedgerJob job, LedgerSlot slot, SlotWork work, Turn turn)
    {
        if (!slot.IsOpen) return;
        if (job.IsEnded)
        {
            work.WithdrawUntil ??= turn.Now + JobDeadlines.CancelTerm;
            if (turn.Now >= work.WithdrawUntil) return;
        }

        Ask(job, slot, work, SlotCommand.Cancel, turn);
    }

    private void Ask(LedgerJob job, LedgerSlot slot, SlotWork work, SlotCommand command, Turn turn)
    {
        var place = new SlotPlace(job.Id, slot.Slot);
        var key = slot.KeyIn(job.Id);
        if (topology.Datacenter(slot.Datacenter) is not { } datacenter)
        {
            // The datacenter was removed from the configuration. Only the job's deadline ends this wait.
            works.Timers.Wait(place, turn.Now + PlacementRetryMax);
            return;
        }

        if (works.Timers.PutsOff(place, turn.Now)) return;
        var fence = replicas.FenceOf(job.Id.Group);
        work.CountSending(command);
        var manager = board.ManagerFor(datacenter, work.Sent - 1);
        var dispatch = new SlotDispatch(
            job.Id, slot.Slot, works.Of(job).ShapeOf(job.Spec), deadlines.EndOf(job, turn.Now));
        routing.OnSending(dispatch, datacenter, command == SlotCommand.Reserve, work.Sent, turn.Now);
        turn.Send(manager, command switch
        {
            SlotCommand.Reserve => new Message.ReserveSlot(
                key, fence, job.Spec, job.Key, ShareOf(job, slot))
            {
                Submitted = job.Submitted,
            },
            SlotCommand.Start => new Message.StartSlot(key, fence),
            SlotCommand.Cancel => new Message.CancelSlot(key, fence, WithdrawalOf(job)),
            SlotCommand.None => throw new UnreachableException($"unhandled {command}"),
        });
        works.Timers.Ask(place, manager, turn.Now + config.ResendAfter(work.Sent));
    }

    private static RetryShare? ShareOf(LedgerJob job, LedgerSlot slot) => job.Terms.RetryBudget == 0
        ? null
        : new RetryShare(job.Terms.RetryBudget, job.Terms.RetryBudgetPerWorkflow, slot.Share);

    /// <summary>Whether all datacenters refused the job: none has a slot of it, and none is about to get
    /// one.</summary>
    private static bool IsRefusedByAll(LedgerJob job, JobWork work) =>
        job.Slots.All(slot => slot.Stage == SlotStage.Unassigned)
        && work.Slots.All(slot => slot.Proposed is SlotProposal.None);

    private static Duration RetryIntervalAfter(int epoch)
    {
        var interval = PlacementRetryMin * (1L << Math.Clamp(epoch - 1, 0, 10));
        return interval < PlacementRetryMax ? interval : PlacementRetryMax;
    }

    private static string Describe(IReadOnlyList<SlotRefusal> refusals) => JobLimits.Clip(
        string.Join("; ", refusals.Select(refusal => $"{refusal.Datacenter}: {refusal.Reason}")));

    /// <summary>The pause grows with the job's age, because a cluster that just starts soon has
    /// workers.</summary>
    private Instant NextLookAt(LedgerJob job, Instant now) => now + Duration.Shorter(
        Duration.Longer(replicas.Clock.Since(job.Submitted, now), PlacementRetryMin), PlacementRetryMax);
}
