using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Targets;

/// <summary>A target's responses to a batch of requests.</summary>
/// <param name="Succeeded">Latencies, in rising order.</param>
/// <param name="Refused">Latencies of error answers, in rising order.</param>
/// <param name="TimedOut">Requests that timed out.</param>
/// <param name="Timeout">How long the workload waited for each of them.</param>
/// <param name="Unanswered">Requests whose connection was closed without a response.</param>
public sealed record TargetResponses(
    IReadOnlyList<(long Microseconds, long Count)> Succeeded,
    IReadOnlyList<(long Microseconds, long Count)> Refused,
    long TimedOut,
    Duration Timeout,
    long Unanswered);

/// <summary>The requests of an attempt, as counted by a target.</summary>
/// <param name="Requests">All requests.</param>
/// <param name="Unanswered">Requests without a response.</param>
public readonly record struct TargetCount(long Requests, long Unanswered)
{
    public TargetCount With(TargetCount other) =>
        new(Requests + other.Requests, Unanswered + other.Unanswered);
}
