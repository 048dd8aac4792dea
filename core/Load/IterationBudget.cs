using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>The iterations of one worker. Its machines take them one by one.</summary>
internal sealed class IterationBudget(long count, SharedCount taken)
{
    public bool IsUsedUp => taken.Value >= count;

    public bool TryTake() => taken.TryRaise(count) is not null;

    /// <summary>An iteration that was taken has not begun.</summary>
    public void GiveBack() => taken.Lower();

    /// <summary>The numbers with what a retry and the result must know about the iterations.</summary>
    /// <param name="isTimeUp">Null unless the load has ended by itself. Then no retry does the iterations
    /// that are left.</param>
    public AttemptStats AddTo(AttemptStats stats, bool? isTimeUp)
    {
        stats = stats with { Runs = stats.Runs ?? taken.Value };
        if (isTimeUp is null || IsUsedUp) return stats;

        var left = count - taken.Value;
        var why = isTimeUp.Value
            ? "an iteration was not done, because the duration ended first"
            : "an iteration was not done, because the users had no rows or sessions left";
        return stats with
        {
            Unsent = UnsentLoad.Merge(stats.Unsent, new(Runs: left)),
            Notes = NoteCount.Merge(stats.Notes, [new(why, left)]),
        };
    }
}
