using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers.Specs;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Every ledger group takes only steps that <c>tla/PerJobVsrTrace.tla</c> allows.</summary>
/// <remarks>The run goes on after a refused step and fails at its end. So if the step does harm before
/// that, the rule that names the harm comes first.</remarks>
public sealed class VsrSpecification()
    : Checker("vsr-specification", CheckerViews.Steps | CheckerViews.Sent | CheckerViews.Effects)
{
    private readonly SortedDictionary<string, GroupTrace> _traces = new(StringComparer.Ordinal);
    private NodeSteps?[] _nodes = [];
    private CheckFailedException? _refusal;

    /// <summary>Whether the traces keep their steps for an export. Set it before the run.</summary>
    public bool KeepsSteps { get; set; }

    public IReadOnlyCollection<GroupTrace> Traces => _traces.Values;

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        Array.Resize(ref _nodes, World.Hosts.Count);
        if (host.Place.HasDisk) (_nodes[host.Place.Index] ??= StepsOf(host)).OnStarted(recovered);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (_nodes[host.Place.Index] is not { } node) return;
        switch (input)
        {
            case NodeInput.Received { Message: Message.Replication { Messages: var messages } }:
                for (var i = 0; i < messages.Count; i++) node[messages[i].Group]?.OnStepped();
                break;
            case NodeInput.Durable durable:
                node.OnTold(durable.Lsn);
                break;
            case NodeInput.Started when host.Node is IReplicaNode started:
                foreach (var replica in started.Replicas) node[replica.Group]?.Replica = replica;
                break;
            default:
                break;
        }
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.Replication { Messages: var messages }) return;
        var node = _nodes[host.Place.Index];
        for (var i = 0; i < messages.Count; i++) node?[messages[i].Group]?.OnSent(messages[i].Message);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Append append) _nodes[host.Place.Index]?.OnAppended(append.Record);
    }

    public override void OnDurable(SimHost host, long lsn) => _nodes[host.Place.Index]?.OnWritten(lsn);

    public override void OnDetectedStop() => OnEnd();

    public override void OnEnd()
    {
        Judged += _traces.Count;
        if (_refusal is not null) throw _refusal;
    }

    private NodeSteps StepsOf(SimHost host)
    {
        var isGate = host.Place.Role == NodeRole.Gate;
        var replicas = new ReplicaSteps?[isGate ? World.Topology.LedgerGroups : 1];
        for (var group = 0; group < replicas.Length; group++)
        {
            var members = World.Topology.ReplicasOf(host.Id, group).ToList();
            if (!members.Contains(host.Id)) continue;
            var name = isGate ? $"gates/{group}" : host.Place.Datacenter;
            if (!_traces.TryGetValue(name, out var trace))
                _traces.Add(name, trace = new GroupTrace(name, members, KeepsSteps, OnRefused));
            replicas[group] = new ReplicaSteps(trace, members.IndexOf(host.Id));
        }

        return new NodeSteps(replicas);
    }

    private void OnRefused(string message)
    {
        World.Trace?.OnNote(World.Now, $"{Name}: {message}");
        _refusal ??= Broken(message);
    }
}
