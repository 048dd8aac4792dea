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
/// <remarks>Such a slot runs only for a time after a question that a leader answered. A new leader cannot
/// know the last answer, so it waits the whole time again.</remarks>
[Fingerprinted]
internal sealed partial class SlotLosses(
    GateConfig config, JobLedger jobs, NodeReplicas replicas, JobWorks works, DatacenterBoard board,
    DatacenterRouting routing)
{
    private const string Reason = "the datacenter was lost, so its part moves";

    private readonly DeadlineQueue<SlotKey> _lookAt = new();

    public Instant NextDeadline => _lookAt.NextDeadline;

    /// <summary>Whether the slot runs, and its part would move.</summary>
    public static bool IsWatched(LedgerJob job, LedgerSlot slot) => slot.Stage == SlotStage.Starting
        && job is { IsEnded: false, IsCancelling: false, Terms.StopWithoutGate: not null }
        && job.Spec.Datacenters.MovesOnLoss;

    /// <summary>What happens to the part of a silent slot; null if the job only waits.</summary>
    public static string? Outlook(LedgerJob job, LedgerSlot slot, SlotWork work) =>
        !IsWatched(job, slot) ? null
        : WhyStays(job, slot, work) is { } why ? $"its part cannot move, because {why}"
        : "its part moves when its load has surely stopped";

    public void Watch(LedgerJob job, LedgerSlot slot, Instant now)
    {
        if (!IsWatched(job, slot)) return;
        var after = SlotContact.StoppedAfter(job.Terms.StopWithoutGate!.Value);
        _lookAt.Set(slot.KeyIn(job.Id), works.Of(job, slot).StoppedAt ??= now + after);
    }

    /// <summary>Whether the question may be answered now. The ledger must have its bounds first.</summary>
    public bool TryConfirm(NodeId manager, Message.SlotHeld held, LedgerJob job, LedgerSlot slot, Turn turn)
    {
        if (!IsWatched(job, slot)) return true;
        var (work, known) = (works.Of(job, slot), slot.Saved?.Bounds ?? []);
        if (work.Proposed == SlotProposal.Lose || work.Stopped is not null) return false;
        // Without workers it is as good as lost.
        if (board.View(slot.Datacenter, turn.Now) is { IsFresh: true, IsGathering: false, Workers: 0 }
            && WhyStays(job, slot, work) is null)
            return false;
        if (!IterationBound.Highest(known.Concat(held.Bounds)).SequenceEqual(known))
        {
            work.Unanswered = new SlotQuestion(manager, held);
            Save(job, slot, new JobCommand.SlotSaved(held.Slot, held.Bounds, Numbers: null), turn);
            return false;
        }

        work.StoppedAt = null;
        Watch(job, slot, turn.Now);
        return true;
    }

    /// <summary>Saves the numbers from time to time, because this gate may be lost with the datacenter.
    /// </summary>
    public void OnProgress(LedgerJob job, LedgerSlot slot, Turn turn)
    {
        if (!IsWatched(job, slot)) return;
        var work = works.Of(job, slot);
        work.ReportedAt = turn.Now;
        var interval = ProgressPace.SavingIntervalOf(job.Spec.Workflows.Count * job.Spec.Datacenters.Count);
        if (slot.Saved is not { } saved || replicas.Clock.Since(saved.At, turn.Now) < interval) return;
        Save(job, slot, new JobCommand.SlotSaved(slot.KeyIn(job.Id), [], NumbersOf(job, slot, work)), turn);
    }

    /// <summary>Whether the datacenter has only stopped for lack of a gate. Its part then moves too, and its
    /// outcome is taken when it comes again.</summary>
    public bool TryTakeStop(LedgerJob job, LedgerSlot slot, SlotOutcome outcome, Instant now)
    {
        if (!IsWatched(job, slot) || outcome.Reason != SlotTerm.ReasonOf(slot.Datacenter)) return false;
        if (LostSlots.WhyStays(job, outcome) is not null) return false;
        var work = works.Of(job, slot);
        work.Stopped = outcome with { Reason = Reason };
        // Each worker has told its end, and a slot that has ended never starts again.
        if (outcome.Workflows.All(one => one.Outcome.State != AttemptState.Lost || one.Unknown == default))
            work.StoppedAt = now;
        Watch(job, slot, now);
        return true;
    }

    public void FireDue(Turn turn)
    {
        while (_lookAt.TryPop(turn.Now, out var key))
        {
            if (works.Find(key.Job) is null || !jobs.TryGet(key.Job, out var job)) continue;
            var slot = job.Slots[key.Slot];
            var work = works.Of(job, slot);
            if (!IsWatched(job, slot) || !(work.StoppedAt <= turn.Now)) continue;
            if (work.Proposed != SlotProposal.None || WhyStays(job, slot, work) is not null) continue;
            var lost = new JobCommand.SlotLost(slot.KeyIn(job.Id), work.Stopped ?? Last(job, slot, turn.Now));
            if (!works.Propose(SlotProposal.Lose, job, slot, lost, turn))
                _lookAt.Set(key, turn.Now + config.ResendInterval);
        }
    }

    public void ConcludeLoss(SlotKey key, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        if (works.EndProposal(key) is null || verdict != JobVerdict.Applied) return;
        var datacenter = before!.Slots[key.Slot].Datacenter;
        turn.Tell(new TelemetryEvent.SlotRefused(key, datacenter, Reason));
        routing.OnReleased(key.Job, key.Slot, datacenter, Departure.Lost, turn.Now);
    }

    private void Save(LedgerJob job, LedgerSlot slot, JobCommand.SlotSaved command, Turn turn)
    {
        if (works.Of(job, slot).Proposed == SlotProposal.None)
            works.Propose(SlotProposal.Save, job, slot, command, turn);
    }

    private static string? WhyStays(LedgerJob job, LedgerSlot slot, SlotWork work) =>
        LostSlots.WhyStays(job, work.Stopped ?? NumbersOf(job, slot, work));

    /// <summary>The newest numbers. All time since then is unknown load, for each workflow that may have
    /// run.</summary>
    private SlotOutcome Last(LedgerJob job, LedgerSlot slot, Instant now)
    {
        var work = works.Of(job, slot);
        var numbers = NumbersOf(job, slot, work);
        if (slot.Saved is not { } saved) return numbers;
        var silence = work.Workflows.Count > 0 ? now - work.ReportedAt : replicas.Clock.Since(saved.At, now);
        var results = new List<WorkflowResult>();
        foreach (var (index, order) in job.WorkflowsOf(slot).Index())
        {
            if (order.IsDone || saved.Bounds.All(bound => bound.Workflow != index)) continue;
            var result = numbers.Workflows.FirstOrDefault(one => one.Workflow == index)
                ?? ResultOf(new WorkflowProgress(index, WorkflowPhase.Running, "", AttemptStats.None));
            var left = order.Duration - (order.Resumes ? ResumePoint.Reached(order, result.Stats) : default);
            var more = result.Outcome.State == AttemptState.Lost && order.MakesLoad
                ? Duration.Longer(Duration.Shorter(silence, left), Duration.Zero)
                : Duration.Zero;
            var outcome = result.Outcome with { Unknown = result.Outcome.Unknown + more };
            results.Add(result with { Outcome = outcome });
        }

        return numbers with { Workflows = results };
    }

    private static SlotOutcome NumbersOf(LedgerJob job, LedgerSlot slot, SlotWork work)
    {
        if (work.Workflows.Count == 0 && slot.Saved?.Numbers is { } saved) return saved;
        var tried = work.Workflows.Where(one => one.Attempt > 0).DistinctBy(one => one.Workflow);
        return new(SlotState.Cancelled, Reason, [.. tried.OrderBy(one => one.Workflow).Select(ResultOf)])
        {
            RetriesGranted =
                Math.Min(job.Retries.ShareOf(slot.Slot), work.Workflows.Sum(one => one.RetriesGranted)),
        };
    }

    // A report has the sum of all attempts.
    private static WorkflowResult ResultOf(WorkflowProgress told)
    {
        var (state, reason) = told.Phase != WorkflowPhase.Ended ? (AttemptState.Lost, Reason)
            : (told.Reason == "" ? AttemptState.Completed : AttemptState.Failed, told.Reason);
        var stats = told.Stats with { IsLast = false, Users = null };
        var outcome = new AttemptOutcome(state, reason, null, stats, default) { Unknown = told.Unknown };
        return new WorkflowResult(told.Workflow, Attempts: 1, told.Worker, outcome);
    }
}
