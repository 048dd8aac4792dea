using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>The delay that a gate must have learned for one datacenter (AD-45), by the rules in core's page
/// on routing.</summary>
/// <remarks>Where the model cannot tell whether a job counts, it keeps both means until the gate shows one.
/// </remarks>
internal sealed class KnownDelays(AdaptiveRoutingConfig settings)
{
    private const double UsualMs = 250;
    private const double RoundingMs = 0.01;

    private List<Learned> _possible = [default];

    /// <summary>What a letter to other gates must carry; null if there is nothing.</summary>
    public SharedDelay? Share(string datacenter, Instant now) =>
        _possible[0] is var own && GetTrust(own, now) > 0
        ? new(datacenter, new Duration((long)(own.MeanMs * 1e6)), own.Samples, now - own.At)
        : null;

    /// <summary>Whether the gate has a delay to tell, whichever mean is the right one.</summary>
    public bool IsWorthTelling(Instant now) => _possible.TrueForAll(own => GetTrust(own, now) > 0);

    /// <param name="job">Its number rises with each dispatch.</param>
    public void OnResult((long Number, Instant Sent) job, Duration overhead, Instant now) =>
        Change(own => [Add(own, job, overhead.Nanoseconds / 1e6, now)]);

    /// <param name="isSure">False if the model cannot tell whether the datacenter is to blame.</param>
    public void OnUnanswered((long Number, Instant Sent) job, Instant now, bool isSure = true) =>
        Change(own =>
        isSure
            ? [Add(own, job, settings.LatencyCapMs, now)]
            : [own, Add(own, job, settings.LatencyCapMs, now)]);

    /// <summary>A reservation that takes longer than usual counts at once, if it is news.</summary>
    public void OnReserved((long Number, Instant Sent) job, double rttMs, Instant now) => Change(own =>
        now - job.Sent is var took && took.Milliseconds > rttMs + UsualMs
            && (took.Nanoseconds / 1e6 > own.MeanMs || GetFreshness(own, now) == 0)
            ? [Add(own, job, took.Nanoseconds / 1e6, now)]
            : [own]);

    /// <summary>The gate with more samples is right. With equally many, the longer delay is.</summary>
    public void OnTold(SharedDelay told, Instant now) => Change(own =>
    {
        var meanMs = Math.Min(settings.LatencyCapMs, told.Mean.Nanoseconds / 1e6);
        var isNewer = (told.Samples, meanMs).CompareTo((own.Samples, own.MeanMs + 0.001)) > 0;
        // A gate with route learning off ignores the others.
        return settings.IsEnabled && (isNewer || GetTrust(own, now) == 0) && told.Age < settings.MaxStaleness
            ? [own with
            {
                MeanMs = meanMs,
                Samples = told.Samples,
                At = now - told.Age,
                Late = told.Samples > own.Samples ? null : own.Late,
            }]
            : [own];
    });

    /// <summary>Compares a mean that the gate tells with the model; null if it is right.</summary>
    /// <param name="meanMs">Null if it tells none.</param>
    public string? FindError(double? meanMs, long samples, Instant now)
    {
        var fitting = _possible.FindAll(own => meanMs is { } told
            ? Math.Abs(told - own.MeanMs) < RoundingMs && samples == own.Samples
            : GetTrust(own, now) == 0);
        if (fitting.Count == 0)
            return $"a delay of {meanMs:0.##} ms from {samples} jobs; right is "
                + string.Join(" or ", _possible.Select(own => $"{own.MeanMs:0.##} ms from {own.Samples}"));
        _possible = fitting;
        return null;
    }

    /// <summary>The trust in the mean fades until it is forgotten. The round trip makes up the rest.
    /// </summary>
    public bool Expects(double delayMs, double rttMs, Instant now) => _possible.Exists(own =>
    {
        var trust = own.MeanMs <= rttMs + UsualMs ? 0 : GetTrust(own, now);
        return Math.Abs(delayMs - ((trust * own.MeanMs) + ((1 - trust) * rttMs))) < RoundingMs;
    });

    private void Change(Func<Learned, Learned[]> next) =>
        _possible = [.. _possible.SelectMany(next).Distinct()];

    private double GetFreshness(Learned own, Instant now) => own.Samples == 0
        ? 0
        : Math.Max(0, 1 - ((double)(now - own.At).Nanoseconds / settings.MaxStaleness.Nanoseconds));

    private double GetTrust(Learned own, Instant now) =>
        settings.IsEnabled
            ? Math.Min(1, (double)own.Samples / settings.MinSamples) * GetFreshness(own, now)
            : 0;

    // A job does not count if the result of a later one has come. A late one waits for the next that is sent.
    private Learned Add(Learned own, (long Number, Instant Sent) job, double ms, Instant now)
    {
        if (job.Number < own.Job) return own;
        ms = Math.Min(ms, settings.LatencyCapMs);
        var isOver = ms <= UsualMs && own is { WasPrompt: true, MeanMs: > UsualMs } && job.Number > own.Job;
        if (isOver) own = own with { MeanMs = ms };
        if (ms <= UsualMs + (GetFreshness(own, now) == 0 ? 0 : own.MeanMs))
            return Count(own, job.Number, ms, now) with { WasPrompt = ms <= UsualMs };
        own = own with { WasPrompt = false };
        if (own.Late is not var (lateJob, lateMs, lateAt) || now - lateAt >= settings.MaxStaleness)
            return own with { Late = (job.Number, ms, now), IsLasting = false };
        if (!own.IsLasting && lateJob == job.Number) return own with { Late = (lateJob, ms, lateAt) };
        if (!own.IsLasting && job.Sent < lateAt) return own;
        if (!own.IsLasting) own = Count(own, lateJob, Math.Min(ms, lateMs), now);
        own = Count(own, job.Number, Math.Min(ms, lateMs), now);
        return own with { Late = (job.Number, ms, now), IsLasting = true };
    }

    // A job counts as one sample, also if it tells twice.
    private Learned Count(Learned own, long job, double ms, Instant now)
    {
        var freshness = GetFreshness(own, now);
        var kept = (1 - settings.EwmaAlpha) * freshness;
        var samples = freshness == 0 ? 1 : job == own.Job ? own.Samples : own.Samples + 1;
        return new((kept * own.MeanMs) + ((1 - kept) * ms), samples, job, now);
    }

    private readonly record struct Learned(double MeanMs, long Samples, long Job, Instant At)
    {
        public bool WasPrompt { get; init; }

        /// <summary>The last job, if it was late.</summary>
        public (long Job, double Ms, Instant At)? Late { get; init; }

        /// <summary>Whether that job has counted, because an earlier one was late too.</summary>
        public bool IsLasting { get; init; }
    }
}
