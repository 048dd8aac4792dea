using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>What a gate has last heard of each datacenter, and what it routes by of its jobs' latencies, for
/// operators; decides nothing.</summary>
/// <param name="sloOf">What the gate routes by of a datacenter's latencies; asked on the gate's own
/// thread.</param>
/// <param name="silentAfter">Age of a heartbeat from which on its datacenter counts as silent.</param>
public sealed class ClusterMonitor(
    Topology topology, TimeProvider time, Func<string, Instant, SloView?> sloOf, Duration silentAfter)
{
    private readonly object _gate = new();
    private readonly Dictionary<string, (SloView Slo, long At)> _latencies = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (Message.ManagerHeartbeat Heartbeat, long At)> _newest =
        new(StringComparer.Ordinal);

    private readonly Dictionary<string, HealthSignals> _signals = new(StringComparer.Ordinal);
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The health signals of a datacenter; asked on the gate's own thread.</summary>
    public Func<string, Instant, HealthSignals>? SignalsOf { get; init; }

    /// <summary>Takes note of what the gate has heard of datacenters; other inputs are of no
    /// interest.</summary>
    /// <param name="now">The gate's time.</param>
    public void Observe(NodeInput input, Instant now)
    {
        if (input is not NodeInput.Received { Message: var message }) return;
        if (message is Message.ManagerHeartbeat) NoteLatencies(now);
        if (message is not Message.ManagerHeartbeat { IsPrimary: true } heartbeat) return;
        var signals = topology.Datacenter(heartbeat.Datacenter) is null
            ? null
            : SignalsOf?.Invoke(heartbeat.Datacenter, now);
        lock (_gate)
        {
            if (signals is not null) _signals[heartbeat.Datacenter] = signals;
            _newest[heartbeat.Datacenter] = (heartbeat, time.GetTimestamp());
            _changed.TrySetResult();
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Waits until what was heard satisfies a condition.</summary>
    public async Task UntilAsync(
        Func<IReadOnlyList<DatacenterStatus>, bool> condition, CancellationToken cancellation)
    {
        while (true)
        {
            Task changed;
            lock (_gate) changed = _changed.Task;
            if (condition(Datacenters)) return;
            await changed.WaitAsync(cancellation);
        }
    }

    /// <summary>Every configured datacenter, in the order of the topology.</summary>
    public IReadOnlyList<DatacenterStatus> Datacenters
    {
        get
        {
            lock (_gate)
            {
                return [.. topology.Datacenters.Select(dc => ViewOf(dc.Name))];
            }
        }
    }

    private DatacenterStatus ViewOf(string datacenter)
    {
        var latencies = LatenciesOf(datacenter);
        if (!_newest.TryGetValue(datacenter, out var seen))
            return new DatacenterStatus(datacenter, null, TimeSpan.Zero, latencies);
        var age = time.GetElapsedTime(seen.At);
        var isSilent = age > TimeSpan.FromMilliseconds(silentAfter.Milliseconds);
        return new DatacenterStatus(datacenter, seen.Heartbeat, age, latencies)
        {
            IsSilent = isSilent,
            Signals = isSilent ? null : _signals.GetValueOrDefault(datacenter),
        };
    }

    private void NoteLatencies(Instant now)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var known = sloOf(datacenter.Name, now);
            lock (_gate)
            {
                if (known is null) _latencies.Remove(datacenter.Name);
                else _latencies[datacenter.Name] = (known, time.GetTimestamp());
            }
        }
    }

    private SloView? LatenciesOf(string datacenter)
    {
        if (!_latencies.TryGetValue(datacenter, out var known)) return null;
        var since = Duration.FromNanoseconds(
            time.GetElapsedTime(known.At).Ticks * TimeSpan.NanosecondsPerTick);
        var slo = known.Slo;
        if (since > slo.Left) return null;
        var summary = slo.Summary with { Age = slo.Summary.Age + since };
        return slo with { Summary = summary, Left = slo.Left - since };
    }
}

/// <summary>What a gate knows of a datacenter.</summary>
/// <param name="Heartbeat">The newest of its primary manager; null when none arrived.</param>
/// <param name="Latencies">What jobs are routed by of its latencies, for as long as they are; else
/// null.</param>
public sealed record DatacenterStatus(
    string Name, Message.ManagerHeartbeat? Heartbeat, TimeSpan Age, SloView? Latencies)
{
    /// <summary>Nothing was heard for so long that the heartbeat says nothing of how it is.</summary>
    public bool IsSilent { get; init; }

    /// <summary>As of its last heartbeat; null without one, and while it is silent.</summary>
    public HealthSignals? Signals { get; init; }
}
