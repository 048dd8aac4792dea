using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Tells datacenters to reserve, start and cancel slots.</summary>
internal sealed class SlotDriver(
    Topology topology,
    GateConfig config,
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobDeadlines deadlines,
    JobWithdrawals withdrawals,
    JobRetries retries,
    SlotMoves moves,
    SlotStarts starts,
    SlotLosses losses,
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

    public Instant NextDeadline => Instant.Sooner(works.Timers.NextDeadline, moves.NextDeadline);

    /// <summary>Acts on a job whose state changed: sets its deadline, then drives each slot.</summary>
    public void Resume(LedgerJob job, Turn turn)
    {
        deadlines.Follow(job, turn.Now);
        withdrawals.Follow(job, turn.Now);
        foreach (var slot in job.Slots) Drive(new SlotPlace(job.Id, slot.Slot), turn);
    }

    /// <summary>Goes on with an open job of the group's earlier leader. Jobs that must stop, or that a client
    /// waits for, come first.</summary>
    public void Inherit(LedgerJob job, Instant now)
    {
        var isUrgent = job.IsCancelling || job.IsEnded || jobs.IsPending(job);
        foreach (var slot in job.Slots)
            works.Timers.Wait(new SlotPlace(job.Id, slot.Slot), isUrgent ? now - config.ResumeInterval : now);
    }

    /// <summary>Drives the slots whose time has come.</summary>
    public void FireDue(Turn turn)
    {
        foreach (var place in works.Timers.TakeDue(turn.Now))
        {
            // An inherited slot may still have its timer after the lead has passed on.
            if (!replicas.Leads(place.Job.Group)) continue;
            if (jobs.TryGet(place.Job, out var job)) deadlines.Adopt(job, turn.Now);
            Drive(place, turn);
        }

        moves.FireDue(turn);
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
            Forget(place.Job, turn.Now);
            return;
        }

        var slot = job.Slots[place.Slot];
        var work = works.Of(job, slot);
        var isOver = job.IsEnded || job.IsCancelling;
        if (isOver || job.Slots.All(one => one.Stage != SlotStage.Assigned)) moves.Forget(job.Id, turn.Now);
        losses.Watch(job, slot, turn.Now);
        if (work.Proposed == SlotProposal.None)
        {
            if (isOver) Withdraw(job, slot, work, turn);
            else if (slot.Outcome is null && !job.IsHeld && !job.AwaitsBefore) Advance(job, slot, work, turn);
        }

        if (job.IsEnded) Forget(job.Id, turn.Now);
    }

    /// <summary>The datacenter told whether the reserved slot has its cores.</summary>
    public void OnReserved(LedgerJob job, LedgerSlot slot, Turn turn)
    {
        var (place, work) = (new SlotPlace(job.Id, slot.Slot), works.Of(job, slot));
        works.NoteChange(job.Id);
        // A submission is not answered with a wait that a move is about to end.
        if (work.Phase is not Phase.Queued || !moves.OnMustWait(job, turn)) Drive(place, turn);
        else if (work.Proposed == SlotProposal.None)
            works.Timers.Wait(place, turn.Now + (SlotSpillover.BidTime * 2));
    }

    /// <summary>Drops the work of a finished job once none of its entries is in flight.</summary>
    public void Forget(JobId id, Instant now)
    {
        if (works.Find(id) is not { } work) return;
        List<SlotPlace> places = [.. work.Slots.Select((_, slot) => new SlotPlace(id, slot))];
        if (!jobs.TryGet(id, out _)) places.ForEach(works.Timers.Remove);
        if (work.Proposed + retries.ProposedFor(id) > 0 || deadlines.IsExpiring(id)) return;
        if (withdrawals.IsWithdrawing(id) || places.Exists(works.Timers.Has)) return;
        Leave(id, now);
        works.Remove(id);
    }

    /// <summary>Another gate leads the job's group and goes on with it.</summary>
    public JobWork Release(JobId id, Instant now)
    {
        Leave(id, now);
        return works.Release(id);
    }

    /// <summary>The datacenter gave the slot up: it goes elsewhere, or is offered again later.</summary>
    public void ConcludeRelease(
        JobCommand.SlotReleased released, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        if (works.EndProposal(released.Slot) is not { } work || verdict != JobVerdict.Applied) return;
        var datacenter = before!.Slots[released.Slot.Slot].Datacenter;
        turn.Tell(new TelemetryEvent.SlotRefused(released.Slot, datacenter, released.Reason));
        routing.OnReleased(before.Id, released.Slot.Slot, datacenter, Departure.Refused, turn.Now);
        work.Phase = new Phase.Unplaced("", turn.Now + RetryIntervalAfter(released.Slot.Epoch));
        work.MovedAt = turn.Now;
    }

    /// <summary>Why a datacenter is told to cancel a slot of the job.</summary>
    public static string WithdrawalOf(LedgerJob job) => job.IsEnded
        ? JobLimits.Clip($"the job has ended: {job.Reason}")
        : job.Once?.Verdict is { } verdict ? JobLimits.Clip($"the load has ended: {verdict.Reason}")
        : job.Crossed is null ? "the job was cancelled" : "a threshold was crossed";

    /// <summary>Every open job of a group that this gate leads has a next step.</summary>
    public void CheckInvariants(LedgerJob job)
    {
        var work = works.Find(job.Id);
        // An inherited job has no deadline until its first timer is due. No command was sent for it yet.
        var isUntouched = job.Slots.All(slot =>
            works.Timers.Has(new SlotPlace(job.Id, slot.Slot)) && work?.Slots[slot.Slot].Sent is null or 0);
        if (isUntouched && !deadlines.Watches(job.Id)) return;
        Invariant.Holds(work is not null);
        Invariant.Holds(deadlines.Watches(job.Id));
        // A client with a pending key gets an answer or can try again.
        Invariant.Holds(job.IsCancelling || !jobs.IsPending(job) || withdrawals.Watches(job.Id));
        foreach (var slot in job.Slots)
        {
            var isIdle = !works.Timers.Has(new SlotPlace(job.Id, slot.Slot))
                && work.Slots[slot.Slot].Proposed == SlotProposal.None;
            if (!isIdle) continue;
            // A slot without a timer runs, has ended, is held, or is no longer wanted.
            Invariant.Holds(!slot.IsOpen || work.Slots[slot.Slot].Phase is Phase.Running);
            Invariant.Holds(slot.IsOpen || slot.Outcome is not null || job.IsCancelling || job.IsHeld
                || job.AwaitsBefore);
        }
    }

    private void Leave(JobId id, Instant now)
    {
        deadlines.Take(new DeadlineInput.Left(id), now);
        withdrawals.Take(new WithdrawalInput.Left(id), now);
        moves.Forget(id, now);
    }

    private SlotWork WorkAt(SlotPlace place) => works.Find(place.Job)!.Slots[place.Slot];

    private void AskAgain(SlotPlace place, Turn turn)
    {
        WorkAt(place).ForgetSendings();
        works.Timers.Wait(place, turn.Now);
    }

    private void Advance(LedgerJob job, LedgerSlot slot, SlotWork work, Turn turn)
    {
        switch (work.Phase)
        {
            case Phase.Unplaced unplaced: Place(job, slot, unplaced, turn); break;
            case Phase.Asking asking: Reserve(job, slot, asking.Since ?? turn.Now, turn); break;
            case Phase.Queued or Phase.Holding when work.IsSilent(turn.Now):
                Reserve(job, slot, turn.Now, turn);
                break;
            case Phase.Holding when starts.StartTogether(job, turn): break;
            case Phase.Queued or Phase.Holding: KeepWaiting(job, slot, work, turn); break;
            case Phase.Starting: Start(job, slot, work, turn); break;
            case Phase.Running: break;
            default: throw new UnreachableException($"unhandled {work.Phase}");
        }
    }

    private void Place(LedgerJob job, LedgerSlot slot, Phase.Unplaced unplaced, Turn turn)
    {
        var work = works.Of(job, slot);
        var place = new SlotPlace(job.Id, slot.Slot);
        var views = board.Views(turn.Now);
        if (jobs.IsPending(job)
            && SlotPlacement.TooLarge(job.Spec, job.Terms.MinDcs, views) is { Message: var reason })
        {
            // Nothing was promised to the client so far, and a larger worker may come: the key stays free.
            withdrawals.TryWithdraw(job.Id, reason, turn);
            Await(place, work, reason, turn.Now + PlacementRetryMin, turn);
            return;
        }

        var jobWork = works.Of(job);
        var routed = SlotPlacement.Routed(job, slot);
        var ranking = routing.DecisionFor(routed, jobWork.ShapeOf(job.Spec), turn.Now).Order;
        var choice = SlotPlacement.Choose(
            job.Spec, slot.Refusals, jobWork.UsedByOthers(job, slot.Slot), views, ranking);
        var isRefused = slot.Refusals.Count > 0 && choice is null or { IsDoubtful: true };
        if (isRefused && IsRefusedByAll(job, jobWork) && withdrawals.TryWithdraw(
            job.Id, $"every datacenter refused the job: {Describe(slot.Refusals)}", turn))
            Await(place, work, Describe(slot.Refusals), turn.Now + PlacementRetryMax, turn);
        else if (choice is null || slot.Epoch >= JobLimits.EpochMax)
            Await(place, work, "no other datacenter can take it", NextLookAt(job, turn.Now), turn);
        else if (choice.IsDoubtful && turn.Now < unplaced.RetryAt)
            Await(place, work, Describe(slot.Refusals), unplaced.RetryAt, turn);
        else if (!TryAssign(job, slot, choice.Datacenter.Name, turn))
            Await(place, work, Refusals.SlowDisk, turn.Now + config.ResendInterval, turn);
    }

    private bool TryAssign(LedgerJob job, LedgerSlot slot, string datacenter, Turn turn)
    {
        var key = new SlotKey(job.Id, slot.Slot, slot.Epoch + 1);
        var notes = key is { Slot: 0, Epoch: 1 } && job.Parent is null ? NotesOn(job, turn.Now) : null;
        var assigned = new JobCommand.SlotAssigned(key, datacenter)
        {
            Notes = notes?.All(withUnused: false) ?? [],
        };
        if (!works.Propose(job.Id, assigned, turn)) return false;
        foreach (var left in notes?.Spilled ?? []) turn.Tell(new TelemetryEvent.SlotSpilled(key, left));
        var work = works.Of(job, slot);
        (work.Proposed, work.ProposedDatacenter) = (SlotProposal.Assign, datacenter);
        return true;
    }

    /// <summary>A job with <c>before</c> steps is routed only after them.</summary>
    private RoutingNotes NotesOn(LedgerJob job, Instant now)
    {
        var decision = routing.DecisionFor(job.Spec, works.Of(job).ShapeOf(job.Spec), now);
        return new(decision, SlotPlacement.ChooseFirst(job.Spec, board.Views(now), decision.Order));
    }

    /// <summary>Leaves a slot unassigned for a while.</summary>
    private void Await(SlotPlace place, SlotWork work, string reason, Instant until, Turn turn)
    {
        works.Timers.Wait(place, Instant.Later(until, turn.Now + config.ResendInterval));
        if (work.Phase is not Phase.Unplaced before || before.Reason == reason) return;
        work.Phase = before with { Reason = reason };
        works.NoteChange(place.Job);
    }

    private void Reserve(LedgerJob job, LedgerSlot slot, Instant since, Turn turn)
    {
        var work = works.Of(job, slot);
        work.Phase = new Phase.Asking(since);
        // Nothing was started there, so a datacenter that will not answer does not keep the slot.
        var waited = turn.Now - since;
        var leaves = waited >= ReservationPatience && !routing.MayAnswer(slot.Datacenter, since, turn.Now)
            && moves.TryLeave(job, slot, turn, forgetsRefusals: waited >= PlacementRetryMax);
        if (!leaves) Ask(job, slot, work, SlotCommand.Reserve, turn);
    }

    /// <summary>The job has its place in a queue: whoever submitted it need not wait for its start.</summary>
    private void KeepWaiting(LedgerJob job, LedgerSlot slot, SlotWork work, Turn turn)
    {
        works.Timers.Wait(new SlotPlace(job.Id, slot.Slot), work.HeardAt + SlotContact.SilentAfter);
        if (jobs.IsPending(job) && !withdrawals.IsWithdrawing(job.Id))
            works.Propose(SlotProposal.Wait, job, slot, new JobCommand.SlotWaiting(slot.KeyIn(job.Id)), turn);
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
        if (job.IsEnded
            && turn.Now >= (works.Of(job).WithdrawUntil ??= turn.Now + BestEffortManager.CancelTerm))
            return;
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

        Invariant.Holds(slot.IsOpen);
        Invariant.Holds(command == SlotCommand.Cancel == (job.IsEnded || job.IsCancelling));
        Invariant.Holds(command != SlotCommand.Start || slot.Stage == SlotStage.Starting);
        var fence = replicas.FenceOf(job.Id.Group);
        work.CountSending(command);
        var manager = board.ManagerFor(datacenter, work.Sent - 1);
        // The answer to a cancellation is the result, which comes only when all workloads have ended.
        if (work.Sent > 1 && command != SlotCommand.Cancel) routing.OnUnanswered(work.Asked, turn.Now);
        else if (command == SlotCommand.Reserve)
            routing.OnDispatched(DispatchOf(job, slot, turn.Now), datacenter, turn.Now);
        work.Asked = manager;
        turn.Send(manager, command switch
        {
            SlotCommand.Reserve => new Message.ReserveSlot(
                key, fence, SpecOf(job, slot), job.Key, ShareOf(job, slot))
            {
                Submitted = jobs.RootOf(job).Submitted,
            },
            SlotCommand.Start => new Message.StartSlot(key, fence),
            SlotCommand.Cancel => new Message.CancelSlot(key, fence, WithdrawalOf(job)),
            SlotCommand.None => throw new UnreachableException($"unhandled {command}"),
        });
        works.Timers.Ask(place, manager, turn.Now + config.ResendAfter(work.Sent));
    }

    private SlotDispatch DispatchOf(LedgerJob job, LedgerSlot slot, Instant now) => new(
        job.Id, slot.Slot,
        slot.Moved is null ? works.Of(job).ShapeOf(job.Spec) : JobShape.Of(job.WorkflowsOf(slot)),
        deadlines.EndOf(job, now));

    /// <summary>Datacenters get no terms, so the spec carries the limit that applies. Of the job's
    /// <c>before</c> and <c>after</c> steps they get only the values.</summary>
    private JobSpec SpecOf(LedgerJob job, LedgerSlot slot) =>
        job is { Once: null, Parent: null, Spec.Datacenters.HasParts: false }
        && job.Spec.StopWithoutGate == job.Terms.StopWithoutGate
            ? job.Spec
            : job.Spec with
            {
                StopWithoutGate = job.Terms.StopWithoutGate,
                // A part that has moved waits for no other.
                Datacenters = slot.Moved is null ? job.Spec.Datacenters : job.Spec.Datacenters.AnyOne(),
                Workflows = job.WorkflowsOf(slot),
                Before = null,
                After = null,
                Given = jobs.GivenTo(job),
            };

    private static RetryShare? ShareOf(LedgerJob job, LedgerSlot slot) => job.Terms.RetryBudget == 0
        ? null
        : new RetryShare(
            job.Terms.RetryBudget, job.Terms.RetryBudgetPerWorkflow, job.Retries.ShareOf(slot.Slot));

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
