using System.Text.Json;
using System.Text.Json.Serialization;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Why a job is where it is, as <c>GET /v1/jobs/{id}/explain</c> tells it.</summary>
/// <param name="Since">Since when it is in its state.</param>
/// <param name="Routing">How its datacenters were chosen, in lines; empty where the gate that is asked did
/// not choose them.</param>
/// <param name="Slo">How its latencies keep to their targets where it runs, in lines; empty where the gate
/// that is asked heard nothing of them lately.</param>
/// <param name="Waits">Everything that has not ended, with the name of what it waits for.</param>
public sealed record ExplanationJson(
    JobId Id,
    string Name,
    JobState State,
    string Reason,
    WallTime Since,
    CompletionJson Completion,
    RetryBudgetJson RetryBudget,
    IReadOnlyList<WaitJson> Waits,
    IReadOnlyList<SlotExplanationJson> Slots,
    IReadOnlyList<string> Routing,
    IReadOnlyList<string> Slo)
{
    /// <inheritdoc cref="ReportJson.Decisions"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DecisionNote>? Decisions { get; init; }

    /// <inheritdoc cref="JobStatus.CancelledBy"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CancelledBy { get; init; }

    /// <summary>Its steps before the load; absent if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BeforeAfterJson? Before { get; init; }

    /// <summary>Its steps after the load; absent if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BeforeAfterJson? After { get; init; }

    public static ExplanationJson Of(JobExplanation explanation)
    {
        var status = explanation.Status;
        return new ExplanationJson(
            status.Id,
            status.Spec.Name,
            status.State,
            status.Reason,
            status.Since,
            CompletionJson.Of(explanation),
            RetryBudgetJson.Of(explanation),
            [.. status.IsTerminal ? [] : status.Slots.SelectMany(slot => WaitJson.Of(slot, status.Spec))],
            [.. explanation.Slots.Select(slot => SlotExplanationJson.Of(slot, explanation))],
            explanation.Routing,
            status.Slo)
        {
            Decisions = DecisionNotes.Of(status) is [_, ..] notes ? notes : null,
            CancelledBy = status.CancelledBy,
            Before = BeforeAfterJson.Of(status.Before),
            After = BeforeAfterJson.Of(status.After),
        };
    }
}

/// <summary>What makes the job complete.</summary>
/// <param name="Reason">Why it was, by its name: <c>all_dcs_reported</c>, <c>min_dcs_reached</c>,
/// <c>min_dcs_unreachable</c>, <c>deadline_expired</c>; <c>waiting</c> before, and of a job that ended
/// otherwise.</param>
/// <param name="When">What it waits for; empty once it has ended.</param>
/// <param name="Deadline">When it ends whatever has been reported by then.</param>
/// <param name="MinDcs">Datacenters that have to complete.</param>
public sealed record CompletionJson(string Reason, string When, WallTime Deadline, int MinDcs, int Slots)
{
    /// <summary>Whether it waits for an operator. It has no deadline then; absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsHeld { get; init; }

    internal static CompletionJson Of(JobExplanation explanation) => new(
        ReasonNames.Of(explanation.Completion),
        explanation.CompletesWhen,
        explanation.Deadline,
        explanation.Terms.MinDcs,
        explanation.Status.Spec.Datacenters.Count)
    {
        IsHeld = explanation.Status.IsHeld,
    };
}

/// <summary>The job's retry budget, over all its datacenters.</summary>
/// <param name="Granted">Of datacenters that have reported, by their results; of the others, by what they
/// last told of their own ledgers.</param>
/// <param name="Left">What can still be granted, as far as is known.</param>
/// <param name="Unheard">The part of that which datacenters may have granted that are not heard of.</param>
/// <param name="Reserve">The part of that which the gates have not counted for any slot.</param>
/// <param name="Grants">Every grant whose cause is known.</param>
public sealed record RetryBudgetJson(
    int Total,
    int PerWorkflow,
    int Granted,
    int Left,
    int Unheard,
    int Reserve,
    IReadOnlyList<GrantJson> Grants)
{
    internal static RetryBudgetJson Of(JobExplanation explanation)
    {
        var (terms, status) = (explanation.Terms, explanation.Status);
        var granted = explanation.RetriesGranted;
        return new RetryBudgetJson(
            terms.RetryBudget, terms.RetryBudgetPerWorkflow, granted, terms.RetryBudget - granted,
            explanation.RetriesUnheard, explanation.RetryReserve,
            [
                .. from slot in explanation.Slots
                   from grant in slot.Grants
                   select new GrantJson(
                       slot.Slot, status.Slots[slot.Slot].Datacenter,
                       status.Spec.Workflows[grant.Workflow].Name, grant.Attempt, grant.Cause),
            ]);
    }
}

/// <param name="Attempt">The one that it was granted for.</param>
/// <param name="Cause">How the attempt before it ended.</param>
public sealed record GrantJson(int Slot, string Datacenter, string Workflow, int Attempt, string Cause);

/// <summary>A part of the job that has not ended.</summary>
/// <param name="Workflow">Null for the slot as a whole.</param>
/// <param name="For">What it waits for, or <c>running</c>.</param>
/// <param name="Reason">The same in words.</param>
/// <param name="Since">Since when it waits, or runs; null where nobody said so far.</param>
/// <param name="Until">When the wait is over; null where that depends on others.</param>
public sealed record WaitJson(
    int Slot,
    string Datacenter,
    string? Workflow,
    string For,
    string Reason,
    WallTime? Since,
    WallTime? Until)
{
    internal const string Running = "running";

    internal static IEnumerable<WaitJson> Of(SlotStatus slot, JobSpec spec)
    {
        if (slot.Outcome is not null) return [];
        if (slot.Wait is { } wait)
            return [new WaitJson(
                slot.Slot, slot.Datacenter, null, NameOf(wait.For), slot.Reason, wait.Since, wait.Until)];
        // Nothing was heard of its workflows yet.
        if (slot.Workflows.Count == 0)
            return [new WaitJson(slot.Slot, slot.Datacenter, null, Running, slot.Reason, null, null)];
        return slot.Workflows.Where(progress => progress.Phase != WorkflowPhase.Ended)
            .Select(progress => new WaitJson(
                slot.Slot, slot.Datacenter, spec.Workflows[progress.Workflow].Name,
                progress.Wait is { } waits ? NameOf(waits.For) : Running,
                progress.Wait is null
                    ? $"attempt {progress.Attempt} runs on {progress.Worker}"
                    : progress.Reason,
                progress.Wait is null ? progress.Started : progress.Wait.Since,
                progress.Wait?.Until));
    }

    internal static string NameOf(WaitReason reason) =>
        JsonNamingPolicy.SnakeCaseLower.ConvertName(reason.ToString());
}

/// <param name="Epoch">How often the slot was given to a datacenter.</param>
/// <param name="RetryShare">Retries of the job's budget that the gates have counted for it.</param>
/// <param name="Refusals">Datacenters that did not take it, the newest last.</param>
/// <param name="Workflows">Those that anything was heard of.</param>
public sealed record SlotExplanationJson(
    int Slot,
    string Datacenter,
    SlotPhase Phase,
    string Reason,
    int Epoch,
    int RetryShare,
    int RetriesGranted,
    IReadOnlyList<RefusalJson> Refusals,
    IReadOnlyList<WorkflowExplanationJson> Workflows)
{
    /// <summary>Absent unless the job has a total load, or may move.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ShareJson? Share { get; init; }

    internal static SlotExplanationJson Of(SlotExplanation slot, JobExplanation job)
    {
        var status = job.Status.Slots[slot.Slot];
        return new SlotExplanationJson(
            slot.Slot,
            status.Datacenter,
            status.Phase,
            status.Reason,
            slot.Epoch,
            slot.RetryShare,
            slot.RetriesGranted,
            [.. slot.Refusals.Select(refusal => new RefusalJson(refusal.Datacenter, refusal.Reason))],
            [
                .. status.Outcome is { } outcome
                    ? outcome.Workflows.Select(result => WorkflowExplanationJson.Of(result, job))
                    : status.Workflows.Select(progress => WorkflowExplanationJson.Of(progress, job)),
            ])
        {
            Share = ShareJson.Of(job.Status, status),
        };
    }
}

/// <summary>One workflow in one slot.</summary>
/// <param name="State">How it ended; null while it runs or waits.</param>
/// <param name="Attempts">Made so far.</param>
/// <param name="RetriesLeft">That it may still use, over all datacenters, as far as the job has them.</param>
/// <param name="Reason">What it waits for, or why it did not complete; else empty.</param>
public sealed record WorkflowExplanationJson(
    string Workflow,
    WorkflowPhase Phase,
    AttemptState? State,
    int Attempts,
    int RetriesGranted,
    int RetriesLeft,
    string Reason)
{
    /// <summary>Why its guard killed it; absent when it did not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public KillJson? Kill { get; init; }

    /// <summary>Why guards killed attempts before the last one; absent when they did not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<EarlierKillJson>? EarlierKills { get; init; }

    internal static WorkflowExplanationJson Of(WorkflowProgress progress, JobExplanation job) => new(
        job.Status.Spec.Workflows[progress.Workflow].Name,
        progress.Phase,
        null,
        progress.Attempt,
        progress.RetriesGranted,
        progress.Phase == WorkflowPhase.Ended ? 0 : LeftOf(progress.Workflow, job),
        progress.Reason);

    internal static WorkflowExplanationJson Of(WorkflowResult result, JobExplanation job) => new(
        job.Status.Spec.Workflows[result.Workflow].Name,
        WorkflowPhase.Ended,
        result.Outcome.State,
        result.Attempts,
        Math.Max(0, result.Attempts - 1),
        0,
        result.Outcome.State == AttemptState.Completed ? "" : result.Outcome.Reason)
    {
        Kill = KillJson.Of(result.Outcome.Kill),
        EarlierKills = EarlierKillJson.Of(result.Earlier),
    };

    private static int LeftOf(int workflow, JobExplanation job)
    {
        var used = job.Slots.Sum(slot => slot.Grants.Count(grant => grant.Workflow == workflow));
        return Math.Clamp(
            job.Terms.RetryBudgetPerWorkflow - used, 0, job.Terms.RetryBudget - job.RetriesGranted);
    }
}

public sealed record RefusalJson(string Datacenter, string Reason);
