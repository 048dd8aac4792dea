using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A submission without a key starts at most one job, however often nodes repeat it. Plans give each
/// submission a unique name.</summary>
/// <remarks>A job that no datacenter takes is withdrawn, and a repeat may then make another one.</remarks>
public sealed class OneJobPerSubmission()
    : Checker("one-job-per-submission", CheckerViews.Effects | CheckerViews.Sent)
{
    private readonly SortedMap<JobId, string> _names = [];
    private readonly SortedMap<string, JobId> _started = [];

    private SortedKeys<string> NamesWithKey => field ??=
    [
        .. World.Plan.Operations.OfType<PlannedOperation.Submit>().Where(submit => submit.Key is not null)
            .SelectMany(submit => new[] { submit.Job.Name, submit.Job.Other.Name }),
    ];

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted })
            _names[accepted.Job] = accepted.Name;
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.StartSlot { Slot.Job: var job }) return;
        if (!_names.TryGetValue(job, out var name) || NamesWithKey.Contains(name)) return;

        _started.TryAdd(name, job);
        Require(_started[name] == job, $"submission {name} started {_started[name]} and {job}");
    }
}
