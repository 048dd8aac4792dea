using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Calls each checker for the events that it watches.</summary>
public sealed class CheckBoard
{
    /// <summary>How many events pass between two samples.</summary>
    public const int SampleEvery = 256;

    private readonly World _world;
    private readonly SortedMap<string, Instant> _firstAsked = [];
    private readonly Checker[] _all;
    private readonly Checker[] _steps;
    private readonly Checker[] _received;
    private readonly Checker[] _sent;
    private readonly Checker[] _effects;
    private readonly Checker[] _samples;
    private readonly ReplicaChecker.Moves _moves;

    public CheckBoard(World world, IReadOnlyList<Checker> checkers)
    {
        _world = world;
        _all = [.. checkers];
        _steps = Wanting(CheckerViews.Steps);
        _received = Wanting(CheckerViews.Received);
        _sent = Wanting(CheckerViews.Sent);
        _effects = Wanting(CheckerViews.Effects);
        _samples = Wanting(CheckerViews.Samples);
        _moves = new ReplicaChecker.Moves(world.Places.Count, [.. _all.OfType<ReplicaChecker>()]);
        foreach (var checker in _all) checker.World = world;
    }

    public IReadOnlyList<Checker> All => _all;

    /// <summary>Whether no checker is waiting for anything.</summary>
    public bool AreAtRest => Array.TrueForAll(_all, checker => checker.IsAtRest);

    /// <summary>Adds every rule and kind of request to the coverage, also the idle ones.</summary>
    internal void CountUses()
    {
        foreach (var kind in typeof(ClientRequest).GetNestedTypes()) _world.Coverage.Used(kind.Name, 0);
        foreach (var rule in _all.Where(one => one.IsRule))
        {
            _world.Coverage.Used(rule.Name, rule.Judged);
            _world.Coverage.AddExcuses(rule.Name, rule.Excused);
            if (rule.IsThinnedOut) _world.Coverage.Skipped($"{rule.Name} is thinned out");
        }

        var every = _world.Plan.Options.Host.InvariantsEvery;
        if (every > 1) _world.Coverage.Skipped($"invariants runs every {every} steps");
    }

    internal void OnStarted(SimHost host, RecoveredLog recovered)
    {
        _world.Trace?.OnStarted(host, recovered.LastLsn);
        foreach (var checker in _all) checker.OnStarted(host, recovered);
    }

    internal void OnEnded(SimHost host, CrashExtent extent)
    {
        _world.Trace?.OnEnded(host, extent);
        foreach (var checker in _all) checker.OnEnded(host, extent);
    }

    internal void OnStep(SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        var received = input as NodeInput.Received;
        var kind = received is null ? input.GetType() : received.Message.GetType();
        _world.Coverage.Verdict(host.Place.Role, kind, verdict);
        _world.Trace?.OnStep(host, input, verdict, effects);
        // The specification's trace must have the step at which a rule about replicas ends the run.
        foreach (var checker in _steps) checker.OnStep(host, input, verdict, effects);
        _moves.OnStep(host, input, effects);
        if (received is null) return;
        foreach (var checker in _received) checker.OnReceived(host, received.From, received.Message);
    }

    internal void OnEffect(SimHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send:
                foreach (var checker in _sent) checker.OnSent(host, send.To, send.Message);
                break;
            case NodeEffect.SendDatagram datagram:
                foreach (var checker in _sent) checker.OnSent(host, datagram.To, datagram.Message);
                break;
            default:
                foreach (var checker in _effects) checker.OnEffect(host, effect);
                break;
        }
    }

    internal void OnDurable(SimHost host, long lsn)
    {
        foreach (var checker in _all) checker.OnDurable(host, lsn);
    }

    internal void OnProcessStarted(SimProcess process)
    {
        foreach (var checker in _all) checker.OnProcessStarted(process);
    }

    internal void OnProcessEnded(SimProcess process)
    {
        foreach (var checker in _all) checker.OnProcessEnded(process);
    }

    internal Instant FirstAsked(string job) => _firstAsked.GetValueOrDefault(job, Instant.Zero);

    internal void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.SubmitJob submit) _firstAsked.TryAdd(submit.Spec.Name, _world.Now);
        _world.Coverage.Used(request.GetType().Name, 1);
        foreach (var checker in _all) checker.OnAsked(host, requestId, request);
    }

    internal void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        foreach (var checker in _all) checker.OnAnswer(host, request, response, askedAt);
    }

    internal void OnStopped(MassCancelRun run)
    {
        foreach (var checker in _all) checker.OnStopped(run);
    }

    internal void OnLoadStopped(SimHost host, Instant askedAt, string rest)
    {
        foreach (var checker in _all) checker.OnLoadStopped(host, askedAt, rest);
    }

    internal void OnWipeAsked(SimHost host, string? whyNot)
    {
        foreach (var checker in _all) checker.OnWipeAsked(host, whyNot);
    }

    internal void OnStrayReply(SimHost host, long requestId, ClientResponse response) =>
        throw new CheckFailedException(
            "one-answer",
            $"at {_world.Now}: {host.Id} answers request {requestId}, which is not open: {response}");

    internal void OnRefusedDirectory(SimHost host, WalFault fault) =>
        throw new CheckFailedException(
            "log-survives", $"at {_world.Now}: {host.Id} may not start: {fault.Verdict}: {fault.Message}");

    internal void OnEvent()
    {
        if (_world.Scheduler.Events % SampleEvery != 0) return;
        foreach (var checker in _samples) checker.OnSample();
    }

    internal void OnEnd()
    {
        foreach (var checker in _all) checker.OnEnd();
    }

    internal void OnDetectedStop()
    {
        foreach (var checker in _all) checker.OnDetectedStop();
    }

    private Checker[] Wanting(CheckerViews view) => [.. _all.Where(checker => checker.Views.HasFlag(view))];
}
