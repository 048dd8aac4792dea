using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The merged numbers of a job: final after its end, preliminary before.</summary>
/// <remarks>It counts what the target has seen. A slot that has reported counts with all its attempts. A slot
/// that has not counts with its newest progress: while the job runs, and if the gates stored that at its end.
/// Every row is the exact sum of its parts, so the rows of one kind add up to the totals.</remarks>
/// <param name="Workflows">One row for each workflow, in the job's order. Workers that share a workflow are
/// one row, here and in <paramref name="Cells"/>.</param>
/// <param name="Datacenters">By name.</param>
/// <param name="Cells">One row for each workflow in each datacenter.</param>
/// <param name="Workers">Workers with numbers in the totals, by name.</param>
/// <param name="Thresholds">The thresholds on the current totals, in the job's order, and then the
/// default ones.</param>
/// <param name="Runs">Each workflow in each slot, whether it counts or not.</param>
public sealed record JobReport(
    JobState State,
    string Reason,
    ReportCoverage Coverage,
    ReportRow Totals,
    IReadOnlyList<ReportRow> Workflows,
    IReadOnlyList<ReportRow> Datacenters,
    IReadOnlyList<ReportRow> Cells,
    IReadOnlyList<ReportRow> Workers,
    IReadOnlyList<ThresholdVerdict> Thresholds,
    IReadOnlyList<SlotWorkflow> Runs)
{
    /// <summary>Notes for reading the numbers correctly.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The first failures of each step and kind of error.</summary>
    public IReadOnlyList<WorkflowFailure> Failures { get; init; } = [];

    /// <summary>Whether the job ended early because a threshold could no longer hold.</summary>
    public bool IsAborted { get; init; }

    /// <summary>How the job ended; null while it runs.</summary>
    public JobConclusion? Conclusion { get; init; }

    /// <summary>The workflows of a completed job that lack some of their load, the worst first.</summary>
    public IReadOnlyList<MissingLoad> Missing { get; init; } = [];

    public static JobReport Of(JobStatus status)
    {
        var spec = status.Spec;
        List<SlotWorkflow> runs = [.. status.Slots.SelectMany(slot => SlotWorkflows.Of(status, slot))];
        var (thresholds, missing, conclusion) = JobJudgement.Of(status, runs);
        // The parts of a workflow follow its first one.
        List<(string Name, List<SlotWorkflow> Runs)> workflows =
        [
            .. spec.Workflows.Index().Where(workflow => workflow.Item.Part.Index == 0)
                .Select(workflow => (
                    workflow.Item.Name,
                    runs.Where(run => run.Index - run.Part.Index == workflow.Index).ToList())),
        ];
        var report = new JobReport(
            status.State,
            status.Reason,
            ReportCoverage.Of(status, runs),
            ReportRow.Sum(runs),
            [.. workflows.Select(workflow => ReportRow.Sum(workflow.Runs) with { Workflow = workflow.Name })],
            [.. Grouped(runs, run => run.Datacenter)
                .Select(group => group.Row with { Datacenter = group.Name })],
            [.. workflows.SelectMany(workflow =>
                Grouped(workflow.Runs, run => run.Datacenter).Select(group =>
                    group.Row with { Workflow = workflow.Name, Datacenter = group.Name }))],
            WorkersOf(runs),
            thresholds,
            runs)
        {
            Notes = ReportNotes.Of(status, runs, thresholds, missing),
            Failures = WorkflowFailure.In(spec, runs),
            IsAborted = status.IsAborted,
            Conclusion = conclusion,
            Missing = missing,
        };
        report = report.With(new UnknownLoad(status, runs)) with
        {
            Notes = [.. report.Notes, .. UnknownLoad.NotesOn(status)],
        };
        report.CheckSums();
        if (runs.Exists(run => run.Moved is not null || run.Part.Count > 1)) report = report.WithRates(spec);
        return BeforeAfterReport.AddTo(report, status);
    }

    private void CheckSums()
    {
        foreach (var rows in (IReadOnlyList<ReportRow>[])[Workflows, Datacenters, Cells, Workers])
        {
            Invariant.Holds(rows.Sum(row => row.Requests) == Totals.Requests);
            Invariant.Holds(rows.Sum(row => row.Errors) == Totals.Errors);
            Invariant.Holds(rows.Sum(row => row.Stats.Dropped) == Totals.Stats.Dropped);
        }
    }

    /// <summary>With several workers or a move, the sum of their times does not say how fast a load was.
    /// </summary>
    private JobReport WithRates(JobSpec spec)
    {
        return this with
        {
            Totals = Rated(Totals),
            Workflows = [.. Workflows.Select(Rated)],
            Datacenters = [.. Datacenters.Select(Rated)],
            Cells = [.. Cells.Select(Rated)],
        };

        ReportRow Rated(ReportRow row) => row with
        {
            RateMillionths = ThresholdScope.RateOf(spec,
            [
                .. Runs.Where(run => (row.Workflow ?? run.Workflow) == run.Workflow
                    && (row.Datacenter ?? run.Datacenter) == run.Datacenter),
            ]),
        };
    }

    private JobReport With(UnknownLoad unknown) => !unknown.Exists ? this : this with
    {
        Coverage = Coverage with
        {
            IsPartlyUnknown = true,
            DoneRequests = Coverage.DoneRequests == 0 ? null : Coverage.DoneRequests,
        },
        Totals = unknown.Mark(Totals),
        Workflows = [.. Workflows.Select(unknown.Mark)],
        Datacenters = [.. Datacenters.Select(unknown.Mark)],
        Cells = [.. Cells.Select(unknown.Mark)],
        Workers = [.. Workers.Select(unknown.Mark)],
    };

    private static List<ReportRow> WorkersOf(IEnumerable<SlotWorkflow> runs) =>
    [
        .. runs.SelectMany(run => run.Parts)
            .GroupBy(part => part.Worker, StringComparer.Ordinal)
            .OrderBy(worker => worker.Key, StringComparer.Ordinal)
            .Select(worker => new ReportRow(
                null, null, worker.Key, AttemptStats.Sum(worker.Select(part => part.Stats)))),
    ];

    private static IEnumerable<(string Name, ReportRow Row)> Grouped(
        IEnumerable<SlotWorkflow> runs, Func<SlotWorkflow, string> nameOf) =>
        runs.GroupBy(nameOf, StringComparer.Ordinal)
            .OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => (group.Key, ReportRow.Sum(group)));
}
