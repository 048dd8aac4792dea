using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>A work is proven to do worse in one datacenter than elsewhere.</summary>
/// <param name="Part">The part that has proven it.</param>
/// <param name="BadAt">The end of the last bad part.</param>
[Fingerprinted]
internal sealed partial record Finding(JobPart Part, Instant BadAt)
{
    public static readonly Duration FirstTrialAfter = Duration.FromMinutes(30);

    // A work that never comes again must not keep its finding.
    private static readonly Duration KeptFor = Duration.FromMinutes(8 * 60);

    public string Target { get; } = RequestName.TargetOf(Part.Worst.Request);

    public PartGrade Fault => Part.Grade;

    /// <summary>The end of the last good part of another work, on this target and in this datacenter.
    /// </summary>
    public Instant? OtherGoodAt { get; init; }

    /// <summary>When a job was last sent there to try it.</summary>
    public Instant? TriedAt { get; init; }

    public int BadTrials { get; init; }

    /// <summary>Whether it counts towards a finding for all jobs on its target.</summary>
    public bool SpeaksForOthers => !(OtherGoodAt > BadAt);

    /// <summary>When the next job may try the datacenter.</summary>
    public Instant TrialAt => LastNews + (FirstTrialAfter * (1L << BadTrials));

    /// <summary>Whether a trial has begun, and has no result yet.</summary>
    private bool IsOnTrial => TriedAt > BadAt && !(OtherGoodAt > TriedAt);

    private Instant LastNews => IsOnTrial && TriedAt is { } tried ? tried : BadAt;

    public static Finding Of(SharedFinding told, Instant now) => new(told.Part, now - told.Part.Age)
    {
        OtherGoodAt = now - told.OtherGoodAge,
        TriedAt = now - told.TrialAge,
        BadTrials = told.BadTrials,
    };

    public SharedFinding Share(Instant now) => new(Part with { Age = GetAge(BadAt, now) })
    {
        OtherGoodAge = OtherGoodAt is { } good ? GetAge(good, now) : null,
        TrialAge = TriedAt is { } tried ? GetAge(tried, now) : null,
        BadTrials = BadTrials,
    };

    public bool IsForgotten(Instant now) => now - LastNews >= KeptFor;

    public Finding WithBadPart(Instant ended)
    {
        if (ended <= BadAt) return this;
        var isTrial = IsOnTrial && ended > TriedAt;
        var badTrials = Math.Min(BadTrials + (isTrial ? 1 : 0), SloLimits.BadTrialsMax);
        return this with { BadAt = ended, BadTrials = badTrials };
    }

    public Finding Merge(Finding other) => this with
    {
        BadAt = ChooseNewer(BadAt, other.BadAt) ?? BadAt,
        OtherGoodAt = ChooseNewer(OtherGoodAt, other.OtherGoodAt),
        TriedAt = ChooseNewer(TriedAt, other.TriedAt),
        BadTrials = Math.Max(BadTrials, other.BadTrials),
    };

    // Each message makes a time a little later, so gates would push it forward for ever.
    private static Instant? ChooseNewer(Instant? own, Instant? told) =>
        own is null || told > own + RecentParts.Blur ? told : own;

    private static Duration GetAge(Instant at, Instant now) =>
        Duration.Shorter(now - at, Duration.FromMilliseconds(SloLimits.AgeMsMax));
}
