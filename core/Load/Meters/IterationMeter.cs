using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Load.Meters;

/// <summary>How an iteration has ended, as in <see cref="IterationStats"/>. A withdrawn one never began.
/// </summary>
internal enum IterationEnd : byte { Completed, Overdue, Failed, Unfinished, CutOff, Empty, Withdrawn }

/// <summary>Counts how the iterations of one machine end, and knows how long they usually wait for the
/// target.</summary>
/// <param name="losses">Null without a timeline.</param>
/// <param name="length">Of the load after its warm-up.</param>
internal sealed class IterationMeter(
    int steps, bool hasRate, Instant countsFrom, Duration length, LossRecorder? losses)
{
    private readonly long[] _ends = new long[(int)IterationEnd.Withdrawn + 1];
    private readonly UsualWait _usual = new(length);

    // By the step in which an iteration has waited longest. So a rare slow path is compared with its like.
    private readonly UsualWait[] _usualOf =
        [.. Enumerable.Range(0, steps).Select(_ => new UsualWait(length))];
    private long _running;

    /// <summary>How many are under way, with those of the warm-up.</summary>
    public long Open { get; private set; }

    /// <summary>Whether an iteration has completed.</summary>
    public bool KnowsUsual => _usual.IsKnown;

    /// <param name="counts">False in the warm-up.</param>
    public void Begin(bool counts) => (Open, _running) = (Open + 1, _running + (counts ? 1 : 0));

    public void End(IterationEnd end, Instant began, bool counts)
    {
        Invariant.Holds(Open > 0);
        Open--;
        if (!counts) return;
        _running--;
        _ends[(int)end]++;
        if (end == IterationEnd.Failed) losses?.Fail(began - countsFrom);
        if (hasRate && end is IterationEnd.Unfinished or IterationEnd.Overdue)
            losses?.LoseRun(began - countsFrom);
    }

    /// <summary>An iteration has completed.</summary>
    public void Learn(int slowestStep, Duration waited, Instant began)
    {
        _usual.Record(waited, began - countsFrom);
        _usualOf[slowestStep].Record(waited, began - countsFrom);
    }

    /// <inheritdoc cref="UsualWait.Excess"/>
    public Duration Excess(int slowestStep, Duration waited) => waited <= UsualWait.Slack
        ? Duration.Zero
        : UsualWait.Excess(waited, _usualOf[slowestStep].Length ?? _usual.Length);

    public IterationStats ToStats() => new(
        Of(IterationEnd.Completed) + Of(IterationEnd.Overdue), Of(IterationEnd.Failed),
        Of(IterationEnd.Unfinished), Of(IterationEnd.CutOff), Of(IterationEnd.Empty), _running)
    {
        Overdue = Of(IterationEnd.Overdue),
    };

    private long Of(IterationEnd end) => _ends[(int)end];
}
