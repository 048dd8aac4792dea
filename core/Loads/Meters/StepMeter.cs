using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Loads.Meters;

/// <summary>Counts the requests of one step and its checks.</summary>
internal sealed class StepMeter(
    StepSpec step, HistogramRecorder succeeded, HistogramRecorder failed, TrafficMeter traffic)
{
    private long[] _failedChecks = new long[step.Checks.Count];
    private long _checked;
    private long _requests;
    private long _errors;
    private long _bytes;

    public StepMeter(StepSpec step)
        : this(step, new(), new(), new())
    {
    }

    public bool IsSetup => step.IsSetup;

    /// <inheritdoc cref="StepStats.Held"/>
    public long? Held { get; set; } = step.Poll is null ? null : 0;

    public TrafficMeter Traffic => traffic;

    public void Answer(Duration latency, long bytes)
    {
        _requests++;
        _bytes += bytes;
        succeeded.Record(latency.Nanoseconds);
    }

    public void Fail(Duration? latency, long bytes)
    {
        Unanswered(bytes);
        _errors++;
        if (latency is { } known) failed.Record(known.Nanoseconds);
    }

    public void Unanswered(long bytes) => (_requests, _bytes) = (_requests + 1, _bytes + bytes);

    public void Check(ulong failures)
    {
        _checked++;
        for (var i = 0; i < _failedChecks.Length; i++)
            if ((failures & (1UL << i)) != 0) _failedChecks[i]++;
    }

    /// <summary>The same numbers, which others can read while this one goes on.</summary>
    public StepMeter Copy() => new(step, succeeded.Copy(), failed.Copy(), Traffic.Copy())
    {
        _failedChecks = [.. _failedChecks],
        _checked = _checked,
        _requests = _requests,
        _errors = _errors,
        _bytes = _bytes,
        Held = Held,
    };

    public StepStats ToStats() =>
        new(step.Name, _requests, _errors, _bytes, succeeded.ToHistogram(), failed.ToHistogram())
        {
            Traffic = Traffic.ToStats(_requests),
            Held = Held,
        };

    public IEnumerable<CheckCount> ToChecks() => step.Checks.Select((check, i) =>
        new CheckCount(step.Name, check.Name, _checked - _failedChecks[i], _failedChecks[i]));
}
