using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Safety: a target never gets more than the total of a job, also while a part moves.</summary>
internal sealed class LoadKeepsTotal : Promise
{
    private readonly Dictionary<(JobId Job, string Workflow), List<SimProcess>> _loads = [];

    private void OnEnded(Event fact)
    {
        var (job, load) = ((Ended)fact).What;
        var key = (load.Attempt.Slot.Job, load.Workflow.Name);
        _loads.TryAdd(key, []);
        _loads[key].Add(load);
        var excess = TotalLoad.Excess(job, _loads[key]);
        Require(excess is null, $"{excess}");
    }

    /// <param name="load">It knows when it began each run.</param>
    public sealed class Ended(JobSpec job, SimProcess load)
        : Fact<LoadKeepsTotal>($"the load of {load.Attempt} ends after {load.Machine!.Runs.Count} runs")
    {
        public (JobSpec Job, SimProcess Load) What => (job, load);
    }

    [Start]
    [OnEventDoAction(typeof(Ended), nameof(OnEnded))]
    private sealed class Watching : State;
}
