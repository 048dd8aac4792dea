using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Statuses;

/// <summary>Builds the status of jobs from the ledger and the managers' reports. Changes nothing.</summary>
internal sealed class JobStatuses(
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobDeadlines deadlines,
    LoadEnds loadEnds,
    DatacenterBoard board,
    DatacenterRouting routing,
    SharedTargets targets)
{
    private static readonly Duration AfterStartsWithin = Duration.FromSeconds(2);

    public JobStatus GetStatus(LedgerJob job, Instant now)
    {
        var work = FindWork(job);
        var after = GetStatus(job, job.Once?.After, now);
        var waits = after?.State == BeforeAfterState.Waiting
            && job.Once?.After?.State == BeforeAfterState.Running;
        var reason = waits ? "waiting to run its after steps" : job.Reason;
        return new JobStatus(
            job.Id, job.Spec, job.ShownState, reason, GetRevision(job, now), job.Submitted, job.Ended,
            [.. job.Slots.Select(slot => GetStatus(job, slot, work?.Slots[slot.Slot], now))])
        {
            Since = job.Since,
            Owner = job.Owner,
            IsRestored = job.IsRestored,
            IsHeld = job.IsHeld,
            MaxMissingLoad = job.Terms.MaxMissingLoad,
            NeedsProof = job.Terms.NeedsProof,
            JudgesByCounts = job.Terms.JudgesByCounts,
            IsAborted = job.Crossed is not null,
            CancelledBy = job.CancelledBy,
            SharedWith = targets.ListMet(job, now),
            Before = GetStatus(job, job.Once?.Before, now),
            After = after,
            Decisions = ListDecisions(job, work),
            Slo = job.IsEnded ? [] : routing.SloLines(job.Spec, ListDatacenters(job), now),
        };
    }

    /// <summary>The retries that a slot has used, as far as they are known.</summary>
    public static int RetriesOf(LedgerJob job, LedgerSlot slot, SlotLife? life)
    {
        var share = job.Retries.ShareOf(slot.Slot);
        var told = slot.Outcome?.RetriesGranted ?? life?.Workflows.Sum(one => one.RetriesGranted) ?? 0;
        var granted = slot.Stage switch
        {
            SlotStage.Reported => told,
            // A slot that was closed after its job's end keeps only the part of its share that it used.
            SlotStage.Closed => share,
            _ => Math.Max(told, job.Retries.CountedIn(slot.Slot)),
        };
        // The move of its part took one.
        if (job.Parts.All(one => one.Slot != slot.Slot)) granted++;
        return Math.Min(granted, share);
    }

    /// <summary>Changes whenever something visible changes. It has 52 bits, so that every JSON reader keeps
    /// it exactly.</summary>
    public long GetRevision(LedgerJob job, Instant now)
    {
        var hash = default(Fingerprint);
        job.Id.AddTo(ref hash);
        hash.Add(job.ChangedOp);
        if (jobs.ChildOf(job) is { } child) hash.Add(GetRevision(child, now));
        if (FindWork(job) is { } work)
        {
            // Changes outside the ledger are counted anew after each restart.
            hash.Add(replicas.Boot.Value);
            hash.Add(work.Changes);
            // A silent datacenter sends nothing that would change it.
            foreach (var slot in job.Slots)
                if (loadEnds.GetSilence(job, slot, work.Slots[slot.Slot], now) is { } silence)
                    hash.Add(silence.Milliseconds / SlotContact.AskInterval.Milliseconds);
        }

        return (long)(hash.Value >> 12);
    }

    /// <summary>Notes for the client of an accepted job; empty if this gate does not have the job.</summary>
    public IReadOnlyList<JobNote> NotesOn(JobId id, Instant now)
    {
        if (!jobs.TryGet(id, out var job)) return [];
        var notes = job.Terms.NotesOn(job.Spec);
        if (!job.IsEnded && targets.ListRunning(job, now) is [_, ..] others)
        {
            var text = $"its target is under load from {OtherJob.Describe(others)}; jobs that run together "
                + "change each other's numbers";
            notes = [.. notes, new JobNote(JobHosts.NotePath, text)];
        }

        return DescribeWait(job, now) is { } wait ? [.. notes, new JobNote("$.datacenters", wait)] : notes;
    }

    /// <summary>The child that has the job's <c>after</c> steps, if these find no worker. A cancel ends only
    /// those, so that a repeated one does not end steps that would run.</summary>
    public LedgerJob? AfterWithoutWorker(LedgerJob job, Instant now)
    {
        if (!job.AwaitsAfter || job.AwaitsBefore || jobs.ChildOf(job) is not { IsCancelling: false } child)
            return null;
        var (slot, work) = (child.Slots[0], works.Find(child.Id)?.Slots[0]);
        // A datacenter that expects a core has workers.
        var waits = IsOutOfContact(work, now)
            || (GetPhase(child, slot, work) != SlotPhase.Running && ExpectedAt(work) is null);
        return waits && replicas.Clock.Since(child.Submitted, now) >= AfterStartsWithin ? child : null;
    }

    /// <summary>Only the leader has the work, and an ended job must have the same report at every
    /// gate.</summary>
    private JobWork? FindWork(LedgerJob job) => job.IsEnded ? null : works.Find(job.Id);

    /// <summary>Steps that run are as far as the job's child is.</summary>
    private BeforeAfterStatus? GetStatus(LedgerJob job, BeforeAfterStatus? steps, Instant now)
    {
        if (steps?.State != BeforeAfterState.Running || jobs.ChildOf(job) is not { } child) return steps;
        var slot = child.Slots[0];
        var life = works.Find(child.Id)?.Slots[0];
        var isRunning = GetPhase(child, slot, life) == SlotPhase.Running;
        var state = isRunning ? BeforeAfterState.Running : BeforeAfterState.Waiting;
        return new BeforeAfterStatus(state, JobLimits.Clip(Explain(child, slot, life, now) ?? ""))
        {
            Datacenter = slot.Datacenter.Length > 0 ? slot.Datacenter : null,
        };
    }

    /// <summary>Why the job does not start at once; null if it does, or nothing is known.</summary>
    private string? DescribeWait(LedgerJob job, Instant now)
    {
        var work = works.Find(job.Id);
        string? reasons = null;
        for (var slot = 0; slot < job.Slots.Count; slot++)
        {
            if (GetPhase(job, job.Slots[slot], work?.Slots[slot]) != SlotPhase.Queued) continue;
            var reason = Explain(job, job.Slots[slot], work?.Slots[slot], now);
            if (work?.Slots[slot].Phase is LifePhase.Holding)
                reason = $"{job.Slots[slot].Datacenter} {reason}";
            reasons = reasons is null ? reason : $"{reasons}; {reason}";
        }

        return reasons is null ? null : JobLimits.Clip(reasons);
    }

    private static IReadOnlyList<DecisionNote> ListDecisions(LedgerJob job, JobWork? work)
    {
        var used = job.Slots.Sum(slot => RetriesOf(job, slot, work?.Slots[slot.Slot]));
        var (all, each) = (job.Terms.RetryBudget, job.Terms.RetryBudgetPerWorkflow);
        var text = $"retries: {used} of {all} used, {all - used} left; a workflow may use {each}";
        var refused = job.Slots.FirstOrDefault(slot =>
            slot is { Datacenter.Length: > 0, Refusals: [var first, ..] }
            && first.Datacenter != slot.Datacenter);
        var notes = refused is null
            ? job.Notes
            : [.. job.Notes, RoutingNotes.DescribeFallback(refused.Refusals[0].Datacenter, refused.Datacenter)];
        return used == 0 ? notes : [.. notes, new(DecisionNote.Retries, text)];
    }

    private static IEnumerable<string> ListDatacenters(LedgerJob job) => job.Slots
        .Select(slot => slot.Datacenter).Where(name => name.Length > 0).Distinct(StringComparer.Ordinal);

    private SlotStatus GetStatus(LedgerJob job, LedgerSlot slot, SlotLife? life, Instant now)
    {
        var phase = GetPhase(job, slot, life);
        var reason = Explain(job, slot, life, now) ?? "running";
        var workflows = slot.Outcome is { } outcome
            ? [.. outcome.Workflows.Select(result => result.ToProgress())]
            : job.IsEnded ? job.GetKeptNumbers(slot) : life?.Workflows ?? [];
        var silence = loadEnds.GetSilence(job, slot, life, now);
        return new SlotStatus(slot.Slot, slot.Datacenter, phase, reason, slot.Outcome, workflows)
        {
            Wait = GetWait(job, slot, phase, life, now),
            Moved = slot.Moved,
            SilentFor = silence,
            LoadUntil = loadEnds.GetWallEnd(job, slot, life, now),
            IsUnheard = workflows.Count == 0 && (job.LacksNumbersOf(slot)
                ? job.IsEnded || job.IsCancelling || silence is not null || IsInherited(slot.KeyIn(job.Id))
                : job.IsRestored && slot.Stage == SlotStage.Unassigned),
            IsLate = slot.Outcome is not null
                && (slot.Since > job.Ended || job.Once?.Verdict?.Unreported.Contains(slot.Slot) == true),
        };
    }

    private Wait? GetWait(LedgerJob job, LedgerSlot slot, SlotPhase phase, SlotLife? life, Instant now)
    {
        if (job.IsEnded || slot.Outcome is not null) return null;
        if (job.AwaitsBefore) return new Wait(WaitReason.Dependencies, slot.Since);
        if (job.IsCancelling && slot.IsOpen)
            return new Wait(WaitReason.Stop, job.Since, deadlines.GetWallEnd(job, now));
        if (IsOutOfContact(life, now))
        {
            var moves = new LedSlot(job, slot, life).FindObstacle() == MoveObstacle.None;
            var movesAt = moves ? life.StoppedAt : null;
            var until = Instant.Sooner(movesAt ?? Instant.Never, deadlines.GetEnd(job, now));
            var wall = replicas.Clock.At(now);
            return new Wait(WaitReason.Contact, wall + (life.HeardAt - now), wall + (until - now));
        }

        return phase switch
        {
            SlotPhase.Unassigned => new Wait(WaitReason.Datacenter, slot.Since),
            SlotPhase.Reserving => new Wait(WaitReason.Reservation, slot.Since),
            SlotPhase.Starting => new Wait(WaitReason.Start, slot.Since),
            SlotPhase.Queued when life is { Workflows.Count: 0 } =>
                new Wait(WaitReason.Cores, slot.Since, CoresAt(life, now)),
            SlotPhase.Queued or SlotPhase.Running or SlotPhase.Reported => null,
            _ => throw new UnreachableException($"unhandled {phase}"),
        };
    }

    private WallTime? CoresAt(SlotLife life, Instant now) =>
        ExpectedAt(life) is { } at ? replicas.Clock.At(now) + (at - now) : null;

    private static Instant? ExpectedAt(SlotLife? life) =>
        life?.Phase is LifePhase.Queued queued && queued.CoresAt != Instant.Never ? queued.CoresAt : null;

    private SlotPhase GetPhase(LedgerJob job, LedgerSlot slot, SlotLife? life) =>
        slot.Stage switch
        {
            SlotStage.Unassigned => SlotPhase.Unassigned,
            SlotStage.Assigned => life?.Phase switch
            {
                LifePhase.Holding when !ListUnready(job, slot).Any() => SlotPhase.Starting,
                LifePhase.Holding or LifePhase.Queued => SlotPhase.Queued,
                _ => SlotPhase.Reserving,
            },
            SlotStage.Starting when life?.Phase is not LifePhase.Running => SlotPhase.Starting,
            SlotStage.Starting => IsQueued(life) ? SlotPhase.Queued : SlotPhase.Running,
            SlotStage.Reported or SlotStage.Closed or SlotStage.Lost => SlotPhase.Reported,
            _ => throw new UnreachableException($"unhandled {slot.Stage}"),
        };

    /// <summary>Why the slot waits or has ended; null if it simply runs.</summary>
    private string? Explain(LedgerJob job, LedgerSlot slot, SlotLife? life, Instant now)
    {
        if (slot.Outcome is { } outcome) return outcome.Reason;
        if (job.IsEnded) return "the job ended before a result came";
        if (job.IsHeld) return "held after a restore";
        if (job.AwaitsBefore) return "waiting for the job's before steps";
        if (job.AwaitsAfter && !slot.IsOpen) return "its load will not start";
        if (job.IsCancelling && slot.IsOpen) return $"waiting for {slot.Datacenter} to stop";
        if (slot.IsOpen && routing.FindBlocker(slot.Datacenter, now) is { } blocker) return blocker;
        if (IsOutOfContact(life, now))
            return $"{slot.Datacenter} does not answer; {DescribeOutlook(new LedSlot(job, slot, life))}";

        var workflows = life?.Workflows ?? [];
        return GetPhase(job, slot, life) switch
        {
            SlotPhase.Unassigned =>
                $"waiting for a datacenter{Detail((life?.Phase as LifePhase.Unplaced)?.Reason)}",
            SlotPhase.Reserving => $"waiting for {slot.Datacenter} to reserve cores{Silence(slot, now)}",
            SlotPhase.Starting => $"waiting for {slot.Datacenter} to start{Silence(slot, now)}",
            SlotPhase.Queued when workflows.Any(workflow => workflow.Wait?.For == WaitReason.Contact) =>
                $"{slot.Datacenter} waits for a gate to confirm that the job continues",
            SlotPhase.Queued when board.View(slot.Datacenter, now).HasNoWorkers =>
                $"{slot.Datacenter} has no workers",
            SlotPhase.Queued when life?.Phase is LifePhase.Holding =>
                $"has its cores; waits to start together with {string.Join(" and ", ListUnready(job, slot))}",
            SlotPhase.Queued => DescribeQueue(job, slot, life, now),
            SlotPhase.Running when workflows.Any(workflow => workflow.Phase == WorkflowPhase.Running) => null,
            SlotPhase.Running => workflows.FirstOrDefault(one => one.Phase == WorkflowPhase.Retrying)?.Reason,
            SlotPhase.Reported => "",
        };
    }

    /// <summary>What happens to the part of a silent slot.</summary>
    private static string DescribeOutlook(LedSlot slot) => slot.FindObstacle() switch
    {
        MoveObstacle.None => "its part moves when its load has surely stopped",
        MoveObstacle.NotWanted => "it starts no new work until a gate reaches it",
        MoveObstacle.NoRetries => "its part cannot move, because no retries are left",
        MoveObstacle.NoSlots => $"its part cannot move, because the job has had {slot.Job.Slots.Count} slots",
        MoveObstacle.WorkflowFailed => "its part cannot move, because a workflow has failed there",
    };

    /// <summary>The slots that have no cores yet.</summary>
    private IEnumerable<string> ListUnready(LedgerJob job, LedgerSlot slot) => job.RivalsOf(slot)
        .Where(other => other != slot && other.Stage <= SlotStage.Assigned)
        .Where(other => works.GetSlot(job, other.Slot).Life.Phase is not LifePhase.Holding)
        .Select(other => other.Datacenter.Length > 0 ? other.Datacenter : "a datacenter not yet chosen");

    /// <summary>Whether the slot runs in a datacenter that has fallen silent.</summary>
    private static bool IsOutOfContact([NotNullWhen(true)] SlotLife? life, Instant now) =>
        life is { Phase: LifePhase.Running } && life.IsSilent(now);

    /// <summary>Whether an earlier leader started the slot, and so got its reports.</summary>
    private bool IsInherited(SlotKey slot) => deadlines.FindClock(slot) is not { IsOwn: true };

    private static bool IsQueued(SlotLife life) => life.Workflows.Count > 0
        && life.Workflows.All(workflow => workflow.Phase is WorkflowPhase.Waiting or WorkflowPhase.Queued);

    private static string Detail(string? waiting) => string.IsNullOrEmpty(waiting) ? "" : $": {waiting}";

    /// <summary>What a reserved slot waits for: cores, workflows ahead, expected time.</summary>
    private string DescribeQueue(LedgerJob job, LedgerSlot slot, SlotLife? life, Instant now)
    {
        if (life?.Phase is not LifePhase.Queued queued) return $"waiting for free cores in {slot.Datacenter}";
        var cores = CoreAsk.CoresOf(works.GetOrAdd(job).GetDemand(job).Needs.First);
        var ahead = queued.Ahead switch
        {
            0 => "",
            1 => ", 1 workflow is ahead",
            _ => $", {queued.Ahead} workflows are ahead",
        };
        var wait = ExpectedAt(life) is not { } at ? "; no worker can take it"
            : at <= now ? ", expected soon"
            : $", expected in {Duration.FromSeconds(((at - now).Milliseconds + 999) / 1000)}";
        var needed = cores == 1 ? "1 free core" : $"{cores} free cores";
        return $"waiting for {needed} in {slot.Datacenter}{ahead}{wait}";
    }

    private string Silence(LedgerSlot slot, Instant now) =>
        board.View(slot.Datacenter, now).IsFresh && !routing.IsSilent(slot.Datacenter, now)
            ? ""
            : "; it does not answer";
}
