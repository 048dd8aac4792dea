using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Counts the requests of one step and its checks.</summary>
internal sealed class StepMeter(
    StepSpec step, StepRole role, HistogramRecorder succeeded, HistogramRecorder failed, TrafficMeter traffic)
{
    private long[] _failedChecks = new long[step.Checks.Count];
    private long _checked;
    private long _requests;
    private long _errors;
    private long _bytes;
    private long _excusedImages;
    private RedirectOnset _onset;

    // Only a copy has it.
    private Timeline _timeline = Timeline.Empty;

    public StepMeter(StepSpec step, StepRole role)
        : this(step, role, new(), new(), new())
    {
    }

    public StepRole Role => role;

    public bool IsLoad => role == StepRole.Load;

    /// <inheritdoc cref="StepStats.Held"/>
    public long? Held { get; set; } = step.Poll is null ? null : 0;

    public TrafficMeter Traffic => traffic;

    /// <summary>Null if it has no timeline of its own.</summary>
    public TimelineRecorder? Recorder { get; set; }

    /// <param name="at">Nanoseconds since the load began, as in the other methods.</param>
    public void Respond(Duration latency, long bytes, long at)
    {
        Count(bytes, at, isError: false, latency);
        succeeded.Record(latency.Nanoseconds);
    }

    public void Fail(Duration? latency, long bytes, long at)
    {
        Count(bytes, at, isError: true, latency);
        _errors++;
        if (latency is { } known) failed.Record(known.Nanoseconds);
    }

    public void Unanswered(long bytes, long at) => Count(bytes, at, isError: false, latency: null);

    public void Time(RequestTiming timing)
    {
        traffic.Take(timing);
        if (timing.Status != 0) _onset.See(StatusCount.IsRedirect(timing.Status));
    }

    /// <summary>One of its errors is an image that a page can do without.</summary>
    public void ExcuseImage() => _excusedImages++;

    public void Check(ulong failures)
    {
        _checked++;
        for (var i = 0; i < _failedChecks.Length; i++)
            if ((failures & (1UL << i)) != 0) _failedChecks[i]++;
    }

    /// <summary>The same numbers, which others can read while this one goes on.</summary>
    public StepMeter Copy(long at) => new(step, role, succeeded.Copy(), failed.Copy(), Traffic.Copy())
    {
        _failedChecks = [.. _failedChecks],
        _checked = _checked,
        _requests = _requests,
        _errors = _errors,
        _bytes = _bytes,
        _excusedImages = _excusedImages,
        _onset = _onset,
        _timeline = Recorder?.ToTimeline(at) ?? Timeline.Empty,
        Held = Held,
    };

    public StepStats ToStats() =>
        new(step.Name, _requests, _errors, _bytes, succeeded.ToHistogram(), failed.ToHistogram())
        {
            Traffic = Traffic.ToStats(_requests) with { UnexpectedRedirects = CountUnexpectedRedirects() },
            BrokenAssets = role == StepRole.Assets ? _errors - _excusedImages : 0,
            Held = Held,
            Timeline = _timeline,
        };

    public IEnumerable<CheckCount> ToChecks() => step.Checks.Select((check, i) =>
        new CheckCount(step.Name, check.Name, _checked - _failedChecks[i], _failedChecks[i]));

    private long CountUnexpectedRedirects()
    {
        if (!IsLoad || step.AcceptsRedirects) return 0;
        var wantsPage = step.Request is { Method: "GET" or "HEAD", Redirects: 0, Click: null };
        if (wantsPage) return _onset.Redirects;

        // A form, or a step that follows them, may always get redirects. If they begin during the load,
        // sessions are lost. But a polling loop can end with one.
        var haveBegunLate = _onset.HasBegunLate(areFollowed: step.Request.Redirects > 0);
        return haveBegunLate && step.Poll is null ? _onset.Redirects : 0;
    }

    private void Count(long bytes, long at, bool isError, Duration? latency)
    {
        (_requests, _bytes) = (_requests + 1, _bytes + bytes);
        Recorder?.Request(at, isError, latency?.Nanoseconds);
    }
}
