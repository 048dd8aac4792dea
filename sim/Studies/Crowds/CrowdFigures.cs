using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Crowds;

/// <summary>How well a scheduler served a crowd.</summary>
/// <param name="cores">All cores of the cluster.</param>
public sealed class CrowdFigures(IReadOnlyList<CrowdTurn> turns, int cores)
{
    // Gates and managers cannot know the order of what happens within this time.
    private static readonly Duration Together = Duration.FromSeconds(1);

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

    /// <summary>How many jobs were passed by a younger one in whose place they could have run.</summary>
    public int CountPassed() => turns.Count(older => turns.Any(younger => Passes(younger, older)));

    private static bool Passes(CrowdTurn younger, CrowdTurn older)
    {
        if (younger.Job.SubmittedAt <= older.Job.SubmittedAt + Together) return false;
        if (younger.StartedAt + Together >= older.StartedAt) return false;
        var (taken, wanted) = (younger.Job, older.Job);
        return wanted.Only.Count == 0 && wanted.Cores <= taken.Cores && wanted.Length <= taken.Length
            && wanted.Lengths.Count <= taken.Lengths.Count
            && wanted.Lengths[0].Count <= taken.Lengths[0].Count;
    }
}
