namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>What the trials so far say about the limit, and which trial follows.</summary>
/// <remarks>The last trial at a level counts. So a repeated trial can move the boundary in both directions.
/// </remarks>
internal sealed class LimitBoundary
{
    // A true boundary is seldom so close to a level that this many levels below it hold in a row.
    private const int HeldInRowMin = 3;

    private readonly IReadOnlyList<TriedLevel> _steps;
    private readonly LimitConfig _config;

    public LimitBoundary(IReadOnlyList<TriedLevel> steps, LimitConfig config)
    {
        (_steps, _config) = (steps, config);
        Missed = Levels.Where(level => !Holds(level)).Min(level => (long?)level);
        Held = Levels.Where(level => Missed is null || level < Missed).Max(level => (long?)level);
    }

    /// <summary>The lowest level that did not hold.</summary>
    public long? Missed { get; }

    /// <summary>The highest level below it.</summary>
    public long? Held { get; }

    /// <summary>The answer, once there is no next trial.</summary>
    public LimitOutcome Outcome => Missed is not { } missed ? LimitOutcome.MaximumHolds
        : At(missed)[^1] == LoadVerdict.GeneratorLimit ? LimitOutcome.GeneratorLimit
        : Held is null ? LimitOutcome.NothingHolds
        : LimitOutcome.TargetLimit;

    /// <summary>A level that a recovered target takes with ease; null if none held.</summary>
    public long? Easy => Held is null
        ? null
        : Levels.Where(level => level <= Held / 2).Max(level => (long?)level) ?? Levels.Min();

    private IEnumerable<long> Levels => _steps.Select(step => step.Level);

    /// <summary>The next trial; null once the boundary is narrow and confirmed.</summary>
    public (long Level, StepPurpose Purpose)? Next()
    {
        if (Held is not { } held)
            return Missed is { } lowest ? Confirmation(lowest) : (_config.LevelMin, StepPurpose.Rise);
        if (Missed is not { } missed)
            return held == _config.LevelMax ? Confirmation(held) : (RungAbove(held), StepPurpose.Rise);
        if (missed - held > 1 && held * 100 < missed * (100 - LimitConfig.GapPercentMax))
            return (Between(held, missed), StepPurpose.Narrow);
        // A load that both held and missed lies on the boundary. It is enough that a lower one held since.
        if (At(missed).Contains(LoadVerdict.Held) && _steps[^1].Level == held) return null;
        // One bad moment at a low level would give a limit that is far too low. So the doubt goes first.
        return Confirmation(IsDoubtful(missed) ? missed : held);
    }

    private (long Level, StepPurpose Purpose)? Confirmation(long level) =>
        At(level) is [.., var before, var last] && before == LoadVerdict.Held == (last == LoadVerdict.Held)
            ? null
            : (level, StepPurpose.Confirm);

    private bool IsDoubtful(long missed) =>
        !At(missed).Contains(LoadVerdict.Held)
        && Levels.SkipWhile(level => level != missed).Where(level => level < missed).Distinct().Count()
            >= HeldInRowMin;

    // The rungs are a third of each other. The last one only doubles, which saves a trial of narrowing where
    // rising took the most trials.
    private long RungAbove(long held)
    {
        var rung = _config.LevelMax;
        for (var lower = Rounded(rung / 2); lower > held; lower = Rounded(lower / 3)) rung = lower;
        return rung;
    }

    // The gap counts as a share, so the middle is the geometric mean.
    private static long Between(long low, long high)
    {
        var middle = (long)Math.Round(Math.Sqrt((double)low * high));
        return Math.Clamp(Rounded(middle), low + 1, high - 1);
    }

    // Three digits are easy to read, and exact enough.
    private static long Rounded(long level)
    {
        var unit = 1L;
        while (level / unit >= 1000) unit *= 10;
        return (level + (unit / 2)) / unit * unit;
    }

    private bool Holds(long level) => At(level)[^1] == LoadVerdict.Held;

    private List<LoadVerdict> At(long level) =>
        [.. _steps.Where(step => step.Level == level).Select(step => step.Verdict)];
}
