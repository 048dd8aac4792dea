using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Settings of retry budgets, each with its environment variable. The gate that accepts a job stores
/// its limits in the job, so gates may have different settings.</summary>
/// <param name="Default">Retries of a job by default.</param>
/// <param name="Max">The most retries of a job, over all its datacenters.</param>
/// <param name="PerWorkflowDefault">Retries of each workflow by default.</param>
/// <param name="PerWorkflowMax">The most retries of a workflow, over all its datacenters.</param>
public sealed record RetryBudgetConfig(int Default, int Max, int PerWorkflowDefault, int PerWorkflowMax)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "RETRY_BUDGET_";

    /// <summary>The highest possible limit of a job; messages cannot hold more.</summary>
    public const int CeilingMax = 50;

    /// <summary>The highest possible limit of a workflow.</summary>
    public const int PerWorkflowCeilingMax = 5;

    public static readonly RetryBudgetConfig Standard = new(
        Default: 20, Max: CeilingMax, PerWorkflowDefault: 3, PerWorkflowMax: PerWorkflowCeilingMax);

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults,
    /// lowered to their limits; faults are added to <paramref name="faults"/>.</summary>
    public static RetryBudgetConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults)
    {
        var reader = new SettingsReader(Prefix, given, faults);
        var max = reader.Whole("RETRY_BUDGET_MAX", Standard.Max, 0, CeilingMax);
        var each = reader.Whole(
            "RETRY_BUDGET_PER_WORKFLOW_MAX", Standard.PerWorkflowMax, 0, PerWorkflowCeilingMax);
        var config = new RetryBudgetConfig(
            reader.Whole("RETRY_BUDGET_DEFAULT", Math.Min(Standard.Default, max), 0, max),
            max,
            reader.Whole(
                "RETRY_BUDGET_PER_WORKFLOW_DEFAULT", Math.Min(Standard.PerWorkflowDefault, each), 0, each),
            each);
        reader.Done();
        return config;
    }

    /// <summary>The budget of a job that asks for these numbers; null asks for the default.</summary>
    public (int Total, int PerWorkflow) EffectiveOf(int? total, int? perWorkflow)
    {
        var effective = Math.Clamp(total ?? Default, 0, Max);
        var each = Math.Clamp(perWorkflow ?? PerWorkflowDefault, 0, PerWorkflowMax);
        return (effective, Math.Min(each, effective));
    }
}
