using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>Where load has no place, <c>status</c> names the true reason, and so does the result of a job
/// that never started. It blames no datacenter that works.</summary>
public sealed class TrueReasons() : LastingChecker("true-reasons", CheckerViews.None)
{
    private const string Silent = "does not answer";

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: var job }) return;
        if (job.State == JobState.Failed && !ProcessesOf(job.Id).Any()) BlamesNoReport(job);
        if (World.Faults.Lasting.Active.All(one => one is PlannedFault.HalfBroken) || job.IsTerminal
            && job.State != JobState.Failed) return;

        // Every node has had the time to learn of every fault.
        var working = new WorkingPart(World);
        var lastAt = Instant.Zero + Strikes.Max(strike => strike.Key);
        if (askedAt < DueAt(lastAt) || working.Gates.Count == 0) return;

        foreach (var slot in job.Slots.Where(slot => slot.Outcome is null))
        {
            // A share has its datacenter before any gate has chosen one.
            var home = slot is { Datacenter: "", Moved: null }
                ? job.Spec.Datacenters.Shares.ElementAtOrDefault(slot.Slot)?.Datacenter ?? ""
                : slot.Datacenter;
            if (home == "" || Excuses(job.Id, IsRestarting(home) && Excuse(Probe.ExcusedByFault))) continue;
            if (!job.IsTerminal && slot.Datacenter != "") JudgeOpen(job, slot, working);
            if (job.IsTerminal && !ProcessesOf(job.Id).Any() && !working.Reaches(home))
                Require(job.Reason.Contains(home, StringComparison.Ordinal),
                    $"{job.Id} never started because of {home}, and says: {job.Reason}");
        }
    }

    private void BlamesNoReport(JobStatus job)
    {
        // A gate cannot know whether steps or a slot that it told to start have run.
        if (job.Before is { State: not BeforeAfterState.Completed }) return;
        if (job.Slots.Any(slot => slot.IsUnheard || slot.Outcome is not null)) return;
        if (job.Slots.Any(slot => slot.Phase == SlotPhase.Starting)) return;
        // An older gate does not mark such a slot as unheard.
        if (job.Slots.Any(slot => slot.Phase == SlotPhase.Running) && HasOlderBuild(FirstAsked(job.Id)))
            return;

        var note = JobReport.Of(job).Notes
            .FirstOrDefault(one => one.Contains("did not report", StringComparison.Ordinal));
        Require(note is null, $"{job.Id} never started, and its result says: {note}");
    }

    private void JudgeOpen(JobStatus job, SlotStatus slot, WorkingPart working)
    {
        if (job.Before is { IsOpen: true } || job.After is { State: BeforeAfterState.Running }) return;
        if (job.State == JobState.Cancelling || slot.Wait?.For == WaitReason.Stop) return;

        var said = string.Join("; ", slot.Workflows.Select(one => one.Reason).Prepend(slot.Reason));
        var what = $"{job.Id} says of {slot.Datacenter}: {said}";
        if (!working.Reaches(slot.Datacenter))
        {
            Require(said.Contains(Silent, StringComparison.Ordinal), $"{what}; no gate reaches it");
            return;
        }

        Require(!said.Contains(Silent, StringComparison.Ordinal), $"{what}; it reaches the gates");
        var waiting = slot.Workflows.Where(one => one.Phase is WorkflowPhase.Queued or WorkflowPhase.Retrying)
            .Select(one => job.Spec.Workflows[one.Workflow]);
        if (slot is { Phase: SlotPhase.Queued, Workflows: [] })
            waiting = job.Spec.Workflows.Where(one => one.IsFirst);
        // Nobody knows that a worker is half broken before work has failed there.
        var seeming = slot.Workflows is [] ? new WorkingPart(World, hasHalfBroken: true) : working;
        if (waiting.All(one => seeming.SizesIn(slot.Datacenter).Any(size => size >= one.Cores))) return;

        Require(said.Contains("no worker", StringComparison.Ordinal), $"{what}; no worker can take its load");
    }

    // Such a datacenter works at some moments.
    private bool IsRestarting(string datacenter) => World.Faults.Lasting.Active.Any(fault =>
        fault is PlannedFault.StaysDown { How: Outage.Restarting } down
        && World.HostOf(down.Node).Place.Datacenter == datacenter);
}
