using System.Globalization;
using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>The merged result of an ended job: <c>report.json</c>.</summary>
/// <remarks>Every count is the exact sum of its parts: workflows, datacenters, cells and workers each add up
/// to the totals. A peak is that of the largest part. All attempts count, also those that were lost, killed
/// or cancelled.</remarks>
/// <param name="Totals">Everything merged.</param>
/// <param name="ThresholdsPassed">Whether every threshold holds, and a request succeeded where the job makes
/// any.</param>
/// <param name="Workflows">In the order of the job file.</param>
/// <param name="Datacenters">By name.</param>
/// <param name="Workers">Every worker whose numbers count, by name.</param>
public sealed record ReportJson(
    JobId Id,
    string Name,
    JobState State,
    string Reason,
    WallTime Submitted,
    WallTime? Ended,
    CoverageJson Coverage,
    NumbersJson Totals,
    bool ThresholdsPassed,
    IReadOnlyList<ThresholdJson> Thresholds,
    IReadOnlyList<PartJson> Workflows,
    IReadOnlyList<PartJson> Datacenters,
    IReadOnlyList<PartJson> Workers)
{
    private const string MaskNote =
        "only the job's owner and operators see its secrets, outputs and failed requests; you see ***";

    /// <summary>The name of the token that submitted the job; absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Owner { get; init; }

    /// <summary>How the job is to be taken.</summary>
    public JobConclusion? Conclusion { get; init; }

    /// <summary>The workflows that lack some of their load, the worst first; absent when none does.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<MissingLoadJson>? MissingLoad { get; init; }

    /// <summary>The limit on missing load, if it holds for a completed job; else absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ThresholdJson? MissingLoadLimit { get; init; }

    /// <summary>Those that lack more than the job tolerates.</summary>
    public IEnumerable<MissingLoadJson> Untolerated() => (MissingLoad ?? []).Where(one => !one.IsTolerated);

    /// <summary>What a reader has to know to read the numbers right, in sentences.</summary>
    public IReadOnlyList<string> Notes { get => field ?? []; init; }

    /// <summary>Facts that say nothing against the run, but can change its numbers; absent without any.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Caveats { get; init; }

    /// <summary>Lost workers, retries and moves; absent when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<EventJson>? Events { get; init; }

    /// <summary>What the six decisions have done to the job; absent if none has acted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DecisionNote>? Decisions { get; init; }

    /// <summary>Whether the load went to the test target of the command that ran the job; absent if not.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTestTarget { get; init; }

    /// <summary>Whether the command that wrote this report has repeated an earlier submission.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRepeat { get; init; }

    /// <summary>Workflows that took more than one attempt.</summary>
    public IReadOnlyList<RepeatJson> Repeats { get => field ?? []; init; }

    /// <summary>Each workflow in each datacenter: by workflow in the order of the job file, then by
    /// datacenter.</summary>
    public IReadOnlyList<CellJson> Cells { get => field ?? []; init; }

    /// <summary>One for each slot of a job with a total load, or one that may move; else absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ShareJson>? Shares { get; init; }

    /// <summary>Workflows that their guards killed, with the evidence; absent when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<KilledJson>? Killed { get; init; }

    /// <summary>The first failures of each step and kind of error; absent when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<FailureJson>? Failures { get; init; }

    /// <summary>The slowest requests that were traced; absent when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TracedRequestJson>? Slowest { get; init; }

    /// <summary>The slowest assets, and those that fail most; absent when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AssetJson>? Assets { get; init; }

    /// <summary>The servers that the job file names for its load, such as <c>https://shop.test</c>.</summary>
    public IReadOnlyList<string> Targets { get => field ?? []; init; }

    /// <summary>The time that its workflows take by the job file. Iterations can end them sooner.</summary>
    public decimal PlannedSeconds { get; init; }

    /// <summary>The steps that are not load; absent when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<NonLoadJson>? Apart { get; init; }

    /// <summary>What the job was to put on its target; absent without http workflows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LoadJson? Load { get; init; }

    /// <summary>Of all responses and timeouts; absent when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PercentileJson>? Percentiles { get; init; }

    /// <inheritdoc cref="PercentileJson.EachOf"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<decimal>? Distribution { get; init; }

    /// <summary>What happened when, in the whole job; absent when it was not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimelineJson? Timeline { get; init; }

    /// <summary>How it compares with the run of <c>--baseline</c>; absent without one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BaselineJson? Baseline { get; init; }

    public static ReportJson Of(JobStatus status) => Of(status, JobReport.Of(status));

    /// <param name="report">Of the same status.</param>
    public static ReportJson Of(JobStatus status, JobReport report) => new(
        status.Id,
        status.Spec.Name,
        report.State,
        report.Reason,
        status.Submitted,
        status.Ended,
        CoverageJson.Of(report.Coverage),
        NumbersJson.Of(report.Totals),
        report.Thresholds.All(threshold => !threshold.IsCrossed),
        [.. report.Thresholds.Select(verdict => ThresholdOf(verdict, report))],
        [.. report.Workflows.Select(row => WorkflowOf(row, status, report))],
        [.. report.Datacenters.Select(row => DatacenterOf(row, status))],
        [.. report.Workers.Select(row => new PartJson(row.Worker!, NumbersJson.Of(row)))])
    {
        Owner = status.Owner,
        Conclusion = report.Conclusion,
        MissingLoad = report.Missing.Count == 0 ? null : [.. report.Missing.Select(MissingLoadJson.Of)],
        Cells =
        [
            .. report.Cells.Select(row =>
                new CellJson(row.Workflow!, row.Datacenter!, NumbersJson.Of(row))),
        ],
        Notes = status.IsMasked ? [.. report.Notes, MaskNote] : report.Notes,
        Decisions = DecisionNotes.Of(status, report.Runs) is [_, ..] notes ? notes : null,
        Caveats = status.SharedWith.Count > 0 ? ["another job loaded the same target"] : null,
        MissingLoadLimit = FindMissingLoadLimit(status, report),
        Events = EventJson.Find(report),
        Repeats = [.. report.Runs.Where(run => run.Attempts > 1).Select(RepeatJson.Of)],
        Shares = ShareJson.In(status),
        Killed = KilledIn(report),
        Failures = FailureJson.Of(report.Failures, report.Runs),
        Slowest = TracedRequestJson.In(report),
        Assets = AssetJson.In(report),
        Targets = JobTargets.Of(status),
        PlannedSeconds = JobShape.EndsOf(status.Spec.Workflows, workflow => workflow.Duration)
            .Aggregate(Duration.Zero, Duration.Longer).Milliseconds / 1000m,
        Apart = NonLoadJson.In(report),
        Load = LoadJson.Of(status.Spec),
        Percentiles = PercentileJson.Of(report.Totals.Stats.Latency),
        Distribution = status.IsTerminal ? PercentileJson.EachOf(report.Totals.Stats.Latency) : null,
        Timeline = TimelineJson.Of(report.Totals.Stats.Timeline),
    };

    private static ThresholdJson? FindMissingLoadLimit(JobStatus status, JobReport report)
    {
        var isJudged = status is { State: JobState.Completed, JudgesMissingLoad: true }
            && status.Spec.Workflows.Any(workflow => workflow.MakesLoad);
        if (!isJudged || report.Missing.Any(missing => !missing.IsTolerated)) return null;

        var limit = status.MaxMissingLoad / 1_000_000m;
        var text = string.Create(CultureInfo.InvariantCulture, $"missing load <= {limit:0.######}");
        var worst = report.Missing.Select(missing => missing.Unallowed).DefaultIfEmpty().Max();
        return new ThresholdJson(text, worst / 1_000_000m, Passed: true)
        {
            IsDefault = status.Spec.MaxMissingLoad is null,
        };
    }

    private static ThresholdJson ThresholdOf(ThresholdVerdict verdict, JobReport report)
    {
        var row = report.Workflows.FirstOrDefault(row => row.Workflow == verdict.Threshold.Workflow);
        return (row ?? report.Totals).IsUnknown
            ? ThresholdJson.Of(verdict) with { Value = null, IsUnknown = true }
            : ThresholdJson.Of(verdict);
    }

    private static PartJson WorkflowOf(ReportRow row, JobStatus status, JobReport report)
    {
        var workflow = status.Spec.Workflows.First(one => one.Name == row.Workflow);
        var part = new PartJson(row.Workflow!, NumbersJson.Of(row))
        {
            Timeline = report.Workflows.Count > 1 ? TimelineJson.Of(row.Stats.Timeline) : null,
            SentLoad = SentLoadJson.Of(status, workflow, row, report),
            Metrics = ScriptMetricJson.In(row.Stats),
            Steps = StepJson.In(row.Stats),
            Groups = row.Stats.Groups.Count == 0 ? null : [.. row.Stats.Groups.Select(StepJson.Of)],
            Checks = row.Stats.Checks.Count == 0 ? null : [.. row.Stats.Checks.Select(CheckJson.Of)],
        };
        // Only comparisons and later jobs need the rest, and a running job is asked for often.
        if (!status.IsTerminal) return part;
        var runs = report.Runs.Where(run => run.Workflow == row.Workflow).ToList();
        List<StageJson> stages = runs.Exists(run => run.Attempts > 1 || run.Moved is not null)
            ? []
            : [.. StageStats.Of(workflow, row.Stats.Timeline).Select(StageJson.Of)];
        return part with
        {
            Steps = part.Steps?.Zip(row.Stats.Steps, WithDistribution).ToList(),
            Groups = part.Groups?.Zip(row.Stats.Groups, WithDistribution).ToList(),
            Distribution = PercentileJson.EachOf(row.Stats.Latency),
            Stages = stages.Count == 0 ? null : stages,
            IterationDistribution = part.Numbers.Iterations?.TellMoreThan(part.Numbers) == true
                ? PercentileJson.EachOf(LengthsOfIterations(row.Stats))
                : null,
            NextRun = status.MaxMissingLoad is null ? null : runs.Max(run => run.NextRun),
        };
    }

    private static LatencyHistogram LengthsOfIterations(AttemptStats stats) => stats.Traffic?.Of(Phase.Run)
        ?? stats.Metrics.FirstOrDefault(one => one.Name == "iteration_duration")?.Values
        ?? LatencyHistogram.Empty;

    private static StepJson WithDistribution(StepJson json, StepStats step) =>
        json with { Distribution = PercentileJson.EachOf(step.Latency) };

    private static PartJson DatacenterOf(ReportRow row, JobStatus status) => new(
        row.Datacenter!, NumbersJson.Of(row))
    {
        Percentiles = PercentileJson.Of(row.Stats.Latency),
        Distribution = status.IsTerminal ? PercentileJson.EachOf(row.Stats.Latency) : null,
        Timeline = TimelineJson.Of(row.Stats.Timeline),
    };

    private static List<KilledJson>? KilledIn(JobReport report)
    {
        var killed = report.Runs.Where(run => run.Kill is not null)
            .Select(run => new KilledJson(run.Workflow, run.Datacenter, run.Worker, KillJson.Of(run.Kill)!))
            .ToList();
        return killed.Count == 0 ? null : killed;
    }
}

/// <inheritdoc cref="Det.Results.Reports.MissingLoad"/>
/// <param name="Share">From 0 to 1.</param>
public sealed record MissingLoadJson(
    string Workflow, decimal Share, MissingCause Cause, string Text, bool IsTolerated)
{
    /// <summary>What a user can do about the cause; absent if the load is tolerated.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cure { get; init; }

    public static MissingLoadJson Of(MissingLoad missing) => new(
        missing.Workflow, missing.Millionths / 1_000_000m, missing.Cause, missing.Text, missing.IsTolerated)
    {
        Cure = missing.IsTolerated ? null : missing.Cure,
    };
}

/// <summary>How much of what the job wanted the numbers cover.</summary>
/// <param name="Slots">Datacenters that the job is to run in.</param>
/// <param name="Completed">Those that reported completion; failed and cancelled ones likewise.</param>
/// <param name="Missing">Datacenters that were chosen and have not reported.</param>
/// <param name="PlannedRequests">Arrivals that the job's open models are to start; null when it has
/// none.</param>
/// <param name="DoneRequests">Requests of these workflows, without the repeated ones; null if that is
/// unknown.</param>
public sealed record CoverageJson(
    int Slots,
    int Completed,
    int Failed,
    int Cancelled,
    IReadOnlyList<string> Missing,
    long? PlannedRequests = null,
    long? DoneRequests = null)
{
    /// <summary>Requests of attempts that were followed by another one; the target got them as
    /// well.</summary>
    public long RepeatedRequests { get; init; }

    /// <summary>Whether a part of the job may have sent requests that it never reported; absent if
    /// not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPartlyUnknown { get; init; }

    public static CoverageJson Of(ReportCoverage coverage) => new(
        coverage.Wanted,
        coverage.Completed,
        coverage.Failed,
        coverage.Cancelled,
        coverage.Missing,
        coverage.PlannedRequests,
        coverage.DoneRequests)
    {
        RepeatedRequests = coverage.RepeatedRequests,
        IsPartlyUnknown = coverage.IsPartlyUnknown,
    };
}

/// <param name="Text">The condition as the job file has it, or <c>at least one request succeeds</c>.</param>
/// <param name="Value">What was measured, in the metric's unit; null when nothing was.</param>
public sealed record ThresholdJson(string Text, decimal? Value, bool Passed)
{
    /// <summary>The workflow that it is about; absent for all. The same goes for step and check.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Workflow { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Step { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Check { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Stage { get; init; }

    /// <summary>If its step is <c>*</c>: the one whose value it has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? WorstStep { get; init; }

    /// <summary>The metric of a script that it is about; absent if it is about requests or checks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Metric { get; init; }

    /// <summary>Whether the numbers that it is about were never reported; absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnknown { get; init; }

    /// <summary>Whether the job has it without a line in its file; absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDefault { get; init; }

    public static ThresholdJson Of(ThresholdVerdict verdict) => new(
        verdict.Threshold.Text,
        verdict.MeasuredMillionths is { } measured ? (decimal)measured / 1_000_000m : null,
        !verdict.IsCrossed)
    {
        Workflow = verdict.Threshold.Workflow,
        Step = verdict.Threshold.WrittenStep,
        Stage = verdict.Threshold.Stage,
        WorstStep = verdict.WorstStep,
        Check = verdict.Threshold.Check,
        Metric = verdict.Threshold.OwnMetric,
        IsDefault = verdict.IsDefault,
    };

    /// <inheritdoc cref="Threshold.Described"/>
    public string Described() => Threshold.Describe(Text, Workflow, Step, Check, Metric, Stage);
}

/// <summary>The merged numbers of one workflow, datacenter or worker.</summary>
public sealed record PartJson(string Name, NumbersJson Numbers)
{
    /// <summary>The steps of a workflow, in their order; absent when it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<StepJson>? Steps { get; init; }

    /// <summary>Its timed groups, and its pages with their assets; absent when it has none. Each pass counts
    /// like one request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<StepJson>? Groups { get; init; }

    /// <summary>The checks of these steps; absent when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CheckJson>? Checks { get; init; }

    /// <summary>Of all responses and timeouts in a datacenter; absent elsewhere.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PercentileJson>? Percentiles { get; init; }

    /// <inheritdoc cref="PercentileJson.EachOf"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<decimal>? Distribution { get; init; }

    /// <summary>The same for the durations of a workflow's iterations; absent if each is one request.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<decimal>? IterationDistribution { get; init; }

    /// <summary>The stages of a workflow; absent without any, and after a retry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<StageJson>? Stages { get; init; }

    /// <summary>The <c>firstRun</c> with which a later job sends fresh values; absent for a workflow without
    /// steps or variables.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? NextRun { get; init; }

    /// <summary>What happened when in a datacenter, or in one of several workflows; absent elsewhere, and
    /// when it was not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimelineJson? Timeline { get; init; }

    /// <summary>Of a workflow; absent with <c>iterations</c>, and when it was not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SentLoadJson? SentLoad { get; init; }

    /// <summary>The own counters and trends of a workflow's script; absent when it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ScriptMetricJson>? Metrics { get; init; }
}

/// <summary>The merged numbers of one workflow in one datacenter.</summary>
public sealed record CellJson(string Workflow, string Datacenter, NumbersJson Numbers);

/// <summary>A workflow that took more than one attempt in a datacenter.</summary>
/// <param name="RepeatedSeconds">Of load, that a later attempt made again.</param>
/// <param name="RepeatedRequests">Those of these attempts; they are in all numbers.</param>
public sealed record RepeatJson(
    string Workflow, string Datacenter, int Attempts, decimal RepeatedSeconds, long RepeatedRequests)
{
    /// <summary>How much later the load ended because attempts went on where others had stopped.</summary>
    public decimal GapSeconds { get; init; }

    /// <summary>At most so many runs' counter values and unique rows were skipped.</summary>
    public long SkippedRuns { get; init; }

    public static RepeatJson Of(SlotWorkflow run) => new(
        run.Workflow, run.Datacenter, run.Attempts, run.Repeated.Ran.Milliseconds / 1000m,
        run.Repeated.Requests)
    {
        GapSeconds = run.Gaps.Sum(gap => gap.Milliseconds) / 1000m,
        SkippedRuns = run.Earlier.Sum(earlier => earlier.Next?.Skipped ?? 0),
    };
}
