using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Replicas that have applied the same op have the same state. In a healed world, all replicas of a
/// group get there.</summary>
public sealed class Convergence() : Checker("convergence", CheckerViews.Samples)
{
    private const int LookEvery = 64;

    // Comparing states is slow. Once they differ, they stay different, so seldom checks are enough.
    private static readonly Duration CompareEvery = Duration.FromSeconds(1);

    // Without faults no restart hides a difference, so only this much is compared in a simulated second.
    private const int BytesPerSecond = 32 * 1024;

    private readonly SortedMap<(string Home, int Group), SortedMap<long, Seen>> _states = [];
    private readonly SortedMap<(int Place, int Life, int Group), long> _sampled = [];
    private Instant _nextAt = Instant.Zero;

    /// <inheritdoc/>
    public override bool IsAtRest => World.Scheduler.Events % LookEvery == 0 && Apart() is null;

    public override void OnSample()
    {
        if (World.Now < _nextAt) return;
        _nextAt = World.Now + CompareEvery;
        Compare();
    }

    private void Compare()
    {
        foreach (var host in World.Hosts)
        {
            if (host.Node is not IReplicaNode node) continue;
            foreach (var replica in node.Replicas) Sample(host, node, replica);
        }
    }

    public override void OnDetectedStop() => Compare();

    public override void OnEnd()
    {
        Compare();
        Require(Apart() is null, $"the world is healed and {Apart()}");
    }

    private void Sample(SimHost host, IReplicaNode node, VsrReplica replica)
    {
        var sample = (host.Place.Index, host.Life, replica.Group);
        var op = replica.Commit;
        if (_sampled.GetValueOrDefault(sample, -1) == op) return;
        _sampled[sample] = op;
        var key = (host.Place.Datacenter, replica.Group);
        if (!_states.TryGetValue(key, out var states)) _states.Add(key, states = []);
        var hash = default(Fingerprint);
        var state = node.StateOf(replica.Group);
        var isMixed = node is GateNode && World.Plan.Build is not null;
        var ledger = isMixed ? Restore(replica.Group, state.Span) : null;
        if (ledger is not null) ledger.AddTo(ref hash);
        else hash.Add(state.Span);
        if (World.Faults.Hits.All.Count == 0)
            _nextAt += Duration.FromMilliseconds(state.Length * 1000L / BytesPerSecond);
        var seen = new Seen(hash.Value, host.Id, ledger, ListSpecs(node));
        if (states.TryAdd(op, seen)) return;
        Require(states[op].Hash == seen.Hash || HasLostNewFields(states[op], seen),
            $"{host.Id} and {states[op].By} have applied op {op} of group {replica.Group} "
            + $"and have different states{StateDifference.Of(ledger, states[op].Ledger)}");
    }

    private static List<JobSpec> ListSpecs(IReplicaNode node) =>
        node is ManagerNode manager ? [.. manager.Ledger.Slots.Select(slot => slot.Spec)] : [];

    /// <summary>The snapshot of an older manager lacks the fields of a job that its release does not know.
    /// </summary>
    private bool HasLostNewFields(Seen one, Seen other) =>
        one.Specs.Select(spec => spec.Name).SequenceEqual(other.Specs.Select(spec => spec.Name))
        && StateDifference.Of(one.Specs, other.Specs) is not null
        && HasOlderBuild(Instant.Zero);

    /// <summary>Its fingerprint leaves out the rows for lists of archived jobs. Those that an older release
    /// has stored lack newer fields, and no entry reads them.</summary>
    private JobLedger Restore(int group, ReadOnlySpan<byte> state)
    {
        var ledger = new JobLedger(int.MaxValue, long.MaxValue);
        Require(ledger.TryRestore(group, state, out var fault), $"group {group} cannot be read: {fault}");
        return ledger;
    }

    /// <summary>Two replicas of a group with different applied ops; null if there are none.</summary>
    private string? Apart()
    {
        var firsts = new SortedMap<(string Home, int Group), (NodeId Node, long Commit)>();
        foreach (var host in World.Hosts)
        {
            if (!host.Place.HasDisk) continue;
            if (host.Node is null) return $"{host.Id} does not run";
            if (host.Node is not IReplicaNode node) continue;
            foreach (var replica in node.Replicas)
            {
                var key = (host.Place.Datacenter, replica.Group);
                if (firsts.TryAdd(key, (host.Id, replica.Commit))) continue;
                var first = firsts[key];
                if (first.Commit == replica.Commit && replica.Status == VsrStatus.Normal) continue;
                return $"group {replica.Group} is apart: {All(key)}";
            }
        }

        return null;
    }

    private string All((string Home, int Group) key)
    {
        var all = from host in World.Hosts
                  where host.Place.HasDisk && host.Place.Datacenter == key.Home
                  from replica in (host.Node as IReplicaNode)?.Replicas ?? []
                  where replica.Group == key.Group
                  select $"{host.Id} {replica.Status} in view {replica.View}, op {replica.Op}, "
                      + $"applied {replica.Commit}";
        return string.Join("; ", all);
    }

    private readonly record struct Seen(ulong Hash, NodeId By, JobLedger? Ledger, List<JobSpec> Specs);
}
