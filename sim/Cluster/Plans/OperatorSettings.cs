using System.Globalization;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws settings as an operator types them, and gives them to core's readers.</summary>
internal sealed class OperatorSettings(Rng rng)
{
    private readonly List<GivenSetting> _given = [];

    public RetryBudgetConfig RetryBudget()
    {
        var usual = RetryBudgetConfig.Standard;
        var max = Whole("RETRY_BUDGET_MAX", usual.Max, 2, 12);
        var each = Whole("RETRY_BUDGET_PER_WORKFLOW_MAX", usual.PerWorkflowMax, 1, 4);
        return Read(RetryBudgetConfig.Read, new RetryBudgetConfig(
            Whole("RETRY_BUDGET_DEFAULT", Math.Min(usual.Default, max), 0, max),
            max,
            Whole("RETRY_BUDGET_PER_WORKFLOW_DEFAULT", Math.Min(usual.PerWorkflowDefault, each), 0, each),
            each));
    }

    public BestEffortConfig BestEffort(LateResultPolicy late)
    {
        if (late == LateResultPolicy.UpdateResult)
            _given.Add(new GivenSetting("BEST_EFFORT_LATE_RESULT_POLICY", "update_result"));
        var deadline = Whole("BEST_EFFORT_DEFAULT_DEADLINE_SECONDS", 0, 10, 60);
        return Read(BestEffortConfig.Read, BestEffortConfig.Standard with
        {
            LateResults = late,
            DefaultDeadline = deadline > 0 ? Duration.FromSeconds(deadline) : null,
            CheckInterval = Duration.FromSeconds(Whole("BEST_EFFORT_CHECK_INTERVAL_SECONDS", 5, 1, 60)),
        });
    }

    /// <summary>One setting in four is given.</summary>
    private int Whole(string name, int absent, int min, int max)
    {
        if (!rng.Chance(1, 4)) return absent;
        var value = (int)rng.Between(min, max);
        _given.Add(new GivenSetting(name, value.ToString(CultureInfo.InvariantCulture)));
        return value;
    }

    private T Read<T>(Func<IEnumerable<GivenSetting>, ICollection<string>, T> read, T meant)
    {
        var faults = new List<string>();
        var config = read(_given, faults);
        if (faults.Count == 0 && Equals(config, meant)) return config;
        throw new InvalidDataException(
            $"the settings {string.Join(", ", _given)} are read as {config}. {string.Join(". ", faults)}");
    }
}
