using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>Tells the monitor of budgets which processes are retries.</summary>
/// <remarks>It reads only the job file, the processes and what operators did. So no wrong message can raise a
/// budget, or declare a retry free.</remarks>
internal sealed class RetryWatcher(Promises promises)
{
    private readonly List<SimProcess> _earlier = [];

    // A node that is asked to stop hands its work over for free.
    private readonly List<SimHost> _askedToStop = [];

    public void OnStopAsked(SimHost host) => _askedToStop.Add(host);

    /// <param name="file">The job as its client sent it.</param>
    public void OnStarted(SimProcess process, JobSpec file)
    {
        Invariant.Holds(file is { RetryBudget: not null, RetryBudgetPerWorkflow: not null });
        var (total, cap) = (file.RetryBudget.Value, file.RetryBudgetPerWorkflow.Value);
        var attempt = process.Attempt;
        var before = _earlier.FindAll(one => IsSameLoad(one, process));
        _earlier.Add(process);

        var inSlot = before.Where(one => one.Attempt.Slot == attempt.Slot);
        var retries = inSlot.Count(one => !_askedToStop.Contains(one.Host));
        if (retries > 0)
            promises.Tell(new RetriesKeepBudget.Started(attempt with { Attempt = retries + 1 }, total, cap));
        if (before is [.., var last] && last.Attempt.Slot != attempt.Slot && !WasDrained(last.Host))
            promises.Tell(new RetriesKeepBudget.Moved(last.Attempt.Slot, total, cap));
    }

    private static bool IsSameLoad(SimProcess one, SimProcess other) =>
        one.Attempt.Slot.Job == other.Attempt.Slot.Job && one.Attempt.Workflow == other.Attempt.Workflow
        && PartOf(one) == PartOf(other);

    private static int PartOf(SimProcess process) =>
        process.Workflow.LoadPart?.Index ?? process.Attempt.Slot.Slot;

    private bool WasDrained(SimHost worker) =>
        _askedToStop.Exists(host => host.Place.Datacenter == worker.Place.Datacenter);
}
