using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Counts the phases, statuses, connections and bytes sent of one step.</summary>
internal sealed class TrafficMeter
{
    // A recorder is large, and most steps have only some of the phases.
    private HistogramRecorder?[] _phases = new HistogramRecorder?[PhaseNames.Timed.Length];
    private SortedMap<int, long> _statuses = [];
    private long _connections;
    private long _bytes;
    private long _resent;

    public void Take(RequestTiming timing)
    {
        for (var phase = Phase.Lookup; phase <= Phase.Receiving; phase++)
            if (timing.LengthOf(phase) is not RequestTiming.None and var length) Record(phase, length);
        _connections += timing.NewConnections;
        if (timing.IsResent) _resent++;
        _bytes += timing.BytesSent;
        if (timing.Status != 0) _statuses[timing.Status] = _statuses.GetValueOrDefault(timing.Status) + 1;
    }

    public void Record(Phase phase, long nanoseconds) =>
        (_phases[(int)phase] ??= new HistogramRecorder()).Record(nanoseconds);

    public void Sent(long bytes) => _bytes += bytes;

    /// <summary>The same numbers, which others can read while this one goes on.</summary>
    public TrafficMeter Copy() => new()
    {
        _phases = [.. _phases.Select(phase => phase?.Copy())],
        _statuses = new SortedMap<int, long>(_statuses),
        _connections = _connections,
        _bytes = _bytes,
        _resent = _resent,
    };

    /// <param name="requests">That the step has made.</param>
    public TrafficStats ToStats(long requests) => new(
        requests,
        _connections,
        _bytes,
        StatsOf(PhaseNames.All),
        StatusCount.Sum(_statuses.Select(status => new StatusCount(status.Key, status.Value))))
    {
        Resent = _resent,
        Spans = StatsOf(PhaseNames.Spans),
    };

    private List<PhaseStats> StatsOf(IEnumerable<Phase> phases) =>
    [
        .. phases.Where(phase => _phases[(int)phase] is not null)
            .Select(phase => new PhaseStats(phase, _phases[(int)phase]!.ToHistogram())),
    ];
}
