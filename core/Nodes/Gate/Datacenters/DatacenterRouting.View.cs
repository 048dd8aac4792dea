using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <content>Datacenters as candidates for a job.</content>
public sealed partial class DatacenterRouting
{
    /// <summary>After two missed heartbeats, the last known health of a datacenter no longer
    /// counts.</summary>
    public Duration SilenceMax => _config.Capacity.HeartbeatInterval * 2;

    public bool IsSpilloverEnabled => _config.Capacity.IsSpilloverEnabled;

    /// <summary>A datacenter as any small job would find it now. Changes nothing.</summary>
    public DatacenterCandidate LookAt(DatacenterTopology datacenter, Instant now) =>
        CandidateOf(datacenter, new RoutingRequest(1, 1, [], []), now);

    /// <summary>Cores that gates have dispatched there, and that no heartbeat shows yet.</summary>
    public long DebitedIn(string datacenter, Instant now) => _capacity.DebitedIn(_names[datacenter], now);

    /// <inheritdoc cref="GateCapacity.MayLeave"/>
    public bool MayLeave(DatacenterChoice job, string from, string to, Duration wait)
    {
        return _capacity.MayLeave(PlaceOf(from), PlaceOf(to), wait);

        SpilloverPlace PlaceOf(string name) =>
            new(DatacenterName.Of(name), job.Preferred.Contains(name), PredictRttMs(name));
    }

    private RoutingView ViewOf(RoutingRequest request, Instant now)
    {
        DatacenterCandidate[] candidates =
            [.. _topology.Datacenters.Select(dc => CandidateOf(dc, request, now))];
        return new RoutingView(
            candidates, RoutingView.IsBootstrapping(_vivaldi.Samples, _vivaldi.Own.Error));
    }

    private DatacenterCandidate CandidateOf(
        DatacenterTopology datacenter, RoutingRequest request, Instant now)
    {
        var name = _names[datacenter.Name];
        var heard = _board.View(datacenter.Name, now);
        var capacity = _capacity.View(name, request.Demand, now);
        // A leader that can commit nothing answers no command, not even with a refusal.
        var answers = heard is { IsFresh: true, DiskTrouble: null };
        var facts = new HeardDatacenter(
            datacenter.Managers.Count, _board.AliveManagers(datacenter, now), heard.Workers, answers,
            heard.IsGathering, IsAwaited(datacenter, now), ResourcesOf(datacenter.Name, now));
        var signals = facts.Signals(
            _config.Slo, capacity.AvailableCores, _pressures[datacenter.Name].IsPressed,
            _slo.HealthOf(datacenter.Name, now));
        var (verdict, slo) = (signals.Hard, _slo.ViewOf(datacenter.Name, now));
        return new DatacenterCandidate(
            name,
            capacity with { Health = verdict.Health },
            verdict.Reason,
            !answers || IsSilent(datacenter.Name, now),
            datacenter.Managers.Count,
            datacenter.Managers.Count(manager => _routes.IsShut(manager, _board.HeardAt(manager), now)),
            PredictRttMs(datacenter))
        {
            SloLevel = slo?.Level,
            IsTooSmall = heard is { IsGathering: false, Workers: > 0 }
                && request.Demand.LacksWorkers(heard.WorkersWith),
            MissingTool = request.Tools.FirstOrDefault(heard.MissingTools.Contains),
            Findings = _slo.ListFindings(datacenter.Name, request.Workload, now),
            LastFault = _slo.FindRecentFault(datacenter.Name, request.Workload.Work, now),
            Signals = signals,
        };
    }

    /// <summary>Why the datacenter will not answer until an operator acts; null if it may.</summary>
    public string? FindBlocker(string name, Instant now)
    {
        if (!_names.ContainsKey(name)) return $"{name} is no longer in the cluster";
        return _board.View(name, now).DiskTrouble is { } disks ? $"{name} does not answer: {disks}" : null;
    }

    /// <summary>Whether two heartbeats of the datacenter's leader are missing.</summary>
    public bool IsSilent(string name, Instant now) => _board.SilenceOf(name, now) > SilenceMax;

    /// <inheritdoc cref="DatacenterContact.MayAnswer"/>
    public bool MayAnswer(string name, Instant askedAt, Instant now) =>
        GetContact(name, now).MayAnswer(askedAt, SilenceMax, SlotContact.SilentAfter, now);

    /// <inheritdoc cref="DatacenterContact.IsGone"/>
    public bool IsGone(string name, Instant now) => GetContact(name, now).IsGone;

    /// <summary>A datacenter that was removed from the cluster is one that was never heard.</summary>
    private DatacenterContact GetContact(string name, Instant now)
    {
        if (_topology.Datacenter(name) is not { } datacenter) return default;
        var view = _board.View(name, now);
        return new DatacenterContact(
            datacenter.Managers.Max(_board.HeardAt), _board.SilenceOf(name, now), view.IsFresh,
            IsAwaited(datacenter, now), view.HasNoWorkers, view.DiskTrouble is not null);
    }

    /// <summary>A gate that has not listened for long enough takes nobody for dead.</summary>
    private bool IsAwaited(DatacenterTopology datacenter, Instant now) =>
        now - _startedAt < _config.ManagerStaleness && !_board.Knows(datacenter);

    /// <summary>Tells operators if the datacenter came under high pressure, or recovered.</summary>
    private void RecordPressure(NodeId from, Message.ManagerHeartbeat heartbeat, Turn turn)
    {
        if (heartbeat.Resources is not { } told) return;
        var effects = new Outbox<PressureEffect> { Watcher = turn.Outbox.Watcher };
        _pressures[heartbeat.Datacenter].Step(new PressureInput(from, told), turn.Now, effects);
        foreach (var (isPressed, known) in effects)
            turn.Tell(new TelemetryEvent.DatacenterPressed(
                heartbeat.Datacenter, isPressed, known.CpuPressure, known.MemoryPressure));
    }

    /// <summary>What is known of a datacenter's resources; null if nothing is.</summary>
    public ClusterResources? ResourcesOf(string datacenter, Instant now) => _pressures[datacenter].At(now);

    /// <summary>Upper confidence bound of the round trip that the coordinates predict, in
    /// milliseconds.</summary>
    private double PredictRttMs(string name) =>
        _topology.Datacenter(name) is { } known ? PredictRttMs(known) : DatacenterCandidate.AbsentRttMs;

    private double PredictRttMs(DatacenterTopology datacenter)
    {
        var manager = _board.ManagerFor(datacenter, silences: 0);
        return _places.TryGetValue(manager, out var place) && _vivaldi.Samples > 0
            ? _vivaldi.Own.RttTo(place).UcbMs
            : DatacenterCandidate.AbsentRttMs;
    }
}
