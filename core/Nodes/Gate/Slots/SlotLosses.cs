using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Gives up a slot that may move, once its load has surely stopped (<c>tla/TotalLoad.tla</c>).
/// </summary>
/// <remarks>Its datacenter may say so. Otherwise time does: such a slot runs only for a while after a
/// question that a leader answered. A new leader cannot know the last answer, so it waits the whole time
/// again.</remarks>
[Fingerprinted]
internal sealed partial class SlotLosses(
    Topology topology, GateConfig config, JobLedger jobs, NodeReplicas replicas, JobWorks works,
    DatacenterBoard board, DatacenterRouting routing, PeerReleases releases)
{
    private readonly DeadlineQueue<SlotKey> _lookAt = new();
    private readonly DeadlineQueue<SlotKey> _saveAt = new();

    public Instant NextDeadline => Instant.Sooner(_lookAt.NextDeadline, _saveAt.NextDeadline);

    /// <summary>Whether the slot runs, and its part would move.</summary>
    public static bool IsWatched(LedgerJob job, LedgerSlot slot) => slot.Stage == SlotStage.Starting
        && job is { IsEnded: false, IsCancelling: false, Terms.StopWithoutGate: not null }
        && job.Spec.Datacenters.MovesOnLoss;

    /// <summary>What happens to the part of a silent slot; null if the job only waits.</summary>
    public static string? Outlook(LedgerJob job, LedgerSlot slot, SlotWork work) =>
        !IsWatched(job, slot) ? null
        : WhyStays(job, slot, work) is { } why ? $"its part cannot move, because {why}"
        : "its part moves when its load has surely stopped";

    /// <summary>When the part of a silent slot moves; null if it stays.</summary>
    public static Instant? MovesAt(LedgerJob job, LedgerSlot slot, SlotWork work) =>
        IsWatched(job, slot) && WhyStays(job, slot, work) is null ? work.StoppedAt : null;

    public void Watch(LedgerJob job, LedgerSlot slot, Instant now)
    {
        if (!IsWatched(job, slot)) return;

        var after = SlotContact.StoppedAfter(job.Terms.StopWithoutGate!.Value);
        _lookAt.Set(slot.KeyIn(job.Id), works.Of(job, slot).StoppedAt ??= now + after);
    }

    /// <param name="lack">What its manager says.</param>
    public MovablePart PartOf(LedgerJob job, LedgerSlot slot, PartLack lack, Instant now)
    {
        if (!IsWatched(job, slot)) return default;

        // A manager before protocol 4.12 says only this.
        if (board.View(slot.Datacenter, now) is { IsFresh: true, IsGathering: false, Workers: 0 })
            lack = PartLack.Everything;
        if (lack == PartLack.None || WhyStays(job, slot, works.Of(job, slot)) is not null) return default;

        var spec = job.Spec with { Datacenters = job.Spec.Datacenters.AnyOne() };
        var waiting = new WaitingJob(job.Submitted, spec, works.Of(job).NeedsOf(job.Spec));
        return new MovablePart(lack, board.Rooms(now).Any(room =>
            room.Name != slot.Datacenter && !routing.IsSilent(room.Name, now)
            && SlotPlacement.IsEligible(spec, room.Name) && room.Fits(waiting, now)
            && !SlotPlacement.IsTooSmall(board.View(room.Name, now), spec)));
    }

    /// <summary>Has a datacenter stop a part that it cannot run. An older gate may get the outcome, and that
    /// one moves only a part that has stopped for lack of a gate.</summary>
    public void Stop(NodeId manager, SlotKey slot, Turn turn)
    {
        var datacenter = jobs[slot.Job].Slots[slot.Slot].Datacenter;
        var reason = AllKnowLastingFaults(slot.Job, ifUnheard: true)
            ? StopReasonOf(datacenter)
            : SlotTerm.ReasonOf(datacenter);
        turn.Send(manager, new Message.CancelSlot(slot, replicas.FenceOf(slot.Job.Group), reason));
    }

    /// <summary>Whether the question may be answered now. The ledger must have its bounds first.</summary>
    public bool TryConfirm(NodeId manager, Message.SlotHeld held, LedgerJob job, LedgerSlot slot, Turn turn)
    {
        if (!IsWatched(job, slot)) return true;

        var (work, known) = (works.Of(job, slot), slot.Saved?.Bounds ?? []);
        if (work.Proposed == SlotProposal.Lose || work.Stopped is not null) return false;
        if (!IterationBound.Highest(known.Concat(held.Bounds)).SequenceEqual(known))
        {
            work.Unanswered = new SlotQuestion(manager, held);
            TrySave(job, slot, new JobCommand.SlotSaved(held.Slot, held.Bounds, Numbers: null), turn);
            return false;
        }

        work.StoppedAt = null;
        Watch(job, slot, turn.Now);
        return true;
    }

    /// <summary>Saves the numbers from time to time, and when no more come. This gate may be lost after the
    /// datacenter, or with it.</summary>
    /// <param name="report">It is about to replace the last one.</param>
    public void OnProgress(
        LedgerJob job, LedgerSlot slot, IReadOnlyList<WorkflowProgress> report, Instant now)
    {
        if (!IsWatched(job, slot)) return;

        var work = works.Of(job, slot);
        LastNumbers.KeepFuller(work, report);
        (work.ReportedAt, work.IsUnsaved) = (now, true);
        var interval = ProgressPace.SavingIntervalOf(job.Spec.Workflows.Count * job.Spec.Datacenters.Count);
        var isDue = slot.Saved is { } saved && replicas.Clock.Since(saved.At, now) >= interval;
        _saveAt.Set(slot.KeyIn(job.Id), isDue ? now : now + SlotContact.AskInterval);
    }

    /// <summary>Whether the slot has only ended because its datacenter could not run it. Its part then moves
    /// at once, and its outcome is taken when it comes again.</summary>
    public bool TryTakeStop(LedgerJob job, LedgerSlot slot, SlotOutcome outcome, Instant now)
    {
        if (!IsWatched(job, slot)) return false;

        var isAsked = outcome.Reason == StopReasonOf(slot.Datacenter);
        var isStopped = isAsked || outcome.Reason == SlotTerm.ReasonOf(slot.Datacenter)
            || (outcome.State == SlotState.Failed
                && outcome.Workflows.All(
                    one => one.Outcome.State is AttemptState.Completed or AttemptState.Lost));
        if (!isStopped) return false;

        var work = works.Of(job, slot);
        var numbers = LastNumbers.AtStop(job, Last(job, slot, now), outcome);
        if (LostSlots.WhyStays(job, numbers) is not null) return false;

        work.Stopped = new JobCommand.SlotLost(slot.KeyIn(job.Id), numbers)
        {
            IsHandedOver = isAsked && AllKnowLastingFaults(job.Id, ifUnheard: false)
                && outcome.Workflows.All(one => one.Outcome
                    is { State: AttemptState.Completed or AttemptState.Cancelled } or { IsHandedOver: true }),
        };
        // A manager ends an attempt only when it runs no more, and a slot that has ended never starts again.
        work.StoppedAt = now;
        Watch(job, slot, now);
        return true;
    }

    public void FireDue(Turn turn)
    {
        while (_saveAt.TryPop(turn.Now, out var key))
        {
            if (Watched(key) is not var (job, slot, work) || !work.IsUnsaved || slot.Saved is null) continue;

            var saving = new JobCommand.SlotSaved(slot.KeyIn(job.Id), [], Last(job, slot, turn.Now));
            work.IsUnsaved = !TrySave(job, slot, saving, turn);
            if (work.IsUnsaved) _saveAt.Set(key, turn.Now + config.ResendInterval);
        }

        while (_lookAt.TryPop(turn.Now, out var key))
        {
            if (Watched(key) is not var (job, slot, work) || !(work.StoppedAt <= turn.Now)) continue;
            if (work.Proposed != SlotProposal.None || WhyStays(job, slot, work) is not null) continue;

            var lost = work.Stopped ?? new JobCommand.SlotLost(slot.KeyIn(job.Id), Last(job, slot, turn.Now));
            if (!works.Propose(SlotProposal.Lose, job, slot, lost, turn))
                _lookAt.Set(key, turn.Now + config.ResendInterval);
        }
    }

    public void ConcludeLoss(SlotKey key, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        if (works.EndProposal(key) is null || verdict != JobVerdict.Applied) return;

        var datacenter = before!.Slots[key.Slot].Datacenter;
        turn.Tell(new TelemetryEvent.SlotRefused(key, datacenter, LastNumbers.Reason));
        routing.OnReleased(key.Job, key.Slot, datacenter, Departure.Lost, turn.Now);
    }

    private static string StopReasonOf(string datacenter) =>
        $"{datacenter} could not run its part of the load";

    private static string? WhyStays(LedgerJob job, LedgerSlot slot, SlotWork work) =>
        LostSlots.WhyStays(job, work.Stopped?.Outcome ?? LastNumbers.Newest(job, slot, work));

    private bool AllKnowLastingFaults(JobId job, bool ifUnheard) =>
        releases.KnowLastingFaults(topology.ReplicasOfGroup(job.Group), ifUnheard);

    private (LedgerJob Job, LedgerSlot Slot, SlotWork Work)? Watched(SlotKey key) =>
        works.Find(key.Job) is { } work && jobs.TryGet(key.Job, out var job)
            && IsWatched(job, job.Slots[key.Slot])
            ? (job, job.Slots[key.Slot], work.Slots[key.Slot])
            : null;

    private bool TrySave(LedgerJob job, LedgerSlot slot, JobCommand.SlotSaved command, Turn turn) =>
        works.Of(job, slot).Proposed == SlotProposal.None
            && works.Propose(SlotProposal.Save, job, slot, command, turn);

    private SlotOutcome Last(LedgerJob job, LedgerSlot slot, Instant now) => LastNumbers.IfLost(
        job, slot, works.Of(job, slot), now,
        slot.Saved is { } saved ? replicas.Clock.Since(saved.At, now) : default);
}
