using Hyperscale.Det.Measurement;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Shell.Generator.Meters;

/// <summary>Counts the requests of one step and its checks. Its <see cref="LoadMeter"/> locks it.</summary>
internal sealed class StepMeter(StepSpec step, StepRole role = StepRole.Load)
{
    private HistogramRecorder _succeeded = new();
    private HistogramRecorder _failed = new();
    private long[] _failedChecks = new long[step.Checks.Count];
    private long _checked;
    private long _requests;
    private long _errors;
    private long _bytes;

    public StepRole Role => role;

    public TrafficMeter Traffic { get; private set; } = new();

    public void Answer(long nanoseconds, long bytes)
    {
        _requests++;
        _bytes += bytes;
        _succeeded.Record(nanoseconds);
    }

    /// <param name="nanoseconds">Null if it has no latency.</param>
    public void Fail(long? nanoseconds, long bytes)
    {
        Unanswered(bytes);
        _errors++;
        if (nanoseconds is { } latency) _failed.Record(latency);
    }

    public void Unanswered(long bytes) => (_requests, _bytes) = (_requests + 1, _bytes + bytes);

    public void Check(ulong failed)
    {
        _checked++;
        for (var i = 0; i < _failedChecks.Length; i++)
            if ((failed & (1UL << i)) != 0) _failedChecks[i]++;
    }

    /// <summary>The same numbers, which others can read while this one goes on.</summary>
    public StepMeter Copy()
    {
        var copy = (StepMeter)MemberwiseClone();
        (copy._succeeded, copy._failed) = (_succeeded.Copy(), _failed.Copy());
        copy._failedChecks = [.. _failedChecks];
        copy.Traffic = Traffic.Copy();
        return copy;
    }

    public StepStats ToStats() =>
        new(step.Name, _requests, _errors, _bytes, _succeeded.ToHistogram(), _failed.ToHistogram())
        {
            Traffic = Traffic.ToStats(_requests),
        };

    public IEnumerable<CheckCount> ToChecks() => step.Checks.Select((check, i) =>
        new CheckCount(step.Name, check.Name, _checked - _failedChecks[i], _failedChecks[i]));
}
