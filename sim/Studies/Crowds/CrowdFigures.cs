using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Crowds;

/// <summary>How well a scheduler served a crowd.</summary>
/// <param name="cores">All cores of the cluster.</param>
public sealed class CrowdFigures(IReadOnlyList<CrowdTurn> turns, int cores)
{
    private readonly List<Duration> _waits = [.. turns.Select(turn => turn.Wait).Order()];

    /// <summary>From the first submission to the last end.</summary>
    public Duration Span { get; } = turns.Max(turn => turn.EndedAt) - turns.Min(turn => turn.Job.SubmittedAt);

    /// <summary>The span if no core were ever idle. No scheduler is faster.</summary>
    public Duration SpanMin { get; } =
        turns.Aggregate(Duration.Zero, (sum, turn) => sum + turn.Job.Work) / cores;

    /// <summary>The share of all cores that were in use during the span.</summary>
    public double Utilisation => (double)SpanMin.Nanoseconds / Span.Nanoseconds;

    /// <summary>The wait that this many jobs in a hundred do not exceed.</summary>
    public Duration WaitOf(int percent) => _waits[(((_waits.Count * percent) + 99) / 100) - 1];
}
