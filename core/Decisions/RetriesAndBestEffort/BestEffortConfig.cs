using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Settings of best effort.</summary>
/// <param name="DefaultDeadline">The default deadline; null computes it from the job's workflows.</param>
[Settings]
public sealed partial record BestEffortConfig(
    [Setting("BEST_EFFORT_DEFAULT_MIN_DCS",
        "datacenters that must complete, for a job without `minDcs`",
        Min = 1, Max = BestEffortConfig.MinDcsMax)]
    int DefaultMinDcs,
    Duration? DefaultDeadline,
    [Setting("BEST_EFFORT_DEADLINE_MAX_SECONDS",
        "the longest deadline that a job can set", Min = "1s", Max = "30d")]
    Duration DeadlineMax,
    [Setting("BEST_EFFORT_LATE_RESULT_POLICY",
        "what happens to a result after its job's end: it is only logged, or also added to the job's "
        + "result")]
    LateResultPolicy LateResults,
    [Setting("BEST_EFFORT_CHECK_INTERVAL_SECONDS",
        "how often a gate looks for passed deadlines, in case it missed one", Min = "1s", Max = "1m")]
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

    [Setting("BEST_EFFORT_DEFAULT_DEADLINE_SECONDS",
        "deadline of a job without `deadline`; 0 computes it from the workflows",
        Min = "0s", Max = nameof(DeadlineMax))]
    private Duration DefaultDeadlineOrZero
    {
        get => DefaultDeadline ?? Duration.Zero;
        init => DefaultDeadline = value > Duration.Zero ? value : null;
    }

    public static BestEffortConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults) =>
        new SettingsReader(Prefix, given, faults).Read(Standard, Declared);
}
