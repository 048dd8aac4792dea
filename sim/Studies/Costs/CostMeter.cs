using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Costs;

/// <summary>What all nodes of a role spent on one kind of work.</summary>
/// <param name="Messages">Sent by them.</param>
/// <param name="Cpu">For their steps, and for encoding and decoding.</param>
public readonly record struct Cost(long Messages, long Bytes, long Received, TimeSpan Cpu)
{
    public Cost Add(Cost other) =>
        new(Messages + other.Messages, Bytes + other.Bytes, Received + other.Received, Cpu + other.Cpu);
}

/// <summary>Measures the nodes of a plan, without the simulator's own work.</summary>
public sealed class CostMeter : ITrace
{
    private readonly SortedDictionary<(NodeRole Role, CostKind Kind), Cost> _costs = [];
    private readonly FieldWriter _writer = new();
    private readonly World _world;
    private readonly Func<TimeSpan> _clock;
    private readonly Instant _from;
    private readonly Instant _until;
    private bool _isMeasuring;
    private TimeSpan _began;

    private CostMeter(
        Plan plan, IReadOnlyList<Checker> checkers, Duration from, Duration length, Func<TimeSpan> clock)
    {
        (_from, _until, _clock) = (Instant.Zero + from, Instant.Zero + from + length, clock);
        _world = new World(plan, checkers, trace: this);
        _world.Network.Encoded = (sent, message) =>
            OnSent(_world.Places[sent.Path.From].Role, _world.Places[sent.Path.To].Role, message);
    }

    public static TimeSpan ReadCpu() => Environment.CpuUsage.TotalTime;

    /// <summary>Runs a <see cref="CostPlan"/> to its end, with all checkers.</summary>
    public static IReadOnlyDictionary<(NodeRole Role, CostKind Kind), Cost> Run(int datacenters, int workers)
    {
        var plan = CostPlan.Of(datacenters, workers);
        var meter = new CostMeter(plan, AllCheckers.Create(), CostPlan.Begin, CostPlan.Length, ReadCpu);
        meter._world.Run();
        return meter._costs;
    }

    /// <summary>Measures a part of a run, and ends the run there.</summary>
    /// <param name="clock">Tells the CPU time so far, or another measure of work.</param>
    public static IReadOnlyDictionary<(NodeRole Role, CostKind Kind), Cost> Sample(
        Plan plan, Duration from, Duration length, Func<TimeSpan> clock)
    {
        var meter = new CostMeter(plan, checkers: [], from, length, clock);
        meter._world.RunUntil(meter._until);
        return meter._costs;
    }

    void ITrace.OnEvent(Instant at, SimEvent simEvent) => _isMeasuring = at >= _from && at < _until;

    bool ITrace.OnInput(SimHost host, NodeInput input, IOutbox outbox)
    {
        _began = _clock();
        return false;
    }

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
        _began = _clock();
        var bytes = MessageBytes.Of(message, _writer);
        Charge(from, kind, messages: 1, bytes.Length);
        _began = _clock();
        Invariant.Holds(bytes.TryDecode(out _));
        Charge(to, kind, received: 1);
    }

    private void Charge(NodeRole role, CostKind kind, int messages = 0, int bytes = 0, int received = 0)
    {
        var used = _clock() - _began;
        if (role == NodeRole.Client) return;
        _costs[(role, kind)] =
            _costs.GetValueOrDefault((role, kind)).Add(new(messages, bytes, received, used));
    }
}
