using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers.Beliefs;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>What the workers of a datacenter really use, in percent.</summary>
internal sealed record ModelUse(int Cpu, int Memory)
{
    public static readonly ModelUse Low = new(10, 10);
}

/// <summary>A job in a datacenter.</summary>
/// <param name="Overhead">What the datacenter adds to it.</param>
internal sealed record ModelJob(
    JobId Id, JobSpec Spec, int Gate, ModelDatacenter Place, Instant Sent, Duration Overhead)
{
    public (JobId, int) Slot => (Id, 0);

    public WorkflowSpec Work => Spec.Workflows[0];

    public Instant Start { get; set; } = Instant.Never;

    public Instant End => Start == Instant.Never ? Instant.Never : Start + Work.Duration;

    public bool Fails { get; init; }

    public (long, Instant) Dispatch => (Id.Op, Sent);

    public string Request => RequestName.Of(Work.Http!.Method, Work.Http.Url);

    public LatencySlo? Wanted => Spec.Slo is { } slo ? new(slo.P50Ms, slo.P95Ms, slo.P99Ms) : null;

    /// <summary>Its result, as the target answers its datacenter at the end.</summary>
    public Message.SlotFinished Finish(Instant now)
    {
        var (latency, failed) = Place.Answer();
        var request = RequestLatency.Of(
            Request, Wanted ?? default, LatencyObservation.Of(latency.ToDigest()), failed,
            (now - Start, Duration.Longer(now - End, Duration.Zero)), GateConfig.Default.Slo);
        var state = Place.IsRefused ? AttemptState.Failed : AttemptState.Completed;
        var result = new WorkflowResult(0, 1, "worker", new(state, "", 0, AttemptStats.None, default));
        var outcome = new SlotOutcome(Place.IsRefused ? SlotState.Failed : SlotState.Completed, "", [result]);
        return new Message.SlotFinished(new SlotKey(Id, 0, 1), outcome) { Requests = [request] };
    }
}

/// <param name="Truth">Null unless the manager leads.</param>
internal sealed record ModelHeartbeat(
    ModelDatacenter Datacenter, NodeId From, Message.ManagerHeartbeat Message, ModelBeat? Truth);

/// <summary>A datacenter with one worker, one queue and one distance. It tells the truth, or nothing.
/// </summary>
internal sealed class ModelDatacenter(string name, int cores, int managers, Duration roundTrip, ulong seed)
{
    private const int UsualLatencyMicroseconds = 20_000;

    private static readonly Duration UsualOverhead = Duration.FromMilliseconds(100);
    private static readonly SloConfig Slo = GateConfig.Default.Slo;

    private readonly Vivaldi _place = new(NodeId.Of($"{name}/manager"), seed);
    private readonly uint[] _starts = [.. Enumerable.Repeat(1U, managers)];
    private readonly long[] _versions = new long[managers];
    private readonly SortedDictionary<NodeId, StateVersion> _resourceVersions = [];
    private RequestLatencies _latencies = new(Slo);
    private long _beats;
    private long _view;
    private NodeId? _dead;
    private Instant _gathersUntil;

    public string Name => name;

    public DatacenterTopology Topology { get; } =
        new(name, [.. Enumerable.Range(0, managers).Select(i => NodeId.Of($"{name}/manager-{i}"))]);

    public NodeId Leader => Topology.Managers[(int)(_view % managers)];

    /// <summary>Whether its managers get each other's resource views.</summary>
    public bool ManagersGossip { get; init; }

    /// <summary>How often its managers have got new disks.</summary>
    public int Disks { get; private set; }

    public ModelUse Use { get; set; } = ModelUse.Low;

    public int Cores { get; private set; } = cores;

    /// <summary>Until their results have reached the gate.</summary>
    public List<ModelJob> Jobs { get; } = [];

    public Duration Overhead { get; set; } = UsualOverhead;

    /// <summary>How many times slower than usual the target answers it.</summary>
    public int Slowness { get; set; } = 1;

    /// <summary>Whether the target refuses all its requests.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Whether the target has ever been worse for it than for another one.</summary>
    public bool WasSlower { get; set; }

    public bool IsSilent { get; set; }

    public int FreeAt(Instant now) => Jobs.Exists(job => job.Start == Instant.Never)
        ? 0
        : Math.Max(0, Cores - RunningAt(now).Sum(job => job.Work.Cores));

    /// <summary>It is well from now on, and has no jobs and many cores.</summary>
    public void Renew()
    {
        Jobs.Clear();
        IsSilent = false;
        Overhead = UsualOverhead;
        (Slowness, IsRefused) = (1, false);
        Cores = 64;
        Use = ModelUse.Low;
    }

    /// <param name="staysDown">Whether the old leader is down until the next change.</param>
    public void RestartLeader(bool staysDown, Instant gathersUntil)
    {
        _dead = staysDown && managers > 1 ? Leader : null;
        _starts[_view % managers]++;
        _versions[_view % managers] = 0;
        _view++;
        _gathersUntil = gathersUntil;
        _latencies = new RequestLatencies(Slo);
    }

    /// <summary>Its managers count their starts and views anew.</summary>
    public void ReplaceDisks()
    {
        Disks++;
        Array.Fill(_starts, 1U);
        Array.Clear(_versions);
        _view = 0;
        _dead = null;
        _latencies = new RequestLatencies(Slo);
    }

    public void StartWhatFits(Instant now)
    {
        foreach (var job in Jobs.Where(job => job.Start == Instant.Never))
        {
            if (RunningAt(now).Sum(other => other.Work.Cores) + job.Work.Cores > Cores) return;
            job.Start = now;
        }
    }

    /// <summary>One from each manager that is up.</summary>
    public List<ModelHeartbeat> CreateHeartbeats(Instant now)
    {
        var truth = new ModelBeat(++_beats, Disks, _view, FreeAt(now), now < _gathersUntil, now);
        var heartbeats = new List<ModelHeartbeat>();
        foreach (var (i, manager) in Topology.Managers.Index().Where(one => one.Item != _dead))
        {
            var boot = new BootId(((ulong)((Disks * managers) + i) << 32) | _starts[i]);
            var message = new Message.ManagerHeartbeat(
                name, boot, ++_versions[i], manager == Leader, _view, 1, Cores, Cores, Cores, 0)
            {
                Resources = CreateResources(manager),
                Coordinate = _place.Own,
                Rtt = roundTrip,
            };
            heartbeats.Add(manager == Leader
                ? new ModelHeartbeat(this, manager, AddWork(message, truth, now), truth)
                : new ModelHeartbeat(this, manager, message, null));
        }

        return heartbeats;
    }

    /// <summary>What the target makes of a thousand requests.</summary>
    public (LatencyDigest Succeeded, long Failed) Answer() => IsRefused
        ? (LatencyDigest.Empty, 1000)
        : (LatencyDigest.From([(UsualLatencyMicroseconds * Slowness, 1000)]), 0);

    public void OnEchoed(NodeId gate, Message.HeartbeatEchoed echo) =>
        _place.Observe(gate, echo.Coordinate, roundTrip);

    private ClusterResources CreateResources(NodeId manager)
    {
        if (!ManagersGossip) _resourceVersions.Clear();
        _resourceVersions[manager] = new StateVersion(1, _beats);
        return new ClusterResources(
            new VersionVector([.. _resourceVersions.Select(one => (one.Key, one.Value))]), Workers: 1,
            OverBudget: 0, Cores, new ResourceUsage(Use.Cpu * Cores, 0, Use.Memory << 20, 0), 100 << 20);
    }

    private Message.ManagerHeartbeat AddWork(Message.ManagerHeartbeat message, ModelBeat truth, Instant now)
    {
        foreach (var job in RunningAt(now)) Measure(job, now);
        var told = new Outbox<LatencyEffect>();
        _latencies.Step(new LatencyInput.HeartbeatDue(), now, told);
        return message with
        {
            CoresFree = truth.Free,
            Free = CoresByWorker.Of([truth.Free]),
            Capacity = truth.IsGathering ? null : DescribeWork(now),
            Slo = told[0].Latencies,
        };
    }

    /// <summary>As a manager whose queue is too long to play.</summary>
    private HeartbeatCapacity DescribeWork(Instant now)
    {
        List<CoreNeed> waiting =
        [
            .. Jobs.Where(job => job.Start == Instant.Never)
                .Select(job => new CoreNeed(job.Work.Cores) { Length = job.Work.Duration }),
        ];
        var running = RunningAt(now).ToList();
        return default(WaitingWork).Add(waiting).ToHeartbeat(
            running.Sum(job => (job.End - now).Milliseconds * job.Work.Cores / 1000),
            running.Select(job => job.End - now).DefaultIfEmpty().Min());
    }

    private IEnumerable<ModelJob> RunningAt(Instant now) =>
        Jobs.Where(job => job.Start <= now && now < job.End);

    private void Measure(ModelJob job, Instant now)
    {
        if (job.Wanted is { } wanted)
            _latencies.Step(new LatencyInput.Measured(job.Request, wanted, Answer().Succeeded), now, new());
    }
}
