namespace Hyperscale.Det.Testing;

/// <summary>The requests of a job, or of a part of it. A latency is null if none was measured.</summary>
public sealed class LoadNumbers
{
    internal LoadNumbers() { }

    /// <summary>Requests that ended, including the errors.</summary>
    public long Requests { get; internal init; }

    /// <summary>Requests that failed.</summary>
    public long Errors { get; internal init; }

    /// <summary>The requests, divided by the time of the load.</summary>
    public double RequestsPerSecond { get; internal init; }

    /// <summary>The median latency.</summary>
    public TimeSpan? P50 { get; internal init; }

    /// <summary>The 95th percentile of the latency.</summary>
    public TimeSpan? P95 { get; internal init; }

    /// <summary>The 99th percentile of the latency.</summary>
    public TimeSpan? P99 { get; internal init; }

    /// <summary>The longest latency.</summary>
    public TimeSpan? Max { get; internal init; }

    /// <summary>Whether load may have run that was never reported. The counts then mean nothing.</summary>
    public bool IsUnknown { get; internal init; }

    /// <summary>The share of requests that failed, from 0 to 1.</summary>
    public double ErrorRate => Requests == 0 ? 0 : (double)Errors / Requests;
}
