using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results.Waits;

/// <summary>The open iterations at the middle and at the end of a time with a constant rate.</summary>
/// <remarks>Each half counts the iterations that began in it, and older ones that spent all of it in one
/// wait. So both counts are equal against a steady target, however long the sessions are.</remarks>
/// <param name="Left">The time from its end to the end of the load. A retry does not change that.</param>
/// <param name="Overtaken">The open iterations of both counts that a later one had overtaken.</param>
/// <param name="Fastest">The shortest iteration of the load that completed; null if none did.</param>
[Encoded]
public sealed partial record Backlog(
    [Field(1, Max = JobLimits.NanosecondsMax)] Duration Left,
    [Field(2, Max = JobLimits.NanosecondsMax)] Duration Length,
    [Field(3, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Begun,
    [Field(4, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long AtMiddle,
    [Field(5, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long AtEnd,
    [Field(6, Presence.Optional, Max = JobLimits.CountMax, IsClipped = true)] long Overtaken,
    [Field(7, Max = JobLimits.NanosecondsMax)] Duration? Fastest)
{
    private const int Deviations = 3;

    // Any target can pause for this long just before the end.
    private static readonly Duration Hiccup = Duration.FromMilliseconds(500);

    /// <summary>How many iterations have piled up: the growth, and at most as many from the first half.
    /// </summary>
    public long PiledUp => Fastest <= Length / 2 && IsBeyondChance ? Growth + Math.Min(Growth, Queued) : 0;

    private long Growth => AtEnd - AtMiddle;

    // Those at the middle that even the fastest iterations would not have left open.
    private long Queued => Math.Max(0, AtMiddle - CountBegunIn(Fastest ?? Duration.Zero));

    // A queue grows in both halves. A late growth can be a target that has settled at a longer latency.
    // Iterations begin evenly, so their open number varies by chance only as far as they end out of order.
    private bool IsBeyondChance =>
        Growth > CountBegunIn(2 * Queued >= Growth ? Hiccup : WaitStats.StallMin)
        && (Int128)Growth * Growth > (Int128)Deviations * Deviations * (Overtaken + 1);

    /// <summary>Exact, in any order.</summary>
    internal static IReadOnlyList<Backlog> Merge(IReadOnlyList<Backlog> a, IReadOnlyList<Backlog> b) =>
    [
        .. a.Concat(b).OrderBy(one => one.Left.Nanoseconds).GroupBy(one => one.Left).Take(JobLimits.StagesMax)
            .Select(same => new Backlog(
                same.Key, same.Max(one => one.Length), Sum(same, one => one.Begun),
                Sum(same, one => one.AtMiddle), Sum(same, one => one.AtEnd), Sum(same, one => one.Overtaken),
                same.Min(one => one.Fastest))),
    ];

    private long CountBegunIn(Duration time) =>
        (long)Int128.Min(Begun, (Int128)Begun * time.Nanoseconds / Math.Max(1, Length.Nanoseconds));

    private static long Sum(IEnumerable<Backlog> parts, Func<Backlog, long> count) =>
        Math.Min(parts.Sum(count), JobLimits.CountMax);
}
