using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Until when load may run in a datacenter that no gate reaches.</summary>
/// <remarks>Attempts start only within <see cref="SlotContact.Term"/> after the last contact, and a worker
/// ends each one after its duration and timeout. The last report can prove an earlier end. A gate without it
/// names a later time, never an earlier one.</remarks>
[Fingerprinted]
internal sealed partial class LoadEnds(NodeReplicas replicas, BestEffortManager deadlines)
{
    private const int KeptMax = 4096;

    /// <summary>For the way to the worker, and for a workload that must be killed.</summary>
    private static readonly Duration Margin = Duration.FromSeconds(3);

    // The work on a job is dropped soon after its end, and its last reports with it.
    private readonly SortedMap<SlotKey, (Instant? HeardAt, Instant Until)> _ofEndedJobs = [];

    /// <summary>The ledger's state of an ended job changed.</summary>
    public void Update(LedgerJob job, JobWork? work, Instant now)
    {
        foreach (var slot in job.Slots)
        {
            var key = slot.KeyIn(job.Id);
            var life = work?.Slots[slot.Slot];
            if (slot.Stage != SlotStage.Starting) _ofEndedJobs.Remove(key);
            else _ofEndedJobs.TryAdd(key, (SilentSince(key, life), EstimateEnd(job, slot, life, now)));
        }

        // The one that ends first is the least missed.
        while (_ofEndedJobs.Count > KeptMax)
            _ofEndedJobs.Remove(_ofEndedJobs.MinBy(kept => kept.Value.Until).Key);
    }

    /// <summary>How long the datacenter of a started slot has been silent; null if it is not.</summary>
    public Duration? GetSilence(LedgerJob job, LedgerSlot slot, SlotLife? life, Instant now)
    {
        if (slot.Stage != SlotStage.Starting) return null;
        var since = _ofEndedJobs.TryGetValue(slot.KeyIn(job.Id), out var kept)
            ? kept.HeardAt
            : SilentSince(slot.KeyIn(job.Id), life);
        return since is { } at && now - at >= SlotContact.SilentAfter ? now - at : null;
    }

    /// <inheritdoc cref="SlotStatus.LoadUntil"/>
    public WallTime? GetWallEnd(LedgerJob job, LedgerSlot slot, SlotLife? life, Instant now) =>
        GetTimeLeft(job, slot, life, now) is { } left ? replicas.Clock.At(now) + left : null;

    /// <summary>The same as a time from now.</summary>
    public Duration? GetTimeLeft(LedgerJob job, LedgerSlot slot, SlotLife? life, Instant now)
    {
        if (slot.Stage != SlotStage.Starting) return null;
        if (!job.IsEnded && !job.IsCancelling && GetSilence(job, slot, life, now) is null) return null;

        var until = _ofEndedJobs.TryGetValue(slot.KeyIn(job.Id), out var kept)
            ? kept.Until
            : EstimateEnd(job, slot, life, now);
        return until > now ? until - now : null;
    }

    /// <summary>Whether an ended job may still have load in a datacenter.</summary>
    public bool MayStillRun(LedgerJob ended, Instant now) =>
        ended.Slots.Any(slot => GetTimeLeft(ended, slot, life: null, now) is not null);

    /// <summary>When the load of a started slot has ended, unless a gate confirms it again.</summary>
    public Instant EstimateEnd(LedgerJob job, LedgerSlot slot, SlotLife? life, Instant now)
    {
        // Until a start is confirmed, the gate keeps sending it, and any copy may arrive.
        var contact = life is { Phase: LifePhase.Running } ? life.HeardAt
            : (job.CancelledAt ?? job.Ended) is { } over ? ToInstant(over, now)
            : job.IsCancelling ? ToInstant(job.Since, now)
            : now;
        var end = contact;
        foreach (var (index, workflow) in job.Spec.Workflows.Index())
        {
            var told = life?.Workflows.FirstOrDefault(progress => progress.Workflow == index);
            if (told?.Phase == WorkflowPhase.Ended) continue;
            var begin = told is not null
                && !job.Retries.MayHoldMore(slot.KeyIn(job.Id), index, told.RetriesGranted)
                ? EstimateBegin(told, workflow, contact, now)
                : null;
            var latest = begin ?? (contact + SlotContact.Term);
            end = Instant.Later(end, latest + workflow.Duration + workflow.Overtime);
        }

        return (job.Terms.StopWithoutGate is { } limit ? Instant.Sooner(end, contact + limit) : end) + Margin;
    }

    /// <summary>The latest moment from which the duration of a running attempt counts; null if the report
    /// does not tell.</summary>
    private Instant? EstimateBegin(WorkflowProgress told, WorkflowSpec workflow, Instant contact, Instant now)
    {
        if (told is not { Phase: WorkflowPhase.Running, Started: { } started }) return null;
        if (workflow.RestartsOnRetry) return null;
        // An attempt begins when its files have arrived.
        var begin = workflow.Files.Count == 0 ? ToInstant(started, now) - (told.RetriedFrom ?? default)
            : told.Attempt == 1 && told.Stats.Ran > Duration.Zero ? contact - told.Stats.Ran
            : (Instant?)null;
        // A worker that stops hands the rest of its load over, which delays the end.
        return workflow.Kind == WorkflowKind.Http ? begin + SlotContact.Term : begin;
    }

    /// <summary>Since when this gate has heard nothing of a started slot; null before its start.</summary>
    private Instant? SilentSince(SlotKey slot, SlotLife? life) =>
        life is not null && deadlines.ClockOf(slot) is { } clock
            ? Instant.Later(life.HeardAt, clock.HeardAt)
            : null;

    private Instant ToInstant(WallTime stamp, Instant now) => now - replicas.Clock.Since(stamp, now);
}
