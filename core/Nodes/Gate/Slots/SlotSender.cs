using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Tells datacenters to reserve, start and cancel slots, until they answer.</summary>
internal sealed class SlotSender(
    Topology topology, GateConfig config, JobLedger jobs, NodeReplicas replicas, JobWorks works,
    JobDeadlines deadlines, DatacenterBoard board, DatacenterRouting routing, SealKeys keys)
{
    /// <summary>Why a datacenter is told to cancel a slot of the job.</summary>
    public static string DescribeCancellation(LedgerJob job)
    {
        if (job.IsEnded) return JobLimits.Clip($"the job has ended: {job.Reason}");
        if (job.Once?.Verdict is { } verdict) return JobLimits.Clip($"the load has ended: {verdict.Reason}");
        return job.Crossed is null ? "the job was cancelled" : "a threshold was crossed";
    }

    public void Reserve(LedSlot slot, Turn turn) => Send(slot, SlotCommand.Reserve, turn);

    /// <summary>Starts the slot only with the lease: another gate may lead the group and have ended the
    /// job.</summary>
    public void Start(LedSlot slot, Turn turn)
    {
        if (replicas.HasLease(slot.Group, turn.Now)) Send(slot, SlotCommand.Start, turn);
        else works.Timers.Wait(slot.Id, turn.Now + config.ResendInterval);
    }

    /// <summary>After the job's end, the gate tries only for a limited time.</summary>
    public void Cancel(LedSlot slot, Turn turn)
    {
        if (slot.Job.IsEnded && turn.Now >= works.GetOrAdd(slot.Job).BeginCancelTerm(turn.Now)) return;
        Send(slot, SlotCommand.Cancel, turn);
    }

    /// <summary>Tells when the job's other slots expect cores. If this is lost, the next answer to a question
    /// tells it.</summary>
    public void TellOthers(LedSlot slot, Instant at, Turn turn)
    {
        if (topology.Datacenter(slot.Datacenter) is not { } datacenter) return;
        var fence = replicas.FenceOf(slot.Group);
        var wanted = new Message.SlotWanted(slot.Key, fence, Boot: default, Question: 0)
        {
            IsStuck = at == Instant.Never,
            OthersIn = at == Instant.Never ? Duration.Zero : at - turn.Now,
        };
        turn.Send(board.ManagerFor(datacenter, silences: 0), wanted);
    }

    /// <summary>The connection to a manager broke: sends again what it did not answer.</summary>
    public void OnPeerLost(NodeId peer, Instant now)
    {
        foreach (var slot in works.Timers.ListUnanswered(peer)) Resend(slot, now);
    }

    /// <summary>A datacenter is heard: sends again what it has not answered for long.</summary>
    public void OnHeard(string datacenter, Instant now)
    {
        var managers = topology.Datacenter(datacenter)?.Managers ?? [];
        foreach (var slot in managers.SelectMany(works.Timers.ListUnanswered))
            if (works[slot].Sent > 2) Resend(slot, now);
    }

    /// <summary>Asks the datacenter for its running slots, unless it tells of them before then.</summary>
    public void Doubt(string datacenter, Instant askAt)
    {
        var running =
            from id in works.Jobs
            let job = jobs.TryGet(id, out var found) ? found : null
            where job is { IsEnded: false, IsCancelling: false }
            from slot in works.GetSlots(job)
            where slot.Datacenter == datacenter && slot.Life.Phase is LifePhase.Running
            select slot;
        foreach (var slot in running)
        {
            slot.Life.OnDoubted();
            works.Timers.Wait(slot.Id, askAt);
        }

        // The gate has stopped asking for these, and their load may still run.
        var unconfirmed =
            from job in replicas.Led.SelectMany(jobs.In)
            where job.IsEnded && works.Find(job.Id) is null
            from slot in job.Slots
            where slot.Datacenter == datacenter && slot.Stage == SlotStage.Starting
            select new SlotId(job.Id, slot.Slot);
        foreach (var slot in unconfirmed) works.Timers.Wait(slot, askAt);
    }

    /// <summary>The asked manager does not lead. True if it has named a leader that is new to this gate.
    /// </summary>
    public bool TryRedirect(LedSlot slot, Message.NotPrimary told, Instant now)
    {
        slot.Life.OnSendExcused();
        if (board.OnPrimaryTold(slot.Datacenter, told.Primary, told.View)) return true;

        // The primary did not answer, but the datacenter is alive: ask again soon.
        if (works.Timers.Has(slot.Id)) works.Timers.Wait(slot.Id, now + config.ResendInterval);
        return false;
    }

    private void Resend(SlotId slot, Instant now)
    {
        works[slot].OnSendExcused();
        works.Timers.Wait(slot, now);
    }

    private void Send(LedSlot slot, SlotCommand command, Turn turn)
    {
        var isCancel = command == SlotCommand.Cancel;
        Invariant.Holds(isCancel == slot.IsUnwanted);
        var datacenter = topology.Datacenter(slot.Datacenter);
        if (datacenter is null || datacenter.Managers.Any(board.ServesOtherGates))
        {
            // The datacenter was removed from the configuration or is not ours, so it is as good as silent.
            works.Timers.Wait(slot.Id, turn.Now + PlacementBackoff.Max);
            return;
        }

        SealKey? key = null;
        if (!isCancel && !TryGetKey(slot, datacenter, turn, out key))
        {
            works.Timers.Wait(slot.Id, turn.Now + config.ResendInterval);
            return;
        }

        var silences = slot.Life.CountUnanswered(command);
        var manager = board.ManagerFor(datacenter, silences);
        // The answer to a cancellation is the result, which comes only when all workloads have ended.
        if (silences > 0 && !isCancel) routing.OnUnanswered(slot.Life.Asked, turn.Now);
        else if (command == SlotCommand.Reserve)
            routing.OnDispatched(CreateDispatch(slot.Job, slot.Stored, turn.Now), datacenter, turn.Now);

        slot.Life.OnSent(command, manager);
        var fence = replicas.FenceOf(slot.Group);
        turn.Send(manager, command switch
        {
            SlotCommand.Reserve =>
                CreateReservation(slot.Job, slot.Stored, fence, board.OpensSeals(datacenter) ? null : key),
            SlotCommand.Start => new Message.StartSlot(slot.Key, fence) { Key = key },
            SlotCommand.Cancel => new Message.CancelSlot(slot.Key, fence, DescribeCancellation(slot.Job)),
        });
        works.Timers.Ask(slot.Id, manager, turn.Now + config.ResendAfter(slot.Life.Sent));
    }

    /// <summary>Only a manager's heartbeat tells whether the datacenter can open a sealed job.</summary>
    private bool TryGetKey(LedSlot slot, DatacenterTopology datacenter, Turn turn, out SealKey? key) =>
        keys.TryGet(slot.Job, turn, out key) && (key is null || board.HasHeartbeat(datacenter));

    private SlotDispatch CreateDispatch(LedgerJob job, LedgerSlot slot, Instant now)
    {
        var needs = slot.Moved is null
            ? works.GetOrAdd(job).GetDemand(job).Needs
            : new JobNeeds(job.WorkflowsOf(slot));
        return new SlotDispatch(job.Id, slot.Slot, needs.CoresAtPeak, deadlines.GetEnd(job, now));
    }

    /// <param name="opening">The job's key if the datacenter needs the secrets as plain text.</param>
    private Message.ReserveSlot CreateReservation(
        LedgerJob job, LedgerSlot slot, long fence, SealKey? opening)
    {
        var spec = opening is null ? CreateSpec(job, slot) : JobSeals.Open(CreateSpec(job, slot), opening);
        var terms = job.Terms;
        RetryShare? share = terms.RetryBudget == 0
            ? null
            : new RetryShare(terms.RetryBudget, terms.RetryBudgetPerWorkflow, job.Retries.ShareOf(slot.Slot));
        return new Message.ReserveSlot(slot.KeyIn(job.Id), fence, spec, job.Key, share)
        {
            Submitted = jobs.RootOf(job).Submitted,
            History = replicas.History.Own,
        };
    }

    /// <summary>Datacenters get no terms, so the spec carries the limit that applies. Of the job's
    /// <c>before</c> and <c>after</c> steps they get only the values.</summary>
    private JobSpec CreateSpec(LedgerJob job, LedgerSlot slot)
    {
        var isPlain = job is { Once: null, Parent: null, Spec.Datacenters.HasParts: false }
            && slot.Moved is null;
        if (isPlain && job.Spec.StopWithoutGate == job.Terms.StopWithoutGate) return job.Spec;
        return job.Spec with
        {
            StopWithoutGate = job.Terms.StopWithoutGate,
            // A part that has moved waits for no other.
            Datacenters = slot.Moved is null ? job.Spec.Datacenters : job.Spec.Datacenters.AnyOne(),
            Workflows = job.WorkflowsOf(slot),
            Before = null,
            After = null,
            Given = jobs.GivenTo(job),
        };
    }
}
