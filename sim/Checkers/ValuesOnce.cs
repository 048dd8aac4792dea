using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>No two workloads of a job send the same counter, UUID or unique row, whatever was lost in
/// between.</summary>
public sealed class ValuesOnce() : Checker("values-once", CheckerViews.None)
{
    private readonly Dictionary<(JobId Job, string Name, string Value), AttemptKey> _senders = [];

    public override void OnProcessEnded(SimProcess process)
    {
        foreach (var (name, value) in process.Machine?.UniqueValues ?? [])
        {
            var key = (process.Attempt.Slot.Job, name, value);
            Require(value == "" || _senders.TryAdd(key, process.Attempt),
                $"{process.Attempt} sent {value} as '{name}', and so did {_senders[key]}");
        }
    }
}
