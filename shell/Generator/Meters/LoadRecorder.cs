using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.WorkloadPipe;
using Hyperscale.Det.Slo;

namespace Hyperscale.Det.Shell.Generator.Meters;

/// <summary>Adds up what the loops of a load count.</summary>
/// <param name="steps">None for a load of one request.</param>
/// <param name="makeWatch">For each loop; null if nobody looks at single requests.</param>
/// <param name="roleOf">By the index of a step; null if all are load.</param>
internal sealed class LoadRecorder(
    ILoadHost host,
    int loops,
    IReadOnlyList<StepSpec> steps,
    Func<RequestWatch>? makeWatch = null,
    Func<int, StepRole>? roleOf = null)
{
    private readonly LoadMeter[] _meters =
        [.. Enumerable.Range(0, loops).Select(_ => MeterOf(host, steps, makeWatch?.Invoke(), roleOf))];

    private long _began = long.MaxValue;

    /// <summary>Takes what does not count.</summary>
    public LoadMeter Ignored { get; } = MeterOf(host, steps, null, roleOf);

    public LoadMeter this[int loop] => _meters[loop];

    /// <summary>What is measured counts from an instant of the monotonic clock, which can be to
    /// come.</summary>
    public void Begin(long at)
    {
        Interlocked.Exchange(ref _began, at);
        var ahead = at - host.Nanoseconds;
        var wall = new WallTime(host.Wall.UnixMilliseconds + (ahead / 1_000_000));
        foreach (var meter in _meters) meter.Begin(wall, at);
    }

    /// <summary>What was measured so far; what it tells as recent is not recent any more.</summary>
    public MeasuredLoad Snapshot()
    {
        var recent = new TDigest();
        var parts = _meters.Select(meter => meter.Snapshot(recent)).ToList();
        var ran = Math.Max(0, host.Nanoseconds - Interlocked.Read(ref _began));
        var sum = RunStats.Sum(parts) with { Ran = Duration.FromNanoseconds(ran) };
        return new MeasuredLoad(sum, LatencyDigest.Of(recent));
    }

    private static LoadMeter MeterOf(
        ILoadHost host, IReadOnlyList<StepSpec> steps, RequestWatch? watch, Func<int, StepRole>? roleOf) =>
        new(
            host, [.. steps.Select((step, i) => new StepMeter(step, roleOf?.Invoke(i) ?? StepRole.Load))],
            watch);
}
