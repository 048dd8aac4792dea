using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Sim.Checkers.Turns;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>A workflow of a job's part that should run now, and does not.</summary>
/// <param name="HasRun">Whether an attempt of it was lost.</param>
internal sealed record DueLoad(LedgerJob Job, LedgerSlot Slot, int Workflow, bool HasRun)
{
    /// <summary>A lost part of a workflow goes on alone.</summary>
    public Need Need => Need.Of(Spec) with { Workers = HasRun ? 1 : Spec.Part.Count };

    public bool IsStarted => Slot.Stage == SlotStage.Starting;

    /// <summary>Whether its part may go on in another datacenter.</summary>
    public bool MayMove => Job.Spec.Datacenters.MovesOnLoss && Job.Retries.Left > 0;

    private WorkflowSpec Spec => Job.Spec.Workflows[Workflow];

    public static IEnumerable<DueLoad> In(LedgerJob job, LedgerSlot slot, World world)
    {
        var orders = job.WorkflowsOf(slot);
        var last = LastOf(job, slot, world);
        foreach (var (index, order) in orders.Index())
        {
            if (order.IsDone || last[index] is { IsRunning: true } or { ExitCode: 0 }) continue;
            // The first part stands for the others, until they have run.
            if (last[index] is null && order.Part.Index > 0) continue;

            var readyAt = order.DependsOn.Select(EndOf).DefaultIfEmpty(Instant.Zero).Max();
            if (readyAt + (order.Pause ?? Duration.Zero) <= world.Now)
                yield return new DueLoad(job, slot, index, HasRun: last[index] is not null);
        }

        // After a move, a pause begins again.
        Instant EndOf(int index) => last[index] is { ExitCode: 0 } done ? done.EndedAt
            : orders[index].IsDone && !orders.Any(one => one.Pause > Duration.Zero) ? Instant.Zero
            : Instant.Never;
    }

    /// <summary>A started job keeps the cores of its later workflows, also in a pause.</summary>
    public static IEnumerable<Need> ListBooked(LedgerJob job, LedgerSlot slot, World world)
    {
        if (slot.Stage != SlotStage.Starting) return [];
        var last = LastOf(job, slot, world);
        return job.WorkflowsOf(slot).Where((order, index) =>
            order is { IsDone: false, IsFirst: false, Part.Index: 0 } && last[index] is null).Select(Need.Of);
    }

    /// <summary>The newest workload of each workflow in the slot.</summary>
    public static SimProcess?[] LastOf(LedgerJob job, LedgerSlot slot, World world)
    {
        var last = new SimProcess?[job.Spec.Workflows.Count];
        foreach (var process in world.Processes.Of(job.Id, slot.Datacenter))
            if (process.Attempt.Slot.Slot == slot.Slot) last[process.Attempt.Workflow] = process;
        return last;
    }

    /// <summary>Whether the job allows a retry of it in its datacenter.</summary>
    public bool MayRetry() => Job.Retries.Left > 0 && Spec.UniqueRows is null
        && Job.Retries.OfWorkflow(Workflow) < Job.Terms.RetryBudgetPerWorkflow;

    public override string ToString() => $"w{Workflow} of {Slot.KeyIn(Job.Id)}";
}
