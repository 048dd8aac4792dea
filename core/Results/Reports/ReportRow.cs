using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The merged numbers of a part of a job. A null name means all.</summary>
public sealed record ReportRow(string? Workflow, string? Datacenter, string? Worker, AttemptStats Stats)
{
    /// <summary>Whether it has no requests only because none were reported. The target may have got
    /// some.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>Millionths of a request a second; only with several workers or after a move.</summary>
    public Int128? RateMillionths { get; init; }

    public long Requests => Stats.Requests;

    public long Errors => Stats.Errors;

    /// <summary>Errors per million requests, rounded; 0 without requests.</summary>
    public int ErrorRateMillionths => Millionths(Errors, Requests);

    /// <inheritdoc cref="ErrorRateMillionths"/>
    public static int Millionths(long errors, long requests) =>
        requests == 0 ? 0 : (int)((((Int128)errors * 1_000_000) + (requests / 2)) / requests);

    /// <summary>The sum of all runs that count.</summary>
    internal static ReportRow Sum(IEnumerable<SlotWorkflow> runs) => new(
        null,
        null,
        null,
        AttemptStats.Sum(runs.Select(run => run.Stats)));
}

/// <summary>The numbers of a workflow in a slot.</summary>
/// <param name="Index">The workflow's index in the job.</param>
/// <param name="State">How its last attempt ended; null until the slot has reported.</param>
/// <param name="Attempts">Number of attempts; 0 until the slot has reported.</param>
/// <param name="Stats">The numbers of all attempts.</param>
public sealed record SlotWorkflow(
    int Index,
    string Workflow,
    string Datacenter,
    string Worker,
    AttemptState? State,
    int Attempts,
    AttemptStats Stats)
{
    public int Slot { get; internal init; }

    /// <summary>Which part it is of a workflow that several workers share.</summary>
    public WorkflowPart Part { get; init; } = WorkflowPart.Whole;

    /// <summary>Why its guard killed it; null if it did not.</summary>
    public ResourceKill? Kill { get; init; }

    /// <summary>Attempts before the last one.</summary>
    public IReadOnlyList<EarlierAttempt> Earlier { get; init; } = [];

    /// <summary>All its attempts. While it runs, as in <see cref="WorkflowProgress.Spans"/>.</summary>
    internal IReadOnlyList<AttemptSpan> Spans { get; private init; } = [];

    /// <summary>How long the load paused after each of them.</summary>
    internal IReadOnlyList<Duration> Gaps { get; init; } = [];

    /// <summary>The numbers of the earlier attempts whose load was made again.</summary>
    public AttemptStats Repeated => EarlierAttempt.Repeated(Earlier);

    /// <summary>For how long its attempts may have made load that its numbers lack.</summary>
    public Duration Unknown { get; private init; }

    /// <summary>The first number of a run that its attempts have not used; null without steps.</summary>
    public long? NextRun { get; private init; }

    internal bool IsInCompletedSlot { get; init; }

    /// <summary>What its slot was to run; null if that is the job's own workflow.</summary>
    internal WorkflowSpec? Order { get; init; }

    /// <summary>Where it goes on; null unless its datacenter was lost.</summary>
    internal MovedWorkflow? Moved { get; init; }

    /// <summary>Names its part of the job's load, which can move between datacenters.</summary>
    internal string PartName => Order?.LoadPart is { } part ? $"{part.Index}" : Datacenter;

    /// <summary>Requests whose load was made again, here or after a move. A move repeats no iteration.
    /// </summary>
    internal long RepeatedRequests => this is { Moved.IsDone: false, Order.Iterations: null }
        ? Math.Max(0, Stats.Requests - (Order.Resumes ? Moved.Requests : 0))
        : Repeated.Requests;

    /// <summary>Whether it was lost before it reported a request. Some may have been under way.</summary>
    internal bool IsUnheard => State == AttemptState.Lost && Stats.Requests == 0;

    /// <summary>Its numbers by worker, one part for each attempt.</summary>
    internal IReadOnlyList<(string Worker, AttemptStats Stats)> Parts { get; private init; } = [];

    /// <summary>How much of one datacenter's load, or of the total, its datacenter makes, in millionths.
    /// </summary>
    internal int WeightIn(JobSpec job) => Order?.LoadPart is { IsOfTotal: true } part
        ? job.Datacenters.MillionthsOf(part.Index)
        : JobLimits.MillionthsMax;

    /// <summary>What its dropped requests are a share of. A rate with steps drops whole runs, and so do the
    /// tools that count runs.</summary>
    internal long DueIn(JobSpec job)
    {
        var workflow = Order ?? job.Workflows[Index];
        var sent = (workflow.Tool is null ? null : Stats.Runs) ?? Stats.Requests;
        return Math.Max(workflow.PlannedRuns ?? sent + Stats.Dropped, Stats.Dropped);
    }

    internal static SlotWorkflow Of(
        SlotStatus slot, WorkflowSpec workflow, WorkflowProgress progress) => new(
        progress.Workflow,
        workflow.Name,
        slot.Datacenter,
        progress.Worker,
        State: null,
        Attempts: 0,
        progress.Stats)
        {
            Part = workflow.Part,
            Order = workflow.LoadPart is null ? null : workflow,
            Parts = [(progress.Worker, progress.Stats)],
            Spans = progress.Spans,
        };

    internal static SlotWorkflow Of(
        string datacenter, SlotState slot, WorkflowSpec workflow, WorkflowResult result) => new(
        result.Workflow,
        workflow.Name,
        datacenter,
        result.Worker,
        result.Outcome.State,
        result.Attempts,
        result.Stats)
        {
            Part = workflow.Part,
            Order = workflow.LoadPart is null ? null : workflow,
            Kill = result.Outcome.Kill,
            Earlier = result.Earlier,
            Spans = AttemptSpan.List(result.Earlier, result.Worker, result.Outcome, AttemptStats.None),
            Unknown = result.Unknown,
            NextRun = workflow.Scenario is null
                ? null
                : workflow.FirstRun + (result.Earlier is [.., var last] ? last.Next?.FirstRun ?? 0 : 0)
                    + result.Outcome.Stats.Runs,
            IsInCompletedSlot = slot == SlotState.Completed,
            Parts =
            [
                .. result.Earlier.Where(earlier => earlier.Counts)
                    .Select(earlier => (earlier.Worker, earlier.Stats)),
                (result.Worker, result.Outcome.Stats),
            ],
        };
}

/// <summary>How much of the planned work the numbers cover.</summary>
/// <param name="Wanted">Datacenters that the job wants.</param>
/// <param name="Completed">Datacenters that completed; failed and cancelled ones are counted the same
/// way.</param>
/// <param name="Missing">Chosen datacenters without a report, in the order of slots. Slots without a
/// datacenter are not listed.</param>
/// <param name="PlannedRequests">Planned requests of all workflows with a rate, in all wanted datacenters;
/// null if there are none. With virtual users, the number cannot be planned.</param>
/// <param name="DoneRequests">Requests that these workflows made, less repeated ones. Missing ones were
/// dropped, cut off or never started. Null if it is unknown.</param>
public sealed record ReportCoverage(
    int Wanted,
    int Completed,
    int Failed,
    int Cancelled,
    IReadOnlyList<string> Missing,
    long? PlannedRequests,
    long? DoneRequests)
{
    /// <summary>Requests whose load was made again. The target got them beyond the planned ones.</summary>
    public long RepeatedRequests { get; init; }

    /// <summary>Whether a part of the job may have sent requests that it never reported.</summary>
    public bool IsPartlyUnknown { get; init; }

    internal static ReportCoverage Of(JobStatus status, IReadOnlyList<SlotWorkflow> runs)
    {
        var (spec, slots) = (status.Spec, status.Slots.Where(slot => status.HeirOf(slot) is null).ToList());
        var isOpen = spec.Workflows.Any(workflow => workflow.PlannedRequests is not null);
        return new ReportCoverage(
            spec.Datacenters.Count,
            slots.Count(slot => slot.Outcome?.State == SlotState.Completed),
            slots.Count(slot => slot.Outcome?.State == SlotState.Failed),
            slots.Count(slot => slot.Outcome?.State == SlotState.Cancelled),
            [.. slots.Where(slot => slot.Outcome is null && slot.Datacenter != "").Select(s => s.Datacenter)],
            isOpen ? spec.Workflows.Sum(one => one.PlannedRequests) * spec.Datacenters.Copies : null,
            isOpen ? runs.Where(run => spec.Workflows[run.Index].PlannedRequests is not null)
                .Sum(run => run.Stats.Requests - run.RepeatedRequests) : null)
        {
            RepeatedRequests = runs.Sum(run => run.RepeatedRequests),
        };
    }
}
