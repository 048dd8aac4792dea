using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Settings of retry budgets. The gate that accepts a job stores
/// its limits in the job, so gates may have different settings.</summary>
[Settings]
public sealed partial record RetryBudgetConfig(
    [Setting("RETRY_BUDGET_DEFAULT",
        "retries of a job without `retryBudget`, over all its datacenters",
        Min = 0, Max = nameof(RetryBudgetConfig.Max))]
    int Default,
    [Setting("RETRY_BUDGET_MAX", "the most retries of any job", Min = 0, Max = RetryBudgetConfig.CeilingMax)]
    int Max,
    [Setting("RETRY_BUDGET_PER_WORKFLOW_DEFAULT",
        "retries of each workflow in a job without `retryBudgetPerWorkflow`",
        Min = 0, Max = nameof(RetryBudgetConfig.PerWorkflowMax))]
    int PerWorkflowDefault,
    [Setting("RETRY_BUDGET_PER_WORKFLOW_MAX",
        "the most retries of any workflow", Min = 0, Max = RetryBudgetConfig.CeilingMax)]
    int PerWorkflowMax)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "RETRY_BUDGET_";

    /// <summary>The highest possible limit of a job or a workflow; messages cannot hold more.</summary>
    public const int CeilingMax = 50;

    public static readonly RetryBudgetConfig Standard = new(
        Default: 20, Max: CeilingMax, PerWorkflowDefault: 3, PerWorkflowMax: 5);

    public static RetryBudgetConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults) =>
        new SettingsReader(Prefix, given, faults).Read(Standard, Declared);

    /// <summary>The budget of a job that asks for these numbers; null asks for the default.</summary>
    public (int Total, int PerWorkflow) EffectiveOf(int? total, int? perWorkflow)
    {
        var effective = Math.Clamp(total ?? Default, 0, Max);
        var each = Math.Clamp(perWorkflow ?? PerWorkflowDefault, 0, PerWorkflowMax);
        return (effective, Math.Min(each, effective));
    }
}
