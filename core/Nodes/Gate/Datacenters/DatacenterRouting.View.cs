using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <content>Datacenters as candidates for a job, and the newest routing decisions.</content>
public sealed partial class DatacenterRouting
{
    /// <summary>How many decisions are kept for explanations; the oldest are dropped.</summary>
    private const int DecisionsMax = 1024;

    private readonly LaneTable<JobId, RoutingDecision> _decisions = new(lanes: 1);

    /// <summary>After two missed heartbeats, the last known health of a datacenter no longer
    /// counts.</summary>
    public Duration SilenceMax => _config.Capacity.HeartbeatInterval * 2;

    /// <summary>Keeps the routing decision of a job.</summary>
    public void Remember(JobId job, RoutingDecision decision)
    {
        Forget(job);
        if (_decisions.Count == DecisionsMax) _decisions.Remove(_decisions.OldestIn(0));
        _decisions.Add(job, decision, 0);
    }

    /// <summary>The gate lost the group's lead before the job was committed, so another job may get this
    /// id.</summary>
    public void Forget(JobId job)
    {
        if (_decisions.Find(job) is var known and >= 0) _decisions.Remove(known);
    }

    /// <summary>The routing decision of a job; null if this gate did not decide it since its start, or it was
    /// dropped.</summary>
    public RoutingDecision? DecisionOf(JobId job) =>
        _decisions.Find(job) is var slot and >= 0 ? _decisions.ValueAt(slot) : null;

    /// <summary>What the router must know of a job.</summary>
    public static RoutingRequest RequestOf(JobSpec spec) =>
        RequestOf(spec, JobShape.Of(spec.Workflows).CoresAtOnce);

    /// <inheritdoc cref="RequestOf(JobSpec)"/>
    /// <param name="cores">Needed at once, in each of the job's datacenters.</param>
    private static RoutingRequest RequestOf(JobSpec spec, int cores)
    {
        var (count, preferred, only) = spec.Datacenters.AtStart();
        var hosts = RequestsOf(spec.Workflows).Select(RequestName.TargetOf).Distinct(StringComparer.Ordinal);
        return new(count, cores, preferred, only, [.. hosts]) { HasSlo = spec.Slo is not null };
    }

    /// <summary>The health signals of a datacenter now. Changes nothing.</summary>
    public HealthSignals SignalsOf(string datacenter, Instant now)
    {
        var anyJob = new RoutingRequest(1, 1, [], []);
        return CandidateOf(_topology.Datacenter(datacenter)!, anyJob, isPreview: true, now).Signals;
    }

    /// <summary>Cores that gates have dispatched there, and that no heartbeat shows yet.</summary>
    public long DebitedIn(string datacenter, Instant now) => _capacity.DebitedIn(_names[datacenter], now);

    /// <summary>Whether a waiting slot may move to another datacenter that has cores for it. If the job
    /// prefers only the first one, the shorter wait must be worth it.</summary>
    /// <param name="wait">Time waited so far plus the expected wait.</param>
    public bool MayLeave(JobSpec spec, string from, string to, int cores, Duration wait, Instant now)
    {
        if (!_config.Capacity.IsSpilloverEnabled) return false;
        var preferred = spec.Datacenters.Preferred;
        if (!preferred.Contains(from) || preferred.Contains(to)) return true;
        var home = CandidateOf(from);
        var full = home.Capacity with { AvailableCores = 0, EstimatedWait = wait, IsFresh = true };
        return SpilloverEvaluator.Evaluate(
            _config.Capacity, cores, home with { Capacity = full }, [CandidateOf(to)]).ShouldSpill;

        // Only cores and distance count here; health was judged when the job was routed.
        SpilloverCandidate CandidateOf(string name) => new(
            _capacity.View(_names[name], cores, DatacenterHealth.Healthy, now, isKept: false),
            RttMsOf(_topology.Datacenter(name)!));
    }

    private RoutingView ViewOf(RoutingRequest request, bool isPreview, Instant now)
    {
        DatacenterCandidate[] candidates =
            [.. _topology.Datacenters.Select(dc => CandidateOf(dc, request, isPreview, now))];
        return new RoutingView(
            candidates, RoutingView.IsBootstrapping(_vivaldi.Samples, _vivaldi.Own.Error));
    }

    private DatacenterCandidate CandidateOf(
        DatacenterTopology datacenter, RoutingRequest request, bool isPreview, Instant now)
    {
        var name = _names[datacenter.Name];
        var heard = _board.View(datacenter.Name, now);
        var capacity = _capacity.View(
            name, request.CoresRequired, DatacenterHealth.Healthy, now, isKept: !isPreview);
        var resources = ResourcesOf(datacenter.Name, now);
        var isPressed = resources is not null && _pressures[datacenter.Name].IsPressed;
        var (blamed, broken) = _slo.HealthOf(datacenter.Name, now);
        var signals = new HealthSignals(
            HealthOf(datacenter, heard, capacity.AvailableCores, resources, now),
            isPressed ? new HealthVerdict(DatacenterHealth.Busy, HealthReason.Resources) : default,
            broken,
            resources is null || heard.Workers == 0 ? null : PredictionOf(resources, blamed));
        var verdict = signals.Hard;
        return new DatacenterCandidate(
            name,
            capacity with { Health = verdict.Health },
            verdict.Reason,
            !heard.IsFresh || !_board.IsAnyHeardSince(datacenter, now - SilenceMax),
            datacenter.Managers.Count,
            datacenter.Managers.Count(manager => IsShut(manager, now)),
            RttMsOf(datacenter))
        {
            SloLevel = _slo.ViewOf(datacenter.Name, now)?.Level,
            Targets = _slo.StandingOf(datacenter.Name, request.Targets, now),
            Signals = signals,
        };
    }

    private SloPrediction? PredictionOf(ClusterResources resources, SlowRatios blamed)
    {
        var (cpu, memory, used) = (resources.CpuPressure, resources.MemoryPressure, resources.Used);
        var score = ResourceAwareSloPredictor.Predict(
            _config.Slo,
            blamed,
            new ResourcePressure(cpu, Pressure.Of(used.CpuDeviation, 100.0 * resources.Cores)),
            new ResourcePressure(memory, Pressure.Of(used.MemoryDeviation, resources.MemoryTotalBytes)));
        return score is { } predicted ? new SloPrediction(predicted, cpu, memory) : null;
    }

    /// <summary>Whether a manager gets no new jobs. With a half-open circuit it gets some only if it was
    /// heard after the circuit opened. Until then, repeated older requests test it.</summary>
    private bool IsShut(NodeId manager, Instant now)
    {
        var circuit = _circuits[manager];
        return circuit.StateAt(now) switch
        {
            CircuitState.Closed => false,
            CircuitState.Open => true,
            CircuitState.HalfOpen => !_board.IsHeardSince(manager, circuit.OpenedAt!.Value),
        };
    }

    /// <summary>Whether a datacenter is silent, or has no workers.</summary>
    public bool IsGone(string name, Instant now) => _board.View(name, now) is { IsFresh: true } view
        ? view is { Workers: 0, IsGathering: false }
        : !IsAwaited(_topology.Datacenter(name)!, now);

    /// <summary>A gate that has not listened for long enough takes nobody for dead.</summary>
    private bool IsAwaited(DatacenterTopology datacenter, Instant now) =>
        now - _startedAt < _config.ManagerStaleness && !_board.Knows(datacenter);

    private HealthVerdict HealthOf(
        DatacenterTopology datacenter,
        DatacenterView heard,
        int availableCores,
        ClusterResources? resources,
        Instant now)
    {
        var alive = _board.AliveManagers(datacenter, now);
        if (!heard.IsFresh)
        {
            return alive > 0 || IsAwaited(datacenter, now)
                ? new HealthVerdict(DatacenterHealth.Degraded, HealthReason.NotHeard)
                : new HealthVerdict(DatacenterHealth.Unhealthy, HealthReason.NoAliveManager);
        }

        if (heard.IsGathering) return new HealthVerdict(DatacenterHealth.Degraded, HealthReason.Gathering);
        var overBudget = Math.Min(resources?.OverBudget ?? 0, heard.Workers);
        return DatacenterHealthClassifier.Classify(
            datacenter.Managers.Count, alive, heard.Workers, heard.Workers - overBudget, availableCores);
    }

    /// <summary>Takes the resources of a heartbeat. Returns an event if the datacenter came under high
    /// pressure or recovered.</summary>
    public TelemetryEvent.DatacenterPressed? TakePressure(
        NodeId from, Message.ManagerHeartbeat heartbeat, Instant now)
    {
        if (heartbeat.Resources is not { } told) return null;
        var pressure = _pressures[heartbeat.Datacenter];
        var before = pressure.IsPressed;
        pressure.Observe(from, told, now);
        if (pressure.IsPressed == before) return null;
        var known = pressure.At(now)!;
        return new TelemetryEvent.DatacenterPressed(
            heartbeat.Datacenter, pressure.IsPressed, known.CpuPressure, known.MemoryPressure);
    }

    /// <summary>What is known of a datacenter's resources; null if nothing is.</summary>
    public ClusterResources? ResourcesOf(string datacenter, Instant now) => _pressures[datacenter].At(now);

    /// <summary>Upper confidence bound of the round trip that the coordinates predict, in
    /// milliseconds.</summary>
    private double RttMsOf(DatacenterTopology datacenter)
    {
        var manager = _board.ManagerFor(datacenter, silences: 0);
        return _places.TryGetValue(manager, out var place) && _vivaldi.Samples > 0
            ? _vivaldi.Own.RttTo(place).UcbMs
            : DatacenterCandidate.AbsentRttMs;
    }

    private void CheckDecisions()
    {
        _decisions.CheckInvariants();
        Invariant.Holds(_decisions.Count <= DecisionsMax);
    }
}
