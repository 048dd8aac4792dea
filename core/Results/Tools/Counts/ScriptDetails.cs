using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Tools.Counts;

/// <summary>One request of a script.</summary>
/// <param name="Name">That of its step, without secrets and ids.</param>
/// <param name="At">When it ended, in milliseconds since 1970; 0 if the tool does not tell.</param>
/// <param name="Error">Its kind; null for a success.</param>
/// <param name="Milliseconds">Null if it has no latency.</param>
public readonly record struct ToolRequest(
    string Name, double At, string? Error, double? Milliseconds, long Bytes = 0)
{
    /// <summary>False in the <c>setup</c> and <c>teardown</c> of a script.</summary>
    public bool IsLoad { get; init; } = true;

    /// <summary>Whether it got a redirect, followed or not; false if the tool does not tell.</summary>
    public bool IsRedirected { get; init; }

    /// <summary>Whether it also includes the request to which its redirect led.</summary>
    public bool IsFollowed { get; init; }

    /// <summary>Its scheme, host and port; null if the tool does not tell.</summary>
    public string? Origin { get; init; }
}

/// <summary>The steps, metrics and timeline of a script.</summary>
/// <remarks>Results come late and in batches, so they count at the tool's own time stamps. These are
/// milliseconds since 1970.</remarks>
/// <param name="started">When the tool started.</param>
public sealed class ScriptDetails(WallTime started)
{
    private const long UsersMax = 1_000_000;
    private const long UserGapMillisecondsMax = 3_600_000;
    private const long LifeMillisecondsMax = 2 * JobLimits.DurationSecondsMax * 1000;
    private const double ValueMax = HistogramBuckets.LatencyMax / 1e6;

    private readonly long _started = started.UnixMilliseconds;
    private readonly NamedCounts<string, Step> _steps =
        new(JobLimits.ScriptStepsMax, NamedSums.Other, () => new());
    private readonly NamedCounts<string, Metric> _metrics =
        new(ScriptMetric.CountMax, NamedSums.Other, () => new());

    private readonly StampedTimeline _timeline = new(Timeline.IntervalsMax);
    private (long First, long Last)? _load;
    private (long At, long Count)? _users;
    private bool _hasPage;
    private long _now = started.UnixMilliseconds;

    /// <summary>When the load began; null before that.</summary>
    public WallTime? Began => _load is var (first, _) ? new WallTime(first) : null;

    public IReadOnlyList<StepOrigin> Origins =>
    [
        .. from one in _steps.All
           where one.Value.Origin is not null
           select new StepOrigin(one.Key, one.Value.Origin!),
    ];

    /// <summary>The host tells the time before each line of the tool, and before the end.</summary>
    public void SeeClock(WallTime now) =>
        _now = Math.Clamp(now.UnixMilliseconds, _started, _started + LifeMillisecondsMax);

    public WallTime WallOf(double stamp) => new(TimeOf(stamp));

    /// <summary>The load was under way from one time to another.</summary>
    public void SeeLoad(double from, double until)
    {
        var last = TimeOf(until);
        var first = from > 0 ? (long)Math.Clamp(from, _started, last) : last;
        _load = (Math.Min(first, _load?.First ?? first), Math.Max(last, _load?.Last ?? last));
    }

    /// <summary>There were so many users since the last call, or since the load began.</summary>
    public void SeeUsers(double at, double count)
    {
        var (until, users) = (TimeOf(at), (long)Math.Clamp(count, 0, UsersMax));
        var from = _users?.At ?? _load?.First ?? until;
        _timeline.Users(Math.Max(from, until - UserGapMillisecondsMax), until, users);
        _users = (Math.Max(from, until), users);
    }

    /// <summary>A request that a rate has planned began at this time.</summary>
    public void AddRun(double at) => _timeline.Run(TimeOf(at));

    public void Drop(double at, long count) => _timeline.Drop(TimeOf(at), count);

    public void Add(ToolRequest request)
    {
        var (step, at) = (_steps[NamedCounts.Own(request.Name)], TimeOf(request.At));
        var isError = request.Error is not null;
        long? latency = request.Milliseconds is { } known ? ToolResults.Nanoseconds(known) : null;
        step.Requests++;
        if (request.Origin is { } origin) step.Origin = (step.Origin ?? origin) == origin ? origin : "";
        step.Bytes = ToolResults.Sum(step.Bytes, request.Bytes, JobLimits.BytesReceivedMax);
        if (isError) step.Errors++;
        if (request.IsLoad) step.SeeResponse(request.IsRedirected);
        _hasPage |= request is { IsLoad: true, IsRedirected: false } or { IsLoad: true, IsFollowed: true };
        if (latency is not null) (isError ? step.Failed : step.Succeeded).Record(latency.Value);
        step.Timeline.Request(at, isError, kind: null, latency);
        _timeline.Request(at, isError, request.Error, latency);
        if (!isError) _timeline.Answer(at);
    }

    public void AddValue(string name, double value)
    {
        var metric = _metrics[NamedCounts.Own(name)];
        metric.Sum += value;
        metric.IsClamped |= value is < 0 or > ValueMax;
        metric.Values.Record(ToolResults.Nanoseconds(value));
    }

    /// <summary>The tool has ended. Its last users stayed until the last thing that they did.</summary>
    public void End()
    {
        if (_users is not var (at, count)) return;
        SeeUsers(_load?.Last ?? at, count);
        _users = (at, 0);
    }

    public AttemptStats AddTo(AttemptStats stats)
    {
        var timeline = _timeline.ToTimeline();
        List<ScriptMetric> metrics = [.. _metrics.All.Select(one => one.Value.ToMetric(one.Key))];
        return stats with
        {
            Steps = [.. _steps.All.Select(one => one.Value.ToStats(one.Key, _hasPage))],
            Metrics = metrics,
            Timeline = timeline,
            Users = _users?.Count,
            Began = Began ?? new WallTime(_started),
            Notes = NoteCount.Merge(stats.Notes, NotesOn(metrics)),
        };
    }

    private static IEnumerable<NoteCount> NotesOn(List<ScriptMetric> metrics)
    {
        if (NamesOf(metric => metric.IsClamped) is not "" and var clamped)
            yield return new NoteCount(
                "min, max and percentiles are unknown for metrics with values below 0 or above 68 million: "
                + clamped, 0);
        if (NamesOf(metric => metric.IsSumClamped) is not "" and var large)
            yield return new NoteCount($"sum and avg are unknown for metrics that are too large: {large}", 0);

        string NamesOf(Func<ScriptMetric, bool> isWrong) =>
            string.Join(", ", metrics.Where(isWrong).Select(one => one.Name).Order(StringComparer.Ordinal));
    }

    // The tool runs on this machine. A time outside of its life is no time stamp that we know.
    private long TimeOf(double stamp) =>
        stamp >= _started - 1000 && stamp <= _now ? Math.Max(_started, (long)stamp) : _now;

    private sealed class Step
    {
        private RedirectOnset _onset;

        public string? Origin { get; set; }
        public long Requests { get; set; }
        public long Errors { get; set; }
        public long Bytes { get; set; }
        public HistogramRecorder Succeeded { get; } = new();
        public HistogramRecorder Failed { get; } = new();
        public StampedTimeline Timeline { get; } = new(StepStats.IntervalsMax);

        public void SeeResponse(bool isRedirect) => _onset.See(isRedirect);

        /// <param name="hasPage">Whether the script got any other response than a redirect.</param>
        public StepStats ToStats(string name, bool hasPage) =>
            new(name, Requests, Errors, Bytes, Succeeded.ToHistogram(), Failed.ToHistogram())
            {
                Timeline = Timeline.ToTimeline(),
                ScriptRedirects = AreRedirectsUnexpected(name, hasPage) ? _onset.Redirects : 0,
            };

        // A script may poll until it gets a redirect, and so only lasting ones count.
        private bool AreRedirectsUnexpected(string name, bool hasPage) => hasPage
            ? _onset.IsLasting && _onset.HasBegunLate(areFollowed: false)
            : !name.StartsWith("POST ", StringComparison.Ordinal);
    }

    private sealed class Metric
    {
        public double Sum { get; set; }
        public bool IsClamped { get; set; }
        public HistogramRecorder Values { get; } = new();

        public ScriptMetric ToMetric(string name)
        {
            var thousandths = Math.Abs(Sum * 1000) < ScriptMetric.SumMax
                ? (long)Math.Round(Sum * 1000)
                : ScriptMetric.SumMax;
            return new ScriptMetric(name, thousandths, Values.ToHistogram()) { IsClamped = IsClamped };
        }
    }
}
