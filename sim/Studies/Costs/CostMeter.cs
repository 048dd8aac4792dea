using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Costs;

/// <summary>What all nodes of a role spent on one kind of work.</summary>
/// <param name="Messages">Sent by them.</param>
/// <param name="Cpu">For their steps, and for encoding and decoding.</param>
public readonly record struct Cost(long Messages, long Bytes, TimeSpan Cpu);

/// <summary>Measures the nodes of a <see cref="CostPlan"/>, without the simulator's own work.</summary>
public sealed class CostMeter : ITrace
{
    private readonly SortedDictionary<(NodeRole Role, CostKind Kind), Cost> _costs = [];
    private readonly FieldWriter _writer = new();
    private bool _isMeasuring;
    private TimeSpan _began;

    private CostMeter()
    {
    }

    private static TimeSpan Cpu => Environment.CpuUsage.TotalTime;

    /// <summary>Runs the plan to its end, with all checkers.</summary>
    public static IReadOnlyDictionary<(NodeRole Role, CostKind Kind), Cost> Run(int datacenters, int workers)
    {
        var meter = new CostMeter();
        var world = new World(CostPlan.Of(datacenters, workers), AllCheckers.Create(), trace: meter);
        world.Network.Encoded = (sent, message) =>
            meter.OnSent(world.Places[sent.Path.From].Role, world.Places[sent.Path.To].Role, message);
        world.Run();
        return meter._costs;
    }

    void ITrace.OnEvent(Instant at, SimEvent simEvent) => _isMeasuring =
        at - Instant.Zero >= CostPlan.Begin && at - Instant.Zero < CostPlan.Begin + CostPlan.Length;

    void ITrace.OnInput(SimHost host, NodeInput input) => _began = Cpu;

    void ITrace.OnStep(SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (_isMeasuring) Charge(host.Place.Role, CostKinds.Of(input));
    }

    void ITrace.OnNote(Instant at, string note)
    {
    }

    private void OnSent(NodeRole from, NodeRole to, Message message)
    {
        if (!_isMeasuring) return;
        var kind = CostKinds.Of(message);
        _began = Cpu;
        var bytes = MessageBytes.Of(message, _writer);
        Charge(from, kind, messages: 1, bytes.Length);
        _began = Cpu;
        Invariant.Holds(bytes.TryDecode(out _));
        Charge(to, kind);
    }

    private void Charge(NodeRole role, CostKind kind, int messages = 0, int bytes = 0)
    {
        var used = Cpu - _began;
        if (role == NodeRole.Client) return;
        var sum = _costs.GetValueOrDefault((role, kind));
        _costs[(role, kind)] = new Cost(sum.Messages + messages, sum.Bytes + bytes, sum.Cpu + used);
    }
}
