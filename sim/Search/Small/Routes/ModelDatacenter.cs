using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>A job in a datacenter.</summary>
/// <param name="Overhead">What the datacenter adds to it.</param>
internal sealed record ModelJob(JobId Id, JobSpec Spec, Instant Sent, Duration Overhead)
{
    public WorkflowSpec Work => Spec.Workflows[0];

    public Instant Start { get; set; } = Instant.Never;

    public Instant End => Start == Instant.Never ? Instant.Never : Start + Work.Duration;

    public bool Fails { get; init; }
}

/// <summary>A datacenter with one worker, one queue and one distance. It tells the truth, or nothing.
/// </summary>
internal sealed class ModelDatacenter(string name, int cores, Duration roundTrip, ulong seed)
{
    private const int UsualLatencyMicroseconds = 20_000;

    private static readonly Duration UsualOverhead = Duration.FromMilliseconds(100);
    private static readonly BootId Boot = new(1);
    private static readonly SloConfig Slo = GateConfig.Default.Slo;

    private readonly Vivaldi _place = new(NodeId.Of($"{name}/manager"), seed);
    private readonly RequestLatencies _latencies = new(Slo);
    private long _version;

    public string Name => name;

    public DatacenterTopology Topology { get; } = new(name, [NodeId.Of($"{name}/manager")]);

    public NodeId Manager => Topology.Managers[0];

    public int Cores { get; private set; } = cores;

    /// <summary>Until their results have reached the gate.</summary>
    public List<ModelJob> Jobs { get; } = [];

    public Duration Overhead { get; set; } = UsualOverhead;

    /// <summary>How many times slower than usual the target answers it.</summary>
    public int Slowness { get; set; } = 1;

    /// <summary>Whether the target has ever been slower for it than for another one.</summary>
    public bool WasSlower { get; set; }

    public Instant? SilentSince { get; set; }

    public int FreeAt(Instant now) => Jobs.Exists(job => job.Start == Instant.Never)
        ? 0
        : Math.Max(0, Cores - RunningAt(now).Sum(job => job.Work.Cores));

    /// <summary>It is well from now on, and has no jobs and many cores.</summary>
    public void Renew()
    {
        Jobs.Clear();
        (SilentSince, Overhead, Slowness, Cores) = (null, UsualOverhead, 1, 64);
    }

    public void StartWhatFits(Instant now)
    {
        foreach (var job in Jobs.Where(job => job.Start == Instant.Never))
        {
            if (RunningAt(now).Sum(other => other.Work.Cores) + job.Work.Cores > Cores) return;
            job.Start = now;
        }
    }

    public Message.ManagerHeartbeat Heartbeat(Instant now)
    {
        foreach (var job in RunningAt(now).Where(job => job.Spec.Slo is not null)) Measure(job, now);
        List<ActiveDispatch> active = [.. RunningAt(now).Select(job =>
            new ActiveDispatch(job.Id, 0, Manager, job.Work.Cores, job.Start, job.Work.Duration, default))];
        List<PendingWorkflow> pending = [.. Jobs.Where(job => job.Start == Instant.Never)
            .Select(job => new PendingWorkflow(job.Work.Cores, job.Work.Duration))];
        var told = new Outbox<LatencyEffect>();
        _latencies.Step(new LatencyInput.HeartbeatDue(), now, told);
        return new(
            name, Boot, ++_version, IsPrimary: true, View: 1, 1, Cores, FreeAt(now), Cores, pending.Count)
        {
            Capacity = HeartbeatCapacity.Of(Cores, active, pending, now),
            Slo = ((LatencyEffect.TellGates)told[0]).Latencies,
            Coordinate = _place.Own,
            Rtt = roundTrip,
        };
    }

    public void OnEchoed(NodeId gate, Message.HeartbeatEchoed echo) =>
        _place.Observe(gate, echo.Coordinate, roundTrip);

    private IEnumerable<ModelJob> RunningAt(Instant now) =>
        Jobs.Where(job => job.Start <= now && now < job.End);

    private void Measure(ModelJob job, Instant now)
    {
        var (slo, http) = (job.Spec.Slo!, job.Work.Http!);
        var bucket = (now - job.Start).Nanoseconds / Slo.WindowDuration.Nanoseconds;
        var latency = LatencyDigest.From([(UsualLatencyMicroseconds * Slowness, 1000)]);
        var measured = new LatencyInput.Measured(
            new AttemptKey(new SlotKey(job.Id, 0, 1), 0, 1), RequestName.Of(http.Method, http.Url),
            new LatencySlo(slo.P50Ms, slo.P95Ms, slo.P99Ms), _version, new LatencyBucket(bucket, latency));
        _latencies.Step(measured, now, new());
    }
}
