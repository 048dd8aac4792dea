using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>The measurements of a load process.</summary>
public sealed class LoadMeter
{
    private const int BytesOfAnswer = 512;
    private const string Request = "GET http://target/?key=of-its-owner";

    private readonly SortedMap<string, long> _errors = [];
    private LatencyHistogram _succeeded = LatencyHistogram.Empty;
    private LatencyHistogram _failed = LatencyHistogram.Empty;

    /// <summary>Sent requests. Each is answered, times out or loses its connection.</summary>
    public long Requests { get; internal set; }

    public RunStats StatsAfter(Duration ran) => new(
        Requests,
        _errors.Values.Sum(),
        Dropped: Requests / 100,
        BytesReceived: _succeeded.Count * BytesOfAnswer,
        _succeeded,
        [.. _errors.Select(error => new ErrorCount(error.Key, error.Value))])
    {
        Failed = _failed,
        Ran = ran,
        Failures = [.. _errors.Keys.Take(1).Select(kind => new FailureSample("", kind, default, Request))],
    };

    /// <summary>Adds the answers to further requests.</summary>
    /// <returns>Latencies for judging datacenters: of successes and timeouts.</returns>
    internal LatencyDigest Take(TargetAnswers answers)
    {
        IReadOnlyList<(long Microseconds, long Count)> late =
            answers.TimedOut > 0 ? [(answers.Timeout.Nanoseconds / 1000, answers.TimedOut)] : [];
        _succeeded = _succeeded.Merge(LatencyHistogram.From(answers.Succeeded));
        _failed = _failed.Merge(LatencyHistogram.From([.. answers.Refused, .. late]));
        Count("status 503", answers.Refused.Sum(answer => answer.Count));
        Count("timeout", answers.TimedOut);
        Count("no answer", answers.Unanswered);
        return LatencyDigest.From([.. answers.Succeeded, .. late]);
    }

    private void Count(string error, long count)
    {
        if (count > 0) _errors[error] = _errors.GetValueOrDefault(error) + count;
    }
}
