namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>The time of the query that this thread evaluates. No library can be stopped from outside, so
/// each calls <see cref="Check"/> as it goes.</summary>
internal static class QueryClock
{
    private const long MillisecondsMax = 1000;

    // A longer gap is mostly a pause of the process, or the parsing of the body.
    private const long GapMax = 100;

    // The libraries have one table of functions for all threads.
    [ThreadStatic]
    private static long _spent;

    [ThreadStatic]
    private static long _last;

    public static void Begin() => (_spent, _last) = (0, Environment.TickCount64);

    public static bool IsOverdue()
    {
        var now = Environment.TickCount64;
        (_spent, _last) = (_spent + Math.Min(now - _last, GapMax), now);
        return _spent > MillisecondsMax;
    }

    /// <returns>True.</returns>
    /// <exception cref="TimeoutException">The time is over.</exception>
    public static bool Check() => IsOverdue() ? throw new TimeoutException() : true;
}
