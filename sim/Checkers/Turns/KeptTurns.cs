using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>A started job keeps its turn: no later job takes the cores that its next workflow needs. If a
/// workflow does wait in the middle of its job, the result says so; and only then.</summary>
public sealed class KeptTurns() : TurnChecker("kept-turns")
{
    // A result tells of waits from 2 s on, by the manager's entries.
    private static readonly Duration Notable = Duration.FromSeconds(4);
    private static readonly Duration Unnoticed = Duration.FromSeconds(1);

    private readonly SortedMap<AttemptKey, Duration> _waits = [];

    public override void OnProcessStarted(SimProcess process)
    {
        base.OnProcessStarted(process);
        if (process is not { Attempt.Attempt: 1, Workflow: { Part.Index: 0, IsFirst: false } }) return;
        if (StayOf(process) is not { IsStarted: true } stay || stay.Key != process.Attempt.Slot) return;
        var own = World.Processes.Of(stay.Job.Id, stay.Datacenter);
        var before = own.Where(one => process.Workflow.DependsOn.Contains(one.Attempt.Workflow)).ToList();
        if (before.Count == 0 || before.Exists(one => one.IsRunning)) return;
        var readyAt = before.Max(one => one.EndedAt) + (process.Workflow.Pause ?? Duration.Zero);
        var harm = Harm.Workloads | Harm.Clocks | Harm.Settings;
        if (IsDisturbed(stay.Job.Id, harm, stay.Job.SeenAt, Scope.WayTo(stay.Datacenter))) return;

        _waits[process.Attempt] = World.Now - readyAt;
        if (World.Now - readyAt >= Notable) Judge(process, stay, before, readyAt);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        base.OnSent(host, to, message);
        if (message is not Message.SlotFinished finished) return;
        foreach (var result in finished.Outcome.Workflows)
        {
            var attempt = new AttemptKey(finished.Slot, result.Workflow, 1);
            if (!_waits.Remove(attempt, out var wait) || result.Attempts > 1) continue;
            var isTold =
                result.Stats.Notes.Any(note => note.Text.StartsWith("it waited", StringComparison.Ordinal));
            Require(
                isTold ? wait >= Unnoticed : wait < Notable,
                $"{attempt} has waited for {wait}, and its result tells of {(isTold ? "a" : "no")} wait");
        }
    }

    /// <summary>Only where no earlier job, and no other workflow of its own, can have wanted cores.</summary>
    private void Judge(SimProcess process, SlotStay stay, List<SimProcess> before, Instant readyAt)
    {
        var there = ProcessesIn(stay.Datacenter).Where(one => one != process).ToList();
        var own = there.FindAll(one => one.Attempt.Slot == stay.Key);
        var hasOwnRival = own.Exists(one => one.EndedAt > readyAt && one.StartedAt < World.Now - Unnoticed)
            || own.Count(one => one.StartedAt < readyAt) != process.Attempt.Workflow;
        var isEarly = own.Exists(one => one.EndedAt < one.StartedAt + one.Workflow.Duration - Unnoticed);
        var earlier = there.Except(own).Where(one => !(StayOf(one)?.LeftAt > stay.LeftAt + Unnoticed));
        if (hasOwnRival || isEarly || earlier.Any(one => one.EndedAt > stay.LeftAt)) return;

        // A later job may run for longer than it has said.
        var inTime = before.Max(one => one.StartedAt + one.Workflow.Duration)
            + (process.Workflow.Pause ?? Duration.Zero) + Unnoticed;
        var rivals =
            there.Except(own).Where(one => one.EndedAt > readyAt && one.StartedAt < World.Now - Unnoticed);
        var late = rivals.FirstOrDefault(one =>
            one.EndedAt >= World.Now - Unnoticed
                && one.StartedAt + one.Workflow.Duration > inTime + Unnoticed);
        Require(
            late is null
                || rivals.Any(one => one.EndedAt > one.StartedAt + one.Workflow.Duration + Unnoticed),
            $"{process.Attempt} was ready at {readyAt}, and has waited for {late?.Attempt} of a later job");
    }
}
