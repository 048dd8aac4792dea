using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Times what spans several requests of one user: an iteration, and a step with its
/// redirects.</summary>
/// <remarks>Both count also if they fail. What the end of the load cuts off would make them look short, so it
/// does not count, except for an iteration that is longer already than all whole ones.</remarks>
internal struct IterationTimer
{
    // Takes the iteration under way; null if that does not count.
    private LoadMeter? _meter;
    private Instant? _lastEnd;
    private long _step;

    /// <summary>When the user's run or setup began.</summary>
    public Instant Began { get; private set; }

    public void Begin(LoadMeter? meter, Instant now) =>
        (_meter, Began, _lastEnd, _step) = (meter, now, null, 0);

    /// <summary>A request of the step has ended.</summary>
    public void Add(RequestTiming timing) => _step += timing.HadConnection ? timing.Elapsed : 0;

    /// <param name="traffic">Null for a step that follows no redirects.</param>
    public void EndStep(TrafficMeter? traffic, Instant at)
    {
        if (_step > 0) traffic?.Record(Phase.WithRedirects, _step);
        (_step, _lastEnd) = (0, at);
    }

    /// <summary>Only the first call for an iteration counts.</summary>
    /// <param name="cutAt">Null for a whole iteration.</param>
    public void EndRun(Instant? cutAt)
    {
        if (_meter is not null && (cutAt ?? _lastEnd) is { } end)
        {
            var (length, isWhole) = (Math.Max(0, (end - Began).Nanoseconds), cutAt is null);
            if (isWhole) _meter.LongestRun = Math.Max(_meter.LongestRun ?? 0, length);
            if (isWhole || length > _meter.LongestRun) _meter.Runs.Record(Phase.Run, length);
        }

        _meter = null;
    }
}
