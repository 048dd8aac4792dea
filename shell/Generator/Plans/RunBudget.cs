using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Generator.Plans;

/// <summary>The iterations of one worker. Its loops take them one by one, from any thread.</summary>
internal sealed class RunBudget(long count)
{
    private long _taken;
    private string? _shortfall;

    public long Taken => Volatile.Read(ref _taken);

    public bool IsUsedUp => Taken >= count;

    public bool TryTake()
    {
        for (var taken = Taken; taken < count; taken = Taken)
            if (Interlocked.CompareExchange(ref _taken, taken + 1, taken) == taken) return true;
        return false;
    }

    /// <summary>A run that was taken has not begun.</summary>
    public void GiveBack() => Interlocked.Decrement(ref _taken);

    /// <summary>The load has ended by itself, so no retry does the runs that are left.</summary>
    public void OnEnded(bool isTimeUp) => _shortfall = IsUsedUp ? null
        : isTimeUp ? "an iteration was not done, because the duration ended first"
        : "an iteration was not done, because the users had no rows or sessions left";

    /// <summary>The numbers with what a retry and the result must know about the iterations.</summary>
    public RunStats AddTo(RunStats stats) => stats with
    {
        Runs = stats.Runs ?? Taken,
        Unsent = UnsentLoad.Merge(stats.Unsent, _shortfall is null ? null : new(Runs: count - Taken)),
        Notes = _shortfall is { } why ? NoteCount.Merge(stats.Notes, [new(why, count - Taken)]) : stats.Notes,
    };
}
