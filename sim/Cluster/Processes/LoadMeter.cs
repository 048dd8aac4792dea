using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>The measurements of a load process.</summary>
public sealed class LoadMeter
{
    private const int BytesOfResponse = 512;
    private const string Request = "GET http://target/?key=of-its-owner";

    private readonly SortedMap<string, long> _errors = [];
    private LatencyHistogram _succeeded = LatencyHistogram.Empty;
    private LatencyHistogram _failed = LatencyHistogram.Empty;

    /// <summary>Sent requests. Each is answered, times out or loses its connection.</summary>
    public long Requests { get; internal set; }

    public AttemptStats StatsAfter(Duration ran) => new(
        Requests,
        _errors.Values.Sum(),
        Dropped: Requests / 100,
        BytesReceived: _succeeded.Count * BytesOfResponse,
        _succeeded,
        [.. _errors.Select(error => new ErrorCount(error.Key, error.Value))])
    {
        Failed = _failed,
        Ran = ran,
        Failures = [.. _errors.Keys.Take(1).Select(kind => new FailureSample("", kind, default, Request))],
    };

    /// <summary>Adds the responses to further requests.</summary>
    internal void Take(TargetResponses responses)
    {
        IReadOnlyList<(long Microseconds, long Count)> late =
            responses.TimedOut > 0 ? [(responses.Timeout.Nanoseconds / 1000, responses.TimedOut)] : [];
        _succeeded = _succeeded.Merge(LatencyHistogram.From(responses.Succeeded));
        _failed = _failed.Merge(LatencyHistogram.From([.. responses.Refused, .. late]));
        Count("status 503", responses.Refused.Sum(response => response.Count));
        Count("timeout", responses.TimedOut);
        Count("no answer", responses.Unanswered);
    }

    private void Count(string error, long count)
    {
        if (count > 0) _errors[error] = _errors.GetValueOrDefault(error) + count;
    }
}
