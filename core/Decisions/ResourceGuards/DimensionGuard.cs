using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>The guard level of one resource of a workload.</summary>
/// <remarks>A violation is a series of samples at or above a level's threshold. Up to <see cref="DipsMax"/>
/// samples in a row may be lower if the filtered value stays above, so that noise does not restart it. It
/// lasts from its first to its last high sample, so that the filter's memory of a short peak adds nothing.
/// Time is counted by received samples, one interval for each, and never more than has passed; a gap counts
/// once. After the grace period, the level applies if the filtered value is above it by two deviations.
/// Otherwise the violation must last longer, in proportion to the uncertainty. Two more samples without a low
/// one are enough in any case.</remarks>
[Fingerprinted]
internal sealed partial class DimensionGuard
{
    private const int DipsMax = 2;
    private const int ProofSamples = 2;
    private const int Levels = 4;

    /// <summary>A sample may be late by this many intervals without losing time.</summary>
    private const int PassedMax = 2;

    [NotInFingerprint("follows from Limit")]
    private readonly double[] _thresholds = new double[Levels];
    private readonly Violation[] _violations = new Violation[Levels];
    [NotInFingerprint("a setting")]
    private readonly Duration _interval;
    [NotInFingerprint("a setting")]
    private readonly Duration _grace;
    [NotInFingerprint("a setting")]
    private readonly Duration _proof;

    // Whether a throttle reduces the use of this resource. If so, earlier samples do not count for a kill.
    [NotInFingerprint("a setting")]
    private readonly bool _isCurable;
    private Duration _below;
    [NotInFingerprint("only for the times that are told to the user")]
    private Instant _movedAt;

    public DimensionGuard(double limit, bool isCurable, ResourceConfig config)
    {
        for (var level = GuardLevel.Warn; level <= GuardLevel.Kill; level++)
            _thresholds[(int)level] = limit * config.ThresholdOf(level);
        (Limit, _interval, _grace) = (limit, config.SampleInterval, config.GracePeriod);
        _isCurable = isCurable;
        _proof = _grace + (config.SampleInterval * ProofSamples);
    }

    public double Limit { get; }

    public GuardLevel Level { get; private set; }

    /// <summary>For how long it has been at this level or a higher one.</summary>
    [field: NotInFingerprint("only told to the user")]
    public Duration Warned { get; private set; }

    /// <inheritdoc cref="Warned"/>
    [field: NotInFingerprint("only told to the user")]
    public Duration Throttled { get; private set; }

    /// <summary>From here on it is throttled, even within its limit; null if only the limit counts.</summary>
    public double? ThrottleFrom { get; set; }

    /// <summary>In the unit of the resource.</summary>
    public double ThresholdOf(GuardLevel level) =>
        level < GuardLevel.Kill && ThrottleFrom < _thresholds[(int)level]
        ? ThrottleFrom.Value
        : _thresholds[(int)level];

    /// <summary>Starts the time of a new level.</summary>
    public void NoteMove(Instant now) => _movedAt = now;

    /// <summary>Adds the time between two samples to the current level.</summary>
    public void CountTime(Instant before, Instant sampledAt)
    {
        // Samples that come late can be older than the level.
        var from = Instant.Later(before, _movedAt);
        if (sampledAt <= from) return;
        if (Level >= GuardLevel.Warn) Warned += sampledAt - from;
        if (Level >= GuardLevel.Throttle) Throttled += sampledAt - from;
    }

    /// <summary>Adds a sample with its filtered value. Then call <see cref="Move"/> until it returns
    /// false.</summary>
    /// <param name="passed">Time since the last sample; zero for the first.</param>
    public void Observe(double raw, double estimate, Duration passed)
    {
        for (var i = 1; i < Levels; i++)
        {
            var threshold = ThresholdOf((GuardLevel)i);
            _violations[i] = _violations[i].With(raw >= threshold, estimate >= threshold, passed, _interval);
        }

        _below = estimate < ThresholdOf(Level)
            ? _below + Duration.Shorter(passed, _interval)
            : Duration.Zero;
    }

    /// <summary>Moves the level by one; false if it stays.</summary>
    public bool Move(double estimate, double uncertainty)
    {
        if (Level == GuardLevel.Kill) return false;
        if (IsDue(Level + 1, estimate, uncertainty))
        {
            Level++;
            _below = Duration.Zero;
            if (_isCurable && Level == GuardLevel.Throttle) Forgive();
            return true;
        }

        if (Level == GuardLevel.None || _below < _grace || _below == Duration.Zero) return false;
        Level--;
        _below = Duration.Zero;
        return true;
    }

    /// <summary>Raises the level by one in any case; false at the last level.</summary>
    public bool Force()
    {
        if (Level == GuardLevel.Kill) return false;
        Level++;
        _below = Duration.Zero;
        return true;
    }

    /// <summary>Ignores samples from before the throttle when deciding to kill.</summary>
    public void Forgive() => _violations[(int)GuardLevel.Kill] = default;

    public void CheckInvariants()
    {
        foreach (var violation in _violations)
        {
            Invariant.Holds(violation.Confirmed <= violation.Held(_interval));
            Invariant.Holds(violation.Dips <= DipsMax);
        }

        // A value above a level is also above the lower ones.
        for (var i = 2; i < Levels; i++)
            Invariant.Holds(_violations[i].Held(_interval) <= _violations[i - 1].Held(_interval));
    }

    private bool IsDue(GuardLevel level, double estimate, double uncertainty)
    {
        var violation = _violations[(int)level];
        // The current sample must be high as well.
        if (!violation.IsOpen || violation.Dips > 0 || violation.Confirmed < _grace) return false;
        if (violation.IsUnbroken && violation.Confirmed >= _proof) return true;
        var threshold = ThresholdOf(level);
        if (estimate < threshold) return false;
        if (estimate - (2 * uncertainty) >= threshold) return true;
        var longer = _grace.Nanoseconds * (1 + (uncertainty / estimate));
        return violation.Confirmed.Nanoseconds >= longer;
    }

    /// <param name="IsUnbroken">Whether no sample was lower.</param>
    /// <param name="Samples">Samples after the first one.</param>
    /// <param name="Passed">Time since the first sample, with shortened gaps.</param>
    /// <param name="Confirmed">Time until the last high sample.</param>
    /// <param name="Dips">Low samples since then.</param>
    private readonly record struct Violation(
        bool IsOpen, bool IsUnbroken, long Samples, Duration Passed, Duration Confirmed, int Dips)
    {
        /// <summary>How long the violation has lasted.</summary>
        public Duration Held(Duration interval) => Duration.Shorter(interval * Samples, Passed);

        public Violation With(bool isAbove, bool isFilteredAbove, Duration passed, Duration interval)
        {
            if (isAbove && !IsOpen) return new Violation(true, true, 0, Duration.Zero, Duration.Zero, 0);
            var next = this with
            {
                Samples = Samples + 1,
                Passed = Passed + Duration.Shorter(passed, interval * PassedMax),
            };
            if (isAbove) return next with { Confirmed = next.Held(interval), Dips = 0 };
            return IsOpen && isFilteredAbove && Dips < DipsMax
                ? next with { IsUnbroken = false, Dips = Dips + 1 }
                : default;
        }
    }
}
