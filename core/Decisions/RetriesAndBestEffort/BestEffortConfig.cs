using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Settings of best effort, each with its environment variable.</summary>
/// <param name="DefaultMinDcs">How many datacenters a job needs by default.</param>
/// <param name="DefaultDeadline">The default deadline; null computes it from the job's workflows.</param>
/// <param name="DeadlineMax">The longest deadline that a job may set.</param>
/// <param name="CheckInterval">How often a gate checks for passed deadlines. This is a safety net for the
/// timers.</param>
public sealed record BestEffortConfig(
    int DefaultMinDcs,
    Duration? DefaultDeadline,
    Duration DeadlineMax,
    LateResultPolicy LateResults,
    Duration CheckInterval)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "BEST_EFFORT_";

    public const int MinDcsMax = 64;

    public static readonly BestEffortConfig Standard = new(
        DefaultMinDcs: 1,
        DefaultDeadline: null,
        DeadlineMax: Duration.FromSeconds(30L * 24 * 3600),
        LateResults: LateResultPolicy.LogOnly,
        CheckInterval: Duration.FromSeconds(5));

    private static readonly Duration Second = Duration.FromSeconds(1);

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults;
    /// faults are added to <paramref name="faults"/>.</summary>
    public static BestEffortConfig Read(IEnumerable<GivenSetting> settings, ICollection<string> faults)
    {
        var reader = new SettingsReader(Prefix, settings, faults);
        var max = reader.Time(
            "BEST_EFFORT_DEADLINE_MAX_SECONDS", Standard.DeadlineMax, Second, Standard.DeadlineMax);
        var given = reader.Time("BEST_EFFORT_DEFAULT_DEADLINE_SECONDS", Duration.Zero, Duration.Zero, max);
        var config = new BestEffortConfig(
            reader.Whole("BEST_EFFORT_DEFAULT_MIN_DCS", Standard.DefaultMinDcs, 1, MinDcsMax),
            given > Duration.Zero ? given : null,
            max,
            reader.OneOf("BEST_EFFORT_LATE_RESULT_POLICY", "log_only", ["log_only", "update_result"]) switch
            {
                "update_result" => LateResultPolicy.UpdateResult,
                _ => LateResultPolicy.LogOnly,
            },
            reader.Time(
                "BEST_EFFORT_CHECK_INTERVAL_SECONDS", Standard.CheckInterval, Second,
                Duration.FromMinutes(1)));
        reader.Done();
        return config;
    }
}
