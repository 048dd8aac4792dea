using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>A slot's part of <see cref="JobStatuses"/>: its phase, what it waits for, and why.</summary>
internal static class SlotStatuses
{
    public static SlotStatus Create(LedgerJob job, LedgerSlot slot, LiveFacts? live)
    {
        var known = GetFacts(slot, live);
        var phase = GetPhase(job, slot, live);
        var workflows = slot.Outcome is { } outcome
            ? [.. outcome.Workflows.Select(result => result.ToProgress())]
            : job.IsEnded ? job.GetKeptNumbers(slot) : known.Workflows;
        var mayNeverReport =
            job.IsEnded || job.IsCancelling || known.SilentFor is not null || known.IsInherited;
        var mayHaveSent = job.LacksNumbersOf(slot)
            ? mayNeverReport
            : job.IsRestored && slot.Stage == SlotStage.Unassigned;
        return new SlotStatus(
            slot.Slot, slot.Datacenter, phase, Explain(job, slot, live) ?? "running", slot.Outcome, workflows)
        {
            Wait = live is null ? null : FindWait(job, slot, phase, live),
            Moved = slot.Moved,
            SilentFor = known.SilentFor,
            LoadUntil = known.LoadUntil,
            IsUnheard = workflows.Count == 0 && mayHaveSent,
            IsLate = slot.Outcome is not null
                && (slot.Since > job.Ended || job.Once?.Verdict?.Unreported.Contains(slot.Slot) == true),
        };
    }

    public static SlotPhase GetPhase(LedgerJob job, LedgerSlot slot, LiveFacts? live)
    {
        var known = GetFacts(slot, live);
        return slot.Stage switch
        {
            SlotStage.Unassigned => SlotPhase.Unassigned,
            SlotStage.Assigned => known.Confirmed switch
            {
                Confirmation.Holding when !ListUnready(job, slot, live).Any() => SlotPhase.Starting,
                Confirmation.Holding or Confirmation.Queued => SlotPhase.Queued,
                Confirmation.None or Confirmation.Running => SlotPhase.Reserving,
            },
            SlotStage.Starting when known.Confirmed != Confirmation.Running => SlotPhase.Starting,
            SlotStage.Starting => AreAllWaiting(known.Workflows) ? SlotPhase.Queued : SlotPhase.Running,
            SlotStage.Reported or SlotStage.Closed or SlotStage.Lost => SlotPhase.Reported,
            _ => throw new UnreachableException($"unhandled {slot.Stage}"),
        };
    }

    /// <summary>Why the slot waits or has ended; null if it simply runs.</summary>
    public static string? Explain(LedgerJob job, LedgerSlot slot, LiveFacts? live)
    {
        if (slot.Outcome is { } outcome) return outcome.Reason;
        if (live is null) return "the job ended before a result came";
        if (job.IsHeld) return "held after a restore";
        if (job.AwaitsBefore) return "waiting for the job's before steps";
        if (job.AwaitsAfter && !slot.IsOpen) return "its load will not start";
        var known = live.Slots[slot.Slot];
        if (slot.IsOpen && known.Blocker is not null) return known.Blocker;
        if (job.IsCancelling && slot.IsOpen) return $"waiting for {slot.Datacenter} to stop";
        if (known.LostContact is var (_, obstacle))
            return $"{slot.Datacenter} does not answer; {DescribeOutlook(job, obstacle)}";

        var workflows = known.Workflows;
        var silence = known.IsDatacenterSilent ? "; it does not answer" : "";
        return GetPhase(job, slot, live) switch
        {
            SlotPhase.Unassigned when known.WhyUnplaced == "" => "waiting for a datacenter",
            SlotPhase.Unassigned => $"waiting for a datacenter: {known.WhyUnplaced}",
            SlotPhase.Reserving => $"waiting for {slot.Datacenter} to reserve cores{silence}",
            SlotPhase.Starting => $"waiting for {slot.Datacenter} to start{silence}",
            SlotPhase.Queued when workflows.Any(workflow => workflow.Wait?.For == WaitReason.Contact) =>
                $"{slot.Datacenter} waits for a gate to confirm that the job continues",
            SlotPhase.Queued when known.HasNoWorkers => $"{slot.Datacenter} has no workers",
            SlotPhase.Queued when known.Confirmed == Confirmation.Holding =>
                "has its cores; waits to start together with "
                + string.Join(" and ", ListUnready(job, slot, live)),
            SlotPhase.Queued => DescribeQueue(slot.Datacenter, known.Queue),
            SlotPhase.Running when workflows.Any(workflow => workflow.Phase == WorkflowPhase.Running) => null,
            SlotPhase.Running => workflows.FirstOrDefault(one => one.Phase == WorkflowPhase.Retrying)?.Reason,
            SlotPhase.Reported => "",
        };
    }

    private static LiveSlot GetFacts(LedgerSlot slot, LiveFacts? live) =>
        live?.Slots[slot.Slot] ?? LiveSlot.Unknown;

    private static Wait? FindWait(LedgerJob job, LedgerSlot slot, SlotPhase phase, LiveFacts live)
    {
        if (slot.Outcome is not null) return null;
        if (job.AwaitsBefore) return new Wait(WaitReason.Dependencies, slot.Since);
        if (job.IsCancelling && slot.IsOpen) return new Wait(WaitReason.Stop, job.Since, live.StopsBy);
        var known = live.Slots[slot.Slot];
        return known.LostContact?.Wait ?? phase switch
        {
            SlotPhase.Unassigned => new Wait(WaitReason.Datacenter, slot.Since),
            SlotPhase.Reserving => new Wait(WaitReason.Reservation, slot.Since),
            SlotPhase.Starting => new Wait(WaitReason.Start, slot.Since),
            SlotPhase.Queued when known.Workflows.Count == 0 =>
                new Wait(WaitReason.Cores, slot.Since, known.Queue?.Until),
            SlotPhase.Queued or SlotPhase.Running or SlotPhase.Reported => null,
            _ => throw new UnreachableException($"unhandled {phase}"),
        };
    }

    /// <summary>What happens to the part of a silent slot.</summary>
    private static string DescribeOutlook(LedgerJob job, MoveObstacle obstacle) => obstacle switch
    {
        MoveObstacle.None => "its part moves when its load has surely stopped",
        MoveObstacle.NotWanted => "it starts no new work until a gate reaches it",
        MoveObstacle.NoRetries => "its part cannot move, because no retries are left",
        MoveObstacle.NoSlots => $"its part cannot move, because the job has had {job.Slots.Count} slots",
        MoveObstacle.WorkflowFailed => "its part cannot move, because a workflow has failed there",
    };

    /// <summary>The other slots that have no cores yet.</summary>
    private static IEnumerable<string> ListUnready(LedgerJob job, LedgerSlot slot, LiveFacts? live) =>
        from other in job.RivalsOf(slot)
        where other != slot && other.Stage <= SlotStage.Assigned
        where GetFacts(other, live).Confirmed != Confirmation.Holding
        select other.Datacenter.Length > 0 ? other.Datacenter : "a datacenter not yet chosen";

    private static bool AreAllWaiting(IReadOnlyList<WorkflowProgress> workflows) => workflows.Count > 0
        && workflows.All(workflow => workflow.Phase is WorkflowPhase.Waiting or WorkflowPhase.Queued);

    private static string DescribeQueue(string datacenter, QueuePlace? place)
    {
        if (place is null) return $"waiting for free cores in {datacenter}";
        var ahead = place.Ahead switch
        {
            0 => "",
            1 => ", 1 workflow is ahead",
            _ => $", {place.Ahead} workflows are ahead",
        };
        var expected = place.Wait is not { } wait ? "; no worker can take it"
            : wait <= Duration.Zero ? ", expected soon"
            : $", expected in {Duration.FromSeconds((wait.Milliseconds + 999) / 1000)}";
        var needed = place.Cores == 1 ? "1 free core" : $"{place.Cores} free cores";
        return $"waiting for {needed} in {datacenter}{ahead}{expected}";
    }
}
