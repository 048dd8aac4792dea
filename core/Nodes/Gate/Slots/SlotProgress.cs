using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Handles what a manager says about a slot that runs.</summary>
internal sealed class SlotProgress(
    SlotLookup lookup, JobWorks works, JobDeadlines deadlines, JobRetries retries, SlotLosses losses,
    ThresholdWatch thresholds)
{
    public NodeVerdict OnSlotStarted(NodeId from, Message.SlotStarted started, Turn turn)
    {
        if (FindStartedOrReject(from, started, started.Slot, turn, out var slot) is { } rejection)
            return rejection;
        if (!slot.Life.OnStarted(turn.Now)) return NodeVerdict.Duplicate;

        OnRunning(slot, turn.Now);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnSlotProgressed(NodeId from, Message.SlotProgressed report, Turn turn)
    {
        if (FindStartedOrReject(from, report, report.Slot, turn, out var slot) is { } rejection)
            return rejection;
        var job = slot.Job;
        if (report.Workflows.Any(workflow => workflow.Workflow >= job.Spec.Workflows.Count))
            return turn.Ignore(from, report, NodeVerdict.Refused);
        var wasStarting = slot.Life.Phase is LifePhase.Starting;
        if (!slot.Life.OnProgressed(report, turn.Now)) return NodeVerdict.Stale;

        if (wasStarting) OnRunning(slot, turn.Now);
        losses.ScheduleSave(slot, turn.Now);
        // Cores for what is ready are all that may be waited for without an end.
        var activity = new SlotActivity(
            WaitsForCores: report.Workflows.Any(workflow => workflow.Phase == WorkflowPhase.Queued),
            Works: report.Workflows.Any(workflow => workflow.Phase == WorkflowPhase.Running),
            HasEndedLoad: LastNumbers.HasEndedLoad(job, slot.Stored, report.Workflows));
        deadlines.Step(new DeadlineInput.SlotHeard(report.Slot, activity), turn.Now);
        deadlines.Update(job, turn.Now);
        thresholds.OnProgress(job, turn);
        works.NoteChange(job.Id);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnRetryAsked(NodeId from, Message.RetryAsked asked, Turn turn)
    {
        if (FindStartedOrReject(from, asked, asked.Attempt.Slot, turn, out var slot) is { } rejection)
            return rejection;
        if (asked.Attempt.Workflow >= slot.Job.Spec.Workflows.Count)
            return turn.Ignore(from, asked, NodeVerdict.Unknown);

        if (slot.Life.OnStarted(turn.Now)) OnRunning(slot, turn.Now);
        return retries.OnAsked(from, asked, slot, turn);
    }

    private NodeVerdict? FindStartedOrReject(
        NodeId from, Message message, SlotKey key, Turn turn, out LedSlot slot) =>
        lookup.FindWantedOrReject(from, message, key, turn, out slot)
        ?? (slot.Stored.Stage == SlotStage.Starting ? null : turn.Ignore(from, message, NodeVerdict.Unknown));

    private void OnRunning(LedSlot slot, Instant now)
    {
        losses.Watch(slot, now);
        works.Timers.Remove(slot.Id);
        works.NoteChange(slot.Job.Id);
    }
}
