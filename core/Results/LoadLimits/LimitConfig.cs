using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>The bounds of a search. <see cref="TrialJobs"/> says which load a level stands for.</summary>
/// <param name="Pause">Time without load between two jobs.</param>
public sealed record LimitConfig(long LevelMin, long LevelMax, Duration Pause)
{
    /// <summary>A search ends when the load that held is this close to one that did not.</summary>
    public const int GapPercentMax = 5;

    /// <summary>Unless the user says otherwise, the lowest level is the highest one divided by this. Then ten
    /// trials are enough.</summary>
    public const int UsualRange = 50;

    public const int StepsMax = 24;

    /// <summary>How often the search checks for a recovery after one trial.</summary>
    public const int RecoveryChecksMax = 5;

    /// <summary>The pause before a check doubles with each failed check, from at least this.</summary>
    public static readonly Duration RecoveryPauseMin = Duration.FromSeconds(2);

    public static long UsualLevelMin(long levelMax) => (levelMax + UsualRange - 1) / UsualRange;
}
