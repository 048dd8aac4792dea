using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>The merged numbers of one step of a workflow.</summary>
/// <param name="Latency">Of all responses and timeouts; null when there are none.</param>
public sealed record StepJson(
    string Name, long Requests, long Errors, long BytesReceived, LatencyJson? Latency) : TrafficJson
{
    /// <inheritdoc cref="PercentileJson.EachOf"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonPropertyOrder(1)]
    public IReadOnlyList<decimal>? Distribution { get; init; }

    /// <summary>Absent for the only step of a workflow, and in a very large result.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonPropertyOrder(2)]
    public TimelineJson? Timeline { get; init; }

    public static StepJson Of(StepStats step) =>
        new StepJson(step.Name, step.Requests, step.Errors, step.BytesReceived, LatencyJson.Of(step.Latency))
        {
            Timeline = TimelineJson.Of(step.Timeline),
        }.With<StepJson>(step.Traffic);

    /// <summary>Null without steps.</summary>
    internal static IReadOnlyList<StepJson>? In(AttemptStats stats) => stats.Steps switch
    {
        [] => null,
        [var only] => [Of(only with { Timeline = Results.Measurement.Timeline.Empty })],
        var all => [.. all.Select(Of)],
    };
}

/// <summary>The requests of a workflow that ended in one of its stages.</summary>
/// <param name="Number">From 1, as in the job file.</param>
/// <param name="Seconds">How much of the stage the numbers cover: its whole intervals of the
/// timeline.</param>
/// <param name="Latency">Within 6%; null without latencies.</param>
public sealed record StageJson(
    int Number, long Seconds, int Intervals, long Requests, long Errors, LatencyJson? Latency)
{
    /// <inheritdoc cref="PercentileJson.EachOf"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<decimal>? Distribution { get; init; }

    public static StageJson Of(StageStats stage) => new(
        stage.Number, stage.Seconds, stage.Intervals, stage.Sum.Requests, stage.Sum.Errors,
        LatencyJson.Of(stage.Sum.Latency))
    {
        Distribution = PercentileJson.EachOf(stage.Sum.Latency),
    };
}

/// <summary>Steps that are not load, or the assets of pages. They are in no other number of a result.
/// </summary>
/// <param name="Role"><c>before</c>, <c>setup</c>, <c>assets</c> or <c>after</c>.</param>
/// <param name="Workflow">Whose users send them; absent for the job's own steps.</param>
public sealed record NonLoadJson(
    string Role,
    IReadOnlyList<StepJson> Steps,
    IReadOnlyList<CheckJson> Checks,
    IReadOnlyList<ErrorKindJson> ErrorKinds,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    string? Workflow = null)
{
    public const string Assets = "assets";

    /// <summary>In the order in which they run; null if there are none.</summary>
    public static IReadOnlyList<NonLoadJson>? In(JobReport report)
    {
        List<NonLoadJson> all =
        [
            .. Of(report.Totals, StepRole.Before, "before"),
            .. report.Workflows.SelectMany(row => Of(row, StepRole.Setup, "setup")),
            .. report.Workflows.SelectMany(row => Of(row, StepRole.Assets, Assets)),
            .. Of(report.Totals, StepRole.After, "after"),
        ];
        return all.Count == 0 ? null : all;
    }

    private static IEnumerable<NonLoadJson> Of(ReportRow row, StepRole role, string name) =>
        from apart in row.Stats.Apart
        where apart.Role == role
        select new NonLoadJson(
            name,
            [.. apart.Steps.Select(StepJson.Of)],
            [.. apart.Checks.Select(CheckJson.Of)],
            [.. apart.ErrorKinds.Select(kind => new ErrorKindJson(kind.Kind, kind.Count))],
            row.Workflow);
}

/// <summary>How often a check passed and failed.</summary>
public sealed record CheckJson(string Step, string Name, long Passed, long Failed)
{
    public static CheckJson Of(CheckCount check) => new(check.Step, check.Name, check.Passed, check.Failed);
}

/// <summary>What happened when.</summary>
/// <param name="Start">When the first interval began.</param>
/// <param name="Seconds">Length of an interval.</param>
public sealed record TimelineJson(WallTime Start, int Seconds, IReadOnlyList<IntervalJson> Intervals)
{
    /// <summary>The errors by kind; absent without errors.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ErrorSeriesJson>? ErrorKinds { get; init; }

    /// <summary>Null when nothing was recorded.</summary>
    public static TimelineJson? Of(Timeline timeline) => timeline.Intervals.IsEmpty
        ? null
        : new TimelineJson(
            timeline.Start, timeline.Seconds,
            [.. timeline.Intervals.Select(interval => IntervalJson.Of(interval, timeline.Seconds))])
        {
            ErrorKinds = ErrorSeriesJson.Of(timeline),
        };
}

/// <param name="Users">On average.</param>
/// <param name="P50Ms">This and the following are absent when nothing was measured.</param>
public sealed record IntervalJson(
    long Requests,
    long Errors,
    long Dropped,
    decimal Users,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    decimal? P50Ms = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    decimal? P95Ms = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    decimal? P99Ms = null)
{
    internal static IntervalJson Of(TimelineInterval interval, int seconds)
    {
        var latency = LatencyJson.Of(interval.Latency);
        return new IntervalJson(
            interval.Requests, interval.Errors, interval.Dropped,
            decimal.Round(interval.UserMilliseconds / (seconds * 1000m), 1),
            latency?.P50Ms, latency?.P95Ms, latency?.P99Ms);
    }
}
