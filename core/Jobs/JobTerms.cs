using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>The limits of a job, from its submission and the settings of the gate that accepted it. The entry
/// that creates the job holds them, so later settings do not change them.</summary>
/// <param name="RetryBudget">All retries of the job, over all datacenters.</param>
/// <param name="RetryBudgetPerWorkflow">Retries of one workflow; at most
/// <paramref name="RetryBudget"/>.</param>
/// <param name="MinDcs">How many datacenters must complete; all of them without best effort.</param>
/// <param name="Deadline">Best-effort deadline, counted from when enough datacenters have started; null
/// without one.</param>
/// <param name="LateResults">What happens to results after the job's end.</param>
[Encoded]
[Fingerprinted]
public sealed partial record JobTerms(
    [Field(1, Max = JobLimits.RetryBudgetMax)] int RetryBudget,
    [Field(2, Max = JobLimits.RetryBudgetPerWorkflowMax)] int RetryBudgetPerWorkflow,
    [Field(3, Min = 1, Max = JobLimits.DatacentersMax)] int MinDcs,
    [Field(4)] Duration? Deadline,
    [Field(5)] LateResultPolicy LateResults)
{
    /// <summary>How long the job may wait for cores; null for no limit of its own.</summary>
    [Field(6, Max = JobLimits.NanosecondsMax)]
    public Duration? MaxWait { get; init; }

    /// <summary>How long a datacenter goes on while no gate answers it; null for no limit.</summary>
    [Field(7, Max = JobLimits.NanosecondsMax)]
    public Duration? StopWithoutGate { get; init; }

    /// <summary>Which share of a workflow's load may be missing, in millionths; null for no limit.
    /// </summary>
    [Field(8, Max = JobLimits.MillionthsMax)]
    public int? MaxMissingLoad { get; init; }

    public static JobTerms Of(JobSpec spec, RetryBudgetConfig retries, BestEffortConfig bestEffort)
    {
        var (total, each) = retries.EffectiveOf(spec.RetryBudget, spec.RetryBudgetPerWorkflow);
        var targets = spec.Datacenters.Count;
        if (spec.BestEffort is not { Enabled: true } effort)
            return new JobTerms(total, each, targets, Deadline: null, bestEffort.LateResults);
        return new JobTerms(
            total,
            each,
            BestEffortState.MinDcsOf(effort.MinDcs ?? bestEffort.DefaultMinDcs, targets),
            effort.Deadline is { } asked
                ? Duration.Shorter(asked, bestEffort.DeadlineMax)
                : bestEffort.DefaultDeadline ?? JobDeadline.OfBestEffort(spec.Workflows),
            bestEffort.LateResults);
    }

    /// <summary>Notes on values that were lowered or changed.</summary>
    public IReadOnlyList<JobNote> NotesOn(JobSpec spec)
    {
        var notes = new List<JobNote>();
        if (spec.RetryBudget > RetryBudget) Lowered("$.retryBudget", spec.RetryBudget, RetryBudget);
        if (spec.RetryBudgetPerWorkflow > RetryBudgetPerWorkflow)
            notes.Add(new JobNote(
                "$.retryBudgetPerWorkflow",
                $"is {spec.RetryBudgetPerWorkflow}; lowered to {RetryBudgetPerWorkflow} by "
                + (RetryBudgetPerWorkflow == RetryBudget
                    ? "the retryBudget of the whole job"
                    : "the gate's RETRY_BUDGET_PER_WORKFLOW_MAX")));
        var effort = spec.BestEffort is { Enabled: true } asked ? asked : null;
        if (effort?.MinDcs is { } min && min != MinDcs)
            notes.Add(new JobNote(
                "$.bestEffort.minDcs",
                $"is {min}; changed to {MinDcs} for {spec.Datacenters.Count} datacenters"));
        if (effort?.Deadline > Deadline) Lowered("$.bestEffort.deadline", effort.Deadline, Deadline);
        if (Deadline is { } deadline && JobDeadline.Warning(spec.Workflows, deadline) is { } warning)
            notes.Add(new JobNote("$.bestEffort.deadline", warning));
        if (spec.StopWithoutGate > StopWithoutGate)
            Lowered("$.stopWithoutGate", spec.StopWithoutGate, StopWithoutGate);
        if (notes.Count == 0) return [];
        return notes;

        void Lowered(string path, object? wanted, object? effective) =>
            notes.Add(new JobNote(path, $"is {wanted}; lowered to {effective}, the maximum"));
    }

    private void AfterRead(ref FieldReader reader)
    {
        if (RetryBudgetPerWorkflow <= RetryBudget) return;
        reader.Fail($"retryBudgetPerWorkflow is {RetryBudgetPerWorkflow}; at most {RetryBudget} is allowed");
    }
}
