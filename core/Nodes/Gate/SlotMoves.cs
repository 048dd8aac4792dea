using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Slots that wait for cores. Nothing of them has started, so they can move to a datacenter with
/// free cores. Those of a job start together.</summary>
internal sealed class SlotMoves(
    Topology topology,
    GateConfig config,
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobDeadlines deadlines,
    DatacenterBoard board,
    DatacenterRouting routing)
{
    /// <summary>Waiting slots that are looked at for one report of a datacenter.</summary>
    private const int LookedAtMax = 4096;

    private readonly WaitingSlots _waiting = new();

    /// <summary>The datacenter has reserved the slot and has no cores for it yet.</summary>
    public NodeVerdict OnMustWait(LedgerJob job, LedgerSlot slot, Turn turn)
    {
        var place = new SlotPlace(job.Id, slot.Slot);
        works.Timers.Wait(place, turn.Now + SlotContact.SilentAfter);
        _waiting.Add(place, job.Submitted);
        works.NoteChange(job.Id);
        foreach (var datacenter in topology.Datacenters)
            if (TryMove(place, datacenter.Name, FreeCoresOf(datacenter.Name, turn), turn) > 0)
                return NodeVerdict.Accepted;
        AnswerReservation(job, slot, turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>The datacenter holds the slot's cores.</summary>
    public NodeVerdict OnCoresHeld(LedgerJob job, LedgerSlot slot, Turn turn)
    {
        var place = new SlotPlace(job.Id, slot.Slot);
        _waiting.Remove(place);
        if (StartTogether(job, turn))
            return works.Of(job, slot).Proposed == SlotProposal.Start
                ? NodeVerdict.Accepted
                : NodeVerdict.Overloaded;
        works.Timers.Wait(place, turn.Now + SlotContact.SilentAfter);
        works.NoteChange(job.Id);
        AnswerReservation(job, slot, turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>Starts the slots once enough of them hold their cores. The load of all datacenters must hit
    /// the target together.</summary>
    public bool StartTogether(LedgerJob job, Turn turn)
    {
        if (job.Slots.Count(slot => slot.Stage > SlotStage.Assigned || HasCores(slot)) < job.Terms.MinDcs)
            return false;
        foreach (var slot in job.Slots)
        {
            if (!HasCores(slot) || works.Of(job, slot).Proposed != SlotProposal.None) continue;
            var command = new JobCommand.SlotStarting(slot.KeyIn(job.Id));
            if (!works.Propose(SlotProposal.Start, job, slot, command, turn))
                works.Timers.Wait(new SlotPlace(job.Id, slot.Slot), turn.Now + config.ResendInterval);
        }

        return true;

        bool HasCores(LedgerSlot slot) => slot.Stage == SlotStage.Assigned
            && works.Of(job, slot) is { Proposed: not (SlotProposal.Move or SlotProposal.Release) } its
            && its.Wait == Duration.Zero && !its.IsReservationSilent(turn.Now);
    }

    /// <summary>Whether fewer datacenters than the job needs have workers for it.</summary>
    public bool IsStuck(LedgerJob job, Instant now) => job.Terms.MinDcs > job.Slots.Count(slot =>
        slot.Stage > SlotStage.Assigned
        || (slot.Stage == SlotStage.Assigned && !routing.IsGone(slot.Datacenter, now)));

    /// <summary>A datacenter reported its cores. The oldest fitting slots move there. If it has no workers,
    /// its own slots leave.</summary>
    public void FollowReport(string datacenter, Turn turn)
    {
        if (_waiting.Count == 0) return;
        var view = board.View(datacenter, turn.Now);
        if (!view.IsFresh || view.IsGathering) return;
        var free = FreeCoresOf(datacenter, turn);
        if (free + board.HeldForLater(datacenter, default) == 0 && view.Workers > 0) return;
        foreach (var place in _waiting.InOrder.Take(LookedAtMax).ToList())
        {
            if (view.Workers == 0) Leave(place, datacenter, turn);
            else free -= TryMove(place, datacenter, free, turn);
        }
    }

    /// <summary>Moves the slot to the best other datacenter that answers, has workers and did not refuse it.
    /// False if there is none.</summary>
    public bool TryLeave(LedgerJob job, LedgerSlot slot, Turn turn)
    {
        var work = works.Of(job);
        var others = work.UsedByOthers(job, slot.Slot);
        others.Add(slot.Datacenter);
        var ranking = routing.RankingFor(job.Spec, work.ShapeOf(job.Spec), turn.Now);
        var choice = SlotPlacement.Choose(
            job.Spec, slot.Refusals, others, board.Views(turn.Now), ranking);
        return choice is { IsDoubtful: false, Datacenter: { IsFresh: true, Workers: > 0 } there }
            && Move(job, slot, there.Name, turn);
    }

    public void ConcludeMove(JobCommand.SlotMoved moved, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        if (works.EndProposal(moved.Slot) is not { } work || verdict != JobVerdict.Applied) return;
        var from = before!.Slots[moved.Slot.Slot].Datacenter;
        var next = moved.Slot with { Epoch = moved.Slot.Epoch + 1 };
        turn.Tell(new TelemetryEvent.SlotAssigned(next, moved.Datacenter));
        // It did not answer the reservation, or has not reported on the slot for too long.
        var isSilent = work.Wait is null || work.IsReservationSilent(turn.Now);
        work.MovedAt = turn.Now;
        routing.OnReleased(moved.Slot.Job, moved.Slot.Slot, from, isSilent, turn.Now);
        if (topology.Datacenter(from) is { } left)
            turn.Send(board.ManagerFor(left, silences: 0), new Message.CancelSlot(
                moved.Slot, replicas.FenceOf(moved.Slot.Job.Group), $"the slot waits in {moved.Datacenter}"));
    }

    /// <summary>The slot no longer waits for cores.</summary>
    public void Forget(SlotPlace place) => _waiting.Remove(place);

    public void CheckInvariants()
    {
        _waiting.CheckInvariants();
        Invariant.Holds(_waiting.InOrder.All(place => works.Find(place.Job) is not null));
    }

    public void AddTo(ref Fingerprint fingerprint) => _waiting.AddTo(ref fingerprint);

    /// <summary>The job has its place in a queue: whoever submitted it need not wait for its start.</summary>
    private void AnswerReservation(LedgerJob job, LedgerSlot slot, Turn turn)
    {
        if (deadlines.IsPending(job))
            works.Propose(SlotProposal.Wait, job, slot, new JobCommand.SlotWaiting(slot.KeyIn(job.Id)), turn);
    }

    /// <summary>Moves a waiting slot to a datacenter with free cores. Returns how many cores it
    /// needs.</summary>
    private int TryMove(SlotPlace place, string to, int free, Turn turn)
    {
        if (FindWaiting(place) is not var (job, slot, work) || slot.Datacenter == to) return 0;
        var cores = board.CoresFor(to, works.Of(job).BeginningOf(job.Spec), free, job.Submitted);
        if (cores == 0 || SlotPlacement.IsTooSmall(board.View(to, turn.Now), job.Spec)) return 0;
        // After a refusal or a lost race only news of the datacenter is worth another try.
        if (!SlotPlacement.IsEligible(job.Spec, to) || !board.IsReportedSince(to, work.MovedAt)) return 0;
        if (works.Of(job).UsedByOthers(job, slot.Slot).Contains(to)) return 0;
        var waited = replicas.Clock.Since(job.Submitted, turn.Now) + work.Wait!.Value;
        if (!routing.MayLeave(job.Spec, slot.Datacenter, to, cores, waited, turn.Now)) return 0;
        return Move(job, slot, to, turn) ? cores : 0;
    }

    /// <summary>Moves a slot away from a datacenter without workers.</summary>
    private void Leave(SlotPlace place, string datacenter, Turn turn)
    {
        if (FindWaiting(place) is var (job, slot, _) && slot.Datacenter == datacenter)
            TryLeave(job, slot, turn);
    }

    private (LedgerJob Job, LedgerSlot Slot, SlotWork Work)? FindWaiting(SlotPlace place)
    {
        if (!jobs.TryGet(place.Job, out var job) || works.Find(place.Job) is not { } jobWork) return null;
        var (slot, work) = (job.Slots[place.Slot], jobWork.Slots[place.Slot]);
        var isWaiting = slot.Stage == SlotStage.Assigned && work.Wait > Duration.Zero
            && work.Proposed == SlotProposal.None && !job.IsEnded && !job.IsCancelling
            && !jobWork.IsWithdrawProposed;
        return isWaiting ? (job, slot, work) : null;
    }

    private bool Move(LedgerJob job, LedgerSlot slot, string to, Turn turn)
    {
        if (slot.Epoch >= JobLimits.EpochMax) return false;
        var command = new JobCommand.SlotMoved(slot.KeyIn(job.Id), to);
        if (!works.Propose(SlotProposal.Move, job, slot, command, turn)) return false;
        works.Of(job, slot).ProposedDatacenter = to;
        return true;
    }

    private int FreeCoresOf(string datacenter, Turn turn) =>
        board.View(datacenter, turn.Now).IsFresh ? routing.FreeCoresOf(datacenter, turn.Now) : 0;
}
