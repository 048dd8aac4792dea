using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Handles answers and reports of managers.</summary>
internal sealed class ManagerReports(
    Topology topology,
    GateConfig config,
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobDeadlines deadlines,
    JobRetries retries,
    SlotMoves moves,
    SlotStarts starts,
    SlotDriver slots,
    DatacenterBoard board,
    DatacenterRouting routing,
    ThresholdWatch thresholds,
    SlotLosses losses,
    PeerReleases releases)
{
    public NodeVerdict OnHeartbeat(NodeId from, Message.ManagerHeartbeat heartbeat, Turn turn)
    {
        if (routing.IsOneWay(from, heartbeat, turn.Now))
        {
            // The echo finds out when the link works again.
            turn.Send(from, routing.EchoOf(heartbeat));
            return NodeVerdict.Stale;
        }

        var verdict = board.OnHeartbeat(from, heartbeat, turn.Now);
        if (verdict == NodeVerdict.Unknown) return turn.Ignore(from, heartbeat, verdict);
        if (verdict != NodeVerdict.Accepted) return verdict;
        turn.Send(from, routing.OnHeartbeat(from, heartbeat, turn.Now));
        if (routing.TakePressure(from, heartbeat, turn.Now) is { } pressed) turn.Tell(pressed);
        foreach (var told in routing.TakeLatencies(heartbeat, turn.Now)) turn.Tell(told);
        if (!heartbeat.IsPrimary) return verdict;
        slots.OnHeardAgain(topology.Datacenter(heartbeat.Datacenter)!, turn);
        moves.FollowReport(heartbeat.Datacenter, turn);
        return verdict;
    }

    public NodeVerdict OnSlotReserved(NodeId from, Message.SlotReserved reserved, Turn turn)
    {
        routing.OnAnswered(from, turn.Now);
        if (Judge(from, reserved, reserved.Slot, turn, out var job, out var slot) is { } verdict)
            return verdict;
        if (slot.Stage != SlotStage.Assigned) return NodeVerdict.Duplicate;
        var work = works.Of(job, slot);
        work.HeardAt = turn.Now;
        work.Phase = Phase.Of(new CoreWait(reserved.Wait, reserved.Ahead), turn.Now);
        var isNews = work.Proposed == SlotProposal.None;
        if (isNews) routing.OnReserved(job.Id, slot.Slot, hasCores: work.Phase is Phase.Holding, turn.Now);
        slots.OnReserved(job, slot, turn);
        return isNews ? NodeVerdict.Accepted : NodeVerdict.Duplicate;
    }

    public NodeVerdict OnSlotDeferred(NodeId from, Message.SlotDeferred deferred, Turn turn)
    {
        routing.OnAnswered(from, turn.Now);
        if (Judge(from, deferred, deferred.Slot, turn, out var job, out var slot) is { } verdict)
            return verdict;
        works.Of(job, slot).ForgetSendings();
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnSlotStarted(NodeId from, Message.SlotStarted started, Turn turn)
    {
        routing.OnAnswered(from, turn.Now);
        if (Judge(from, started, started.Slot, turn, out var job, out var slot) is { } verdict)
            return verdict;
        if (slot.Stage != SlotStage.Starting) return turn.Ignore(from, started, NodeVerdict.Unknown);
        return NoteStart(job, slot, turn.Now);
    }

    public NodeVerdict OnSlotProgressed(NodeId from, Message.SlotProgressed progressed, Turn turn)
    {
        if (Judge(from, progressed, progressed.Slot, turn, out var job, out var slot) is { } verdict)
            return verdict;
        if (slot.Stage != SlotStage.Starting) return turn.Ignore(from, progressed, NodeVerdict.Unknown);
        if (progressed.Workflows.Any(workflow => workflow.Workflow >= job.Spec.Workflows.Count))
            return turn.Ignore(from, progressed, NodeVerdict.Refused);
        var work = works.Of(job, slot);
        var reports = (work.Phase as Phase.Running)?.Reports ?? new ReportOrder();
        if (!reports.Accept(progressed.Boot, progressed.Revision, progressed.View)) return NodeVerdict.Stale;

        NoteStart(job, slot, turn.Now);
        losses.OnProgress(job, slot, progressed.Workflows, turn.Now);
        work.Phase = new Phase.Running(progressed.Workflows, reports);
        // Cores for what is ready are all that may be waited for without an end.
        var activity = new SlotActivity(
            WaitsForCores: progressed.Workflows.Any(workflow => workflow.Phase == WorkflowPhase.Queued),
            Works: progressed.Workflows.Any(workflow => workflow.Phase == WorkflowPhase.Running),
            HasEndedLoad: LastNumbers.HasEndedLoad(job, slot, progressed.Workflows));
        deadlines.Take(new DeadlineInput.SlotHeard(progressed.Slot, activity), turn.Now);
        deadlines.Follow(job, turn.Now);
        thresholds.OnProgress(job, turn);
        return works.NoteChange(job.Id);
    }

    public NodeVerdict OnSlotRefused(NodeId from, Message.SlotRefused refused, Turn turn)
    {
        routing.OnAnswered(from, turn.Now);
        if (JudgeEnd(from, refused, refused.Slot, turn, out var job, out var slot) is { } verdict)
            return verdict;
        var work = works.Of(job, slot);
        if (work.Proposed != SlotProposal.None) return NodeVerdict.Duplicate;
        // The slot did start, so the refusal is outdated, or the manager contradicts itself.
        var hasStarted = work.Phase is Phase.Running || slot.Saved is not null;
        if (slot.Stage == SlotStage.Lost || (hasStarted && !job.IsEnded && !job.IsCancelling))
            return turn.Ignore(from, refused, NodeVerdict.Stale);

        var isProposed = works.Propose(
            SlotProposal.Release, job, slot, new JobCommand.SlotReleased(refused.Slot, refused.Reason), turn);
        return isProposed ? NodeVerdict.Accepted : NodeVerdict.Overloaded;
    }

    public NodeVerdict OnSlotFinished(NodeId from, Message.SlotFinished finished, Turn turn)
    {
        routing.OnAnswered(from, turn.Now);
        var key = finished.Slot;
        if (JudgeEnd(from, finished, key, turn, out var job, out var slot) is { } verdict)
        {
            // The result is known or no longer needed, so the manager may forget it.
            if (verdict is NodeVerdict.Duplicate or NodeVerdict.Stale) Acknowledge(from, key, turn);
            return verdict;
        }

        if (finished.Outcome.Workflows.Any(result => result.Workflow >= job.Spec.Workflows.Count))
            return turn.Ignore(from, finished, NodeVerdict.Refused);
        var work = works.Of(job, slot);
        if (work.Proposed != SlotProposal.None) return NodeVerdict.Duplicate;
        if (losses.TryTakeStop(job, slot, finished.Outcome, turn.Now)) return NodeVerdict.Unready;

        // Before the start there is no result: the datacenter gave the reservation up.
        var isReport = slot.Stage != SlotStage.Assigned || job.IsCancelling || job.IsEnded;
        var outcome = slot.Stage == SlotStage.Lost
            ? LastNumbers.Late(slot.Outcome!, finished.Outcome)
            : finished.Outcome;
        JobCommand command = isReport
            ? new JobCommand.SlotReported(key, outcome) { JoinsCancelled = MayJoin(job) }
            : new JobCommand.SlotReleased(key, finished.Outcome.Reason);
        var kind = isReport ? SlotProposal.Report : SlotProposal.Release;
        if (!works.Propose(kind, job, slot, command, turn)) return NodeVerdict.Overloaded;
        routing.OnFinished(key.Job, key.Slot, slot.Datacenter, finished.Held, turn.Now);
        work.Reporter = isReport ? from : default;
        return NodeVerdict.Accepted;
    }

    /// <summary>The slot's result is committed: the datacenter may forget it.</summary>
    public void ConcludeReport(
        JobCommand.SlotReported reported, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        if (works.EndProposal(reported.Slot) is { } work && work.Reporter != default)
        {
            Acknowledge(work.Reporter, reported.Slot, turn);
            if (verdict != JobVerdict.Applied)
                turn.Tell(new TelemetryEvent.Ignored(work.Reporter, "SlotFinished", verdict.ToString()));
        }

        if (verdict != JobVerdict.Applied) return;
        var datacenter = before!.Slots[reported.Slot.Slot].Datacenter;
        turn.Tell(new TelemetryEvent.SlotEnded(reported.Slot, datacenter, reported.Outcome.State));
        var learned = routing.OnReported(
            reported.Slot.Job, reported.Slot.Slot, datacenter, reported.Outcome.State, turn.Now);
        if (learned is not null) turn.Tell(learned);
    }

    /// <summary>Tells a manager that its slot is still wanted. <see cref="Judge"/> handles slots that are
    /// not.</summary>
    public NodeVerdict OnSlotHeld(NodeId from, Message.SlotHeld held, Turn turn)
    {
        var group = held.Slot.Job.Group;
        // The manager may ask all gates of the group. Only the leader answers.
        if (!replicas.Leads(group)) return NodeVerdict.Misdirected;
        if (Judge(from, held, held.Slot, turn, out var job, out var slot) is { } verdict) return verdict;
        var work = works.Of(job, slot);
        work.HeardAt = turn.Now;
        deadlines.Take(new DeadlineInput.SlotHeard(held.Slot, Activity: null), turn.Now);
        // Another gate may lead the group by now, and may have ended the job.
        if (!replicas.HasLease(group, turn.Now)) return NodeVerdict.Stale;
        var part = losses.PartOf(job, slot, held.Lack, turn.Now);
        if (part != default
            && retries.Step(new BudgetInput.Lacking(from, held.Slot, part), turn) != NodeVerdict.Accepted)
            return NodeVerdict.Unready;
        if (!losses.TryConfirm(from, held, job, slot, turn)) return NodeVerdict.Unready;
        var others = slot.Stage == SlotStage.Assigned ? starts.OthersAt(job, slot, turn.Now) : turn.Now;
        turn.Send(from, new Message.SlotWanted(
            held.Slot, replicas.FenceOf(group), held.Boot, held.Question)
        {
            IsStuck = others == Instant.Never,
            OthersIn = others == Instant.Never ? Duration.Zero : others - turn.Now,
        });
        // That cores are held is told by itself.
        if (held.Cores is not { Wait.Nanoseconds: > 0 } cores) return NodeVerdict.Accepted;
        if (work.Phase is not (Phase.Queued or Phase.Holding)) return NodeVerdict.Accepted;
        var hadCores = work.Phase is Phase.Holding;
        work.Phase = Phase.Of(cores, turn.Now);
        // Another manager leads the datacenter since, and has given the cores to others.
        if (hadCores) slots.OnReserved(job, slot, turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>The ledger may now have the bounds that a question waits for.</summary>
    public void ConcludeSaving(SlotKey key, Turn turn)
    {
        if (works.EndProposal(key) is not { Unanswered: var (manager, held) } work) return;
        work.Unanswered = null;
        OnSlotHeld(manager, held, turn);
    }

    public NodeVerdict OnNotPrimary(NodeId from, Message.NotPrimary notPrimary, Turn turn)
    {
        routing.OnAnswered(from, turn.Now);
        if (JudgeEnd(from, notPrimary, notPrimary.Slot, turn, out var job, out var slot) is { } verdict)
            return verdict;
        var datacenter = topology.Datacenter(slot.Datacenter)!;
        var before = board.ManagerFor(datacenter, silences: 0);
        board.OnPrimaryTold(datacenter, notPrimary.Primary, notPrimary.View);
        works.Of(job, slot).ForgetSendings();
        var place = new SlotPlace(job.Id, slot.Slot);
        if (board.ManagerFor(datacenter, silences: 0) == before)
        {
            // The primary did not answer, but the datacenter is alive: ask again soon.
            if (works.Timers.Has(place)) works.Timers.Wait(place, turn.Now + config.ResendInterval);
            return NodeVerdict.Misdirected;
        }

        slots.Drive(place, turn);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnRetryAsked(NodeId from, Message.RetryAsked asked, Turn turn)
    {
        var next = asked.Attempt;
        if (Judge(from, asked, next.Slot, turn, out var job, out var slot) is { } verdict) return verdict;
        if (slot.Stage != SlotStage.Starting || next.Workflow >= job.Spec.Workflows.Count)
            return turn.Ignore(from, asked, NodeVerdict.Unknown);
        NoteStart(job, slot, turn.Now);
        var part = losses.PartOf(job, slot, asked.Lack, turn.Now);
        return retries.Step(
            new BudgetInput.Asked(from, next) { HasNoWorker = asked.HasNoWorker, Part = part }, turn);
    }

    /// <summary>Finds the slot that a manager's answer is about. Returns a verdict if the answer is outdated,
    /// and tells the manager to give up an unwanted slot.</summary>
    private NodeVerdict? Judge(
        NodeId from, Message message, SlotKey key, Turn turn, out LedgerJob job, out LedgerSlot slot)
    {
        var verdict = JudgeEnd(from, message, key, turn, out job, out slot);
        if (verdict is null && slot.Stage == SlotStage.Lost) verdict = NodeVerdict.Stale;
        if (verdict == NodeVerdict.Duplicate) Acknowledge(from, key, turn);
        if (verdict == NodeVerdict.Stale) Cancel(from, key, "the slot moved to another datacenter", turn);
        if (verdict is not null) return verdict;
        if (!job.IsEnded && !job.IsCancelling) return null;
        // A cancellation is already being sent; do not send another.
        if (job.IsEnded && !works.Timers.Has(new SlotPlace(key.Job, key.Slot)))
            Cancel(from, key, SlotDriver.WithdrawalOf(job), turn);
        return NodeVerdict.Stale;
    }

    /// <summary>Like <see cref="Judge"/>, for a slot's final report. That is accepted during a cancellation
    /// and after the job's end.</summary>
    /// <remarks>Duplicate: the final report is known. Stale: the slot moved on, or the job was
    /// dropped.</remarks>
    private NodeVerdict? JudgeEnd(
        NodeId from, Message message, SlotKey key, Turn turn, out LedgerJob job, out LedgerSlot slot)
    {
        slot = null!;
        job = null!;
        var group = key.Job.Group;
        // Only the group's leader knows the current state.
        if (!replicas.Leads(group)) return turn.Ignore(from, message, NodeVerdict.Misdirected);
        if (key.Job.Op < 1 || key.Job.Op > jobs.AppliedOp(group))
            return turn.Ignore(from, message, NodeVerdict.Unknown);
        if (!topology.Datacenters.Any(datacenter => datacenter.Managers.Contains(from)))
            return turn.Ignore(from, message, NodeVerdict.Unknown);
        if (!jobs.TryGet(key.Job, out job!)) return turn.Ignore(from, message, NodeVerdict.Stale);
        if (job.Slot(key.Slot) is not { } found || key.Epoch > found.Epoch)
            return turn.Ignore(from, message, NodeVerdict.Unknown);
        slot = found;
        deadlines.Adopt(job, turn.Now);
        if (key.Epoch < slot.Epoch || slot.Stage == SlotStage.Unassigned)
            return turn.Ignore(from, message, NodeVerdict.Stale);
        if (topology.Datacenter(slot.Datacenter)?.Managers.Contains(from) != true)
            return turn.Ignore(from, message, NodeVerdict.Refused);
        return slot.IsOpen || slot.Stage == SlotStage.Lost ? null : NodeVerdict.Duplicate;
    }

    /// <summary>Whether the outcome may join the job after its end as cancelled. That end may be in the log
    /// before it. A gate of an older release would drop the outcome, and then differ from the
    /// others.</summary>
    private bool MayJoin(LedgerJob job) =>
        job.CancelledAt is not null && topology.ReplicasOfGroup(job.Id.Group).All(releases.JoinsLateNumbers);

    private void Acknowledge(NodeId manager, SlotKey slot, Turn turn) =>
        turn.Send(manager, new Message.SlotResultCommitted(slot, replicas.FenceOf(slot.Job.Group)));

    private void Cancel(NodeId manager, SlotKey slot, string reason, Turn turn) =>
        turn.Send(manager, new Message.CancelSlot(slot, replicas.FenceOf(slot.Job.Group), reason));

    private NodeVerdict NoteStart(LedgerJob job, LedgerSlot slot, Instant now)
    {
        var work = works.Of(job, slot);
        work.HeardAt = now;
        if (work.Phase is Phase.Running) return NodeVerdict.Duplicate;
        losses.Watch(job, slot, now);
        work.Phase = new Phase.Running([], new ReportOrder());
        works.Timers.Remove(new SlotPlace(job.Id, slot.Slot));
        return works.NoteChange(job.Id);
    }
}
