using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>What a running job does now.</summary>
/// <remarks>A part that has not reported is never counted as zero. The window ends where the slowest part has
/// reported. A part that is silent for longer is named in <paramref name="Unreported"/> instead.</remarks>
/// <param name="Window">Null if no part has reported a whole interval lately.</param>
/// <param name="Unreported">The first few parts whose load the window lacks.</param>
/// <param name="UnreportedCount">How many such parts there are.</param>
/// <param name="RunningIterations">The part of the report's <c>cutOff</c> that is still under way.</param>
public sealed record CurrentLoadJson(
    LoadWindowJson? Window, IReadOnlyList<UnreportedJson> Unreported, int UnreportedCount,
    long RunningIterations)
{
    private const int UnreportedMax = 3;

    /// <summary>Workers and managers each report at least every 2 seconds.</summary>
    private static readonly Duration AgeMax = Duration.FromSeconds(6);

    /// <summary>For how much longer the window is current, if no newer numbers come.</summary>
    public decimal ValidSeconds { get; init; }

    /// <summary>Null if no part of the job is making load or about to resume it.</summary>
    /// <param name="report">Of the same status.</param>
    public static CurrentLoadJson? Of(JobStatus status, JobReport report, WallTime now)
    {
        if (status.IsTerminal) return null;
        var parts = status.Slots.Where(slot => slot.Outcome is null)
            .SelectMany(slot => ListParts(status, slot, report, now)).ToList();
        if (parts.Count == 0) return null;

        var fresh = parts.FindAll(part => part.Lack is null);
        var window = fresh.Count == 0 ? null : LoadWindowJson.Find(
            report.Totals.Stats.Timeline, fresh.Min(part => part.Began), fresh.Min(part => part.Reached));
        List<UnreportedJson> unreported =
        [
            .. parts.Select(part => part.Lack).OfType<UnreportedJson>(),
            .. fresh.Where(part => part.IsResumed && part.Began > window?.From)
                .Select(part => new UnreportedJson($"{part.Name} has only just resumed")),
        ];
        var valid = window is null ? Duration.Zero : fresh.Max(part => part.Reached) + AgeMax - now;
        var running = parts.Sum(part => part.Running);
        return new(window, [.. unreported.Take(UnreportedMax)], unreported.Count, running)
        {
            ValidSeconds = Duration.Shorter(valid, AgeMax).Milliseconds / 1000m,
        };
    }

    private static IEnumerable<Part> ListParts(
        JobStatus status, SlotStatus slot, JobReport report, WallTime now)
    {
        if (slot is { Workflows: [], Datacenter: not "" } and ({ IsUnheard: true } or { Moved: not null }))
            return [new Part(slot.Datacenter).Lacking("has reported no numbers yet")];
        // The first part of a workflow carries the timeline of all.
        var timelines = report.Cells.Where(cell => cell.Datacenter == slot.Datacenter)
            .ToLookup(cell => cell.Workflow, cell => cell.Stats.Timeline, StringComparer.Ordinal);
        var orders = status.WorkflowsOf(slot);
        return
            from progress in slot.Workflows
            let workflow = orders[progress.Workflow]
            where workflow.MakesLoad && HasBegunAndNotEnded(progress)
            let timeline = timelines[workflow.Name].FirstOrDefault(Timeline.Empty)
            select ReadPart(slot, workflow, progress, timeline, now);
    }

    private static bool HasBegunAndNotEnded(WorkflowProgress progress) =>
        progress is { Phase: WorkflowPhase.Running } or { Phase: not WorkflowPhase.Ended, Attempt: > 0 };

    private static Part ReadPart(
        SlotStatus slot, WorkflowSpec workflow, WorkflowProgress progress, Timeline timeline, WallTime now)
    {
        if (progress.Phase != WorkflowPhase.Running)
            return new Part($"workflow '{workflow.Name}' in {slot.Datacenter}").Lacking("waits to resume");

        var span = progress.Spans is [.., var last] ? last : AttemptSpan.Of(progress.Worker, progress.Stats);
        var part = new Part($"workflow '{workflow.Name}' on {progress.Worker}") { Running = span.Running };
        if (progress is { Attempt: > 1, Spans: [] })
            return part.Lacking("was retried, and its manager is too old to say when it last reported");
        if (timeline.IsEmpty && progress.Stats.Requests > 0) return part.Lacking("reports nothing over time");
        if (timeline.IsEmpty || span is not { Began: { } began, Ran.Nanoseconds: > 0 })
            return part.Lacking(workflow.WarmUp > Duration.Zero ? "warms up" : "has reported no numbers yet");

        // The last interval is never whole, and a load tool can write its numbers later than it runs.
        var end = timeline.Start + Duration.FromSeconds(timeline.Seconds * timeline.Intervals.Length);
        var ran = IsFinishing(workflow, progress, span) ? now - began : span.Ran;
        var reached = began + Duration.Shorter(ran, end - began - Duration.FromMilliseconds(1));
        if (now - reached > AgeMax) return part.Lacking("has reported nothing", since: reached);
        var isResumed = progress.Attempt > 1 || slot.Moved is not null;
        return part with { Began = began, Reached = reached, IsResumed = isResumed };
    }

    // The time of a load stands still while its last iterations finish. Only its timeline goes on.
    private static bool IsFinishing(WorkflowSpec order, WorkflowProgress progress, AttemptSpan span)
    {
        var from = Duration.Longer(progress.RetriedFrom ?? Duration.Zero, order.WarmUp ?? Duration.Zero);
        return from + span.Ran >= order.Duration
            || (order.Iterations is { } all && progress.Stats.Iterations?.Begun >= order.OwnOf(all));
    }

    /// <summary>A workflow on one worker, or a whole slot that has not reported.</summary>
    private sealed record Part(string Name)
    {
        /// <summary>Null if its numbers are current. Only then it has the two times.</summary>
        public UnreportedJson? Lack { get; private init; }

        public WallTime Began { get; init; }

        public WallTime Reached { get; init; }

        public bool IsResumed { get; init; }

        public long Running { get; init; }

        public Part Lacking(string why, WallTime? since = null) =>
            this with { Lack = new UnreportedJson($"{Name} {why}", since) };
    }
}

/// <summary>A part of a running job that has no current numbers.</summary>
/// <param name="Since">The time of its last numbers; absent unless it is silent.</param>
public sealed record UnreportedJson(
    string Text,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] WallTime? Since = null);

/// <summary>The sum of the newest whole intervals of a timeline.</summary>
/// <param name="Rate">Requests a second.</param>
/// <param name="Latency">Null if nothing was measured.</param>
public sealed record LoadWindowJson(
    WallTime From, int Seconds, long Requests, long Errors, decimal Rate, LatencyJson? Latency)
{
    private const int SecondsMin = 5;

    /// <summary>Until its end, a job with many workers has latencies in only one of so many intervals.
    /// </summary>
    private const int IntervalsMax = 8;

    /// <summary>Null if no whole interval lies between the two times.</summary>
    internal static LoadWindowJson? Find(Timeline timeline, WallTime began, WallTime reached)
    {
        var length = Duration.FromSeconds(timeline.Seconds);
        var newestFirst = timeline.Intervals
            .Select((one, i) => (From: timeline.Start + (length * i), Sum: one))
            .Where(one => one.From >= began && one.From + length <= reached).Reverse().Take(IntervalsMax);
        var (from, seconds, sum) = (reached, 0, TimelineInterval.None);
        foreach (var interval in newestFirst)
        {
            var lacksLatencies = sum.Latency.Count == 0 && sum.Requests > sum.Errors;
            if (seconds >= SecondsMin && !lacksLatencies) break;
            from = interval.From;
            seconds += timeline.Seconds;
            sum = sum.Plus(interval.Sum, offset: 0);
        }

        if (seconds == 0) return null;
        var rate = decimal.Round((decimal)sum.Requests / seconds, 3);
        return new(from, seconds, sum.Requests, sum.Errors, rate, LatencyJson.Of(sum.Latency));
    }
}
