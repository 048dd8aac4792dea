using System.Runtime.InteropServices;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Generator.Meters;

/// <summary>Counts the phases, statuses, connections and bytes sent of one step. Its <see cref="LoadMeter"/>
/// locks it.</summary>
internal sealed class TrafficMeter
{
    // A recorder is large, and most steps have only some of the phases.
    private HistogramRecorder?[] _phases = new HistogramRecorder?[TrafficStats.PhasesMax];
    private Dictionary<int, long> _statuses = [];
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
        if (timing.Status != 0) CollectionsMarshal.GetValueRefOrAddDefault(_statuses, timing.Status, out _)++;
    }

    public void Record(Phase phase, long nanoseconds) =>
        (_phases[(int)phase] ??= new HistogramRecorder()).Record(nanoseconds);

    public void Sent(long bytes) => _bytes += bytes;

    /// <summary>The same numbers, which others can read while this one goes on.</summary>
    public TrafficMeter Copy()
    {
        var copy = (TrafficMeter)MemberwiseClone();
        copy._phases = Array.ConvertAll(_phases, phase => phase?.Copy());
        copy._statuses = new Dictionary<int, long>(_statuses);
        return copy;
    }

    /// <param name="requests">That the step has made.</param>
    public TrafficStats ToStats(long requests) => new(
        requests,
        _connections,
        _bytes,
        [
            .. PhaseNames.All.Where(phase => _phases[(int)phase] is not null)
                .Select(phase => new PhaseStats(phase, _phases[(int)phase]!.ToHistogram())),
        ],
        StatusCount.Sum(_statuses.Select(status => new StatusCount(status.Key, status.Value))))
    {
        Resent = _resent,
    };
}
