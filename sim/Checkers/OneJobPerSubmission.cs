using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A submission without a key starts at most one job, however often nodes repeat it. Plans give each
/// submission a unique name.</summary>
/// <remarks>A job that no datacenter takes is withdrawn, and a repeat may then make another one. So may a
/// repeat after the job's end, if the ledger has less room for keys than there are jobs.</remarks>
public sealed class OneJobPerSubmission()
    : Checker("one-job-per-submission", CheckerViews.Effects | CheckerViews.Sent)
{
    private readonly SortedMap<JobId, string> _names = [];
    private readonly SortedMap<string, JobId> _started = [];
    private readonly SortedKeys<JobId> _ended = [];

    // The fewest keys that a gate's settings have allowed in one group.
    private int _room = int.MaxValue;

    private SortedKeys<string> NamesWithKey => field ??=
    [
        .. World.Plan.Operations.OfType<PlannedOperation.Submit>().Where(submit => submit.Key is not null)
            .SelectMany(submit => new[] { submit.Job.Name, submit.Job.Other.Name }),
    ];

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (host.Place.Role != NodeRole.Gate) return;
        var settings = World.OptionsOf(host.Place).Gate.Idempotency;
        _room = Math.Min(_room, settings.RetentionOf(World.Plan.Topology.LedgerGroups).EntriesMax);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted })
            _names[accepted.Job] = accepted.Name;
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended }) _ended.Add(ended.Job);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.StartSlot { Slot.Job: var job }) return;
        if (!_names.TryGetValue(job, out var name) || NamesWithKey.Contains(name)) return;

        _started.TryAdd(name, job);
        var first = _started[name];
        var mayBeForgotten = _ended.Contains(first) && _names.Count > _room;
        Require(
            first == job || (mayBeForgotten && Excuse(Probe.ExcusedKeyEvicted)),
            $"submission {name} started {first} and {job}");
    }
}
