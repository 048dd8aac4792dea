using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Counts what the requests of one machine came to.</summary>
/// <remarks>Each request is told exactly once. Every response has a latency, whatever its status, and a
/// request that timed out or broke off has what was waited. One that was refused a connection, or cut off,
/// has none. The steps of a setup, and assets, count only for themselves.</remarks>
/// <param name="watch">Null if nobody looks at single requests.</param>
internal sealed class LoadMeter(IReadOnlyList<StepSpec> steps, RequestWatch? watch = null) : IIterationMeter
{
    // Finer than this, nobody asks how late the generator was: it keeps results small.
    private const int LagBits = 3;

    // The rows of the assets follow those of the steps.
    private readonly StepMeter[] _steps =
    [
        .. steps.Select(step => new StepMeter(step, step.IsSetup ? StepRole.Setup : StepRole.Load)),
        .. steps.Where(step => step.Request.AssetHosts is not null)
            .Select(step => new StepMeter(new StepSpec(step.Name, step.Request), StepRole.Assets)),
    ];

    private readonly StepMeter[] _groups =
    [
        .. steps.SelectMany(step => step.GroupNames).Distinct(StringComparer.Ordinal)
            .Select(name => new StepMeter(new StepSpec(name, steps[0].Request), StepRole.Load)),
    ];

    private readonly HistogramRecorder _lag = new();
    private readonly SortedMap<string, long> _errorKinds = [];
    private readonly SortedMap<string, long> _setupKinds = [];
    private readonly SortedMap<string, long> _assetKinds = [];
    private readonly SortedMap<string, long> _notes = [];
    private IReadOnlyList<TracedRequest> _slowest = [];
    private TimelineRecorder? _timeline;
    private Instant _began;
    private WallTime? _wall;
    private int _users;
    private long _dropped;
    private long _runsLeft;

    public RequestWatch? Watch => watch;

    /// <summary>Takes the times of whole runs, which belong to no step.</summary>
    public TrafficMeter Runs { get; } = new();

    public AssetMeter Assets { get; } = new();

    public WaitRecorder Waits { get; init; } = new([]);

    /// <summary>Null if no stage has a name.</summary>
    public StageMeter? Stages { get; init; }

    /// <summary>Hears which users make no load.</summary>
    public UserTimes UserTimes { get; private set; } = new(Instant.Never);

    /// <summary>Is there after <see cref="Begin"/>.</summary>
    public IterationMeter Iterations { get; private set; } = null!;

    /// <summary>Timers are this late on an idle computer too, so that is no lag.</summary>
    public Duration TimerSlack { get; init; }

    /// <summary>It counts from an instant on, which can be to come.</summary>
    public void Begin(WallTime? wall, Instant at)
    {
        var losses = wall is null ? null : new LossRecorder(wall.Value);
        (UserTimes, _began, _wall) = (new UserTimes(at, losses), at, wall);
        Iterations = new IterationMeter(at, losses);
        if (wall is not { } known) return;
        _timeline = new(known);
        if (steps.Count > JobLimits.PlottedStepsMax) return;

        foreach (var group in _groups) group.Recorder = new(known, StepStats.IntervalsMax);
        if (_steps.Where(step => step.IsLoad).ToList() is not [_, _, ..] several) return;
        foreach (var step in several) step.Recorder = new(known, StepStats.IntervalsMax);
    }

    /// <summary>A request that was answered in full, as expected.</summary>
    public void Respond(int step, Duration latency, long bytes, Instant at)
    {
        _steps[step].Respond(latency, bytes, Since(at));
        if (!_steps[step].IsLoad) return;
        Stages?.FindRow(step, Since(at), latency)?.Respond(latency, bytes, Since(at));
        _timeline?.Request(Since(at), isError: false, latency.Nanoseconds);
        _timeline?.Answer(Since(at));
    }

    /// <summary>A request that was not answered as expected, or not in full.</summary>
    public void Fail(int step, string error, Duration? latency, long bytes, Instant at)
    {
        _steps[step].Fail(latency, bytes, Since(at));
        var kind = CountKind(KindsOf(step), error, 1);
        if (!_steps[step].IsLoad) return;
        Stages?.FindRow(step, Since(at), latency)?.Fail(latency, bytes, Since(at));
        _timeline?.Fail(Since(at), kind, latency?.Nanoseconds);
    }

    /// <summary>The values of a step, or its page, make no request.</summary>
    /// <param name="isError">Whether it counts as a failed request, and not as missing load.</param>
    /// <returns>The kind that it counts as.</returns>
    public string CountUnsent(int step, string fault, bool isError, Instant at)
    {
        var kind = isError ? fault : RequestErrors.Unsent(steps[step].Name, fault);
        if (isError) Fail(step, kind, latency: null, bytes: 0, at);
        else Refuse(step, kind, at);
        return kind;
    }

    /// <summary>A request that left and has no whole response, which is no error of the target: the load cut
    /// it off, or wanted none.</summary>
    public void Unanswered(int step, long bytes, Instant at)
    {
        _steps[step].Unanswered(bytes, Since(at));
        if (!_steps[step].IsLoad) return;
        Stages?.FindRow(step, Since(at), latency: null)?.Unanswered(bytes, Since(at));
        _timeline?.Request(Since(at), isError: false, latency: null);
    }

    public void Event(int step, Instant at)
    {
        if (_steps[step].IsLoad) _timeline?.Answer(Since(at));
    }

    /// <summary>What the checks of a step said of a response.</summary>
    /// <param name="failed">One bit for each check.</param>
    public void Check(int step, ulong failed) => _steps[step].Check(failed);

    /// <summary>The row that takes the assets of a step. It goes where the number of a step does.</summary>
    public int AssetsOf(int step) =>
        steps.Count + steps.Take(step).Count(one => one.Request.AssetHosts is not null);

    /// <summary>A pass through a group has ended.</summary>
    /// <param name="time">Null if none of its requests had a connection.</param>
    public void Pass(int group, Duration? time, long bytes, bool hasFailed, Instant at)
    {
        if (hasFailed) _groups[group].Fail(time, bytes, Since(at));
        else _groups[group].Respond(time ?? Duration.Zero, bytes, Since(at));
    }

    public TrafficMeter TrafficOf(int step) => _steps[step].Traffic;

    /// <inheritdoc cref="StepMeter.ExcuseImage"/>
    public void ExcuseImage(int row) => _steps[row].ExcuseImage();

    /// <summary>Where the time of a request went.</summary>
    public void Time(int step, RequestTiming timing, IterationTrace? trace)
    {
        _steps[step].Time(timing);
        if (trace is null || !timing.HadConnection) return;
        var latency = new Duration(timing.Elapsed);
        if (_slowest.Count == TracedRequest.CountMax && latency <= _slowest[^1].Latency) return;
        var after = new Duration(Math.Max(0, Since(new Instant(timing.From))));
        _slowest = TracedRequest.Slowest([.. _slowest, new(steps[step].Name, latency, after, trace.Id)]);
    }

    /// <summary>A run of a rate begins.</summary>
    public void Run(Instant now) => _timeline?.Run(Since(now));

    /// <summary>Runs of a rate that never begin, because the load ends before they are due.</summary>
    public void Leave(long runs) => _runsLeft += runs;

    /// <summary>Requests that were due and never sent.</summary>
    public void Drop(long arrivals, Instant now)
    {
        if (arrivals == 0) return;
        _dropped += arrivals;
        _timeline?.Drop(Since(now), arrivals);
    }

    /// <summary>Requests that were never sent, because of a limit of the load or its host. They count as
    /// dropped, and the limit is named among the kinds of errors.</summary>
    public void Refuse(string limit, long arrivals, Instant now)
    {
        Drop(arrivals, now);
        CountKind(_errorKinds, limit, arrivals);
    }

    /// <summary>A request of a step was never sent. It counts as dropped if the step is load.</summary>
    public void Refuse(int step, string limit, Instant now)
    {
        if (_steps[step].IsLoad) Drop(1, now);
        CountKind(KindsOf(step), limit, 1);
    }

    /// <summary>Names a reason among the kinds of errors, which is none.</summary>
    public void Note(string reason) => CountKind(_errorKinds, reason, 1);

    public void UntilHeld(int index) => _steps[index].Held++;

    public void Tell(string note) => _notes[note] = _notes.GetValueOrDefault(note) + 1;

    /// <summary>Like <see cref="Tell"/>, for a text that the target can vary without end.</summary>
    public void TellIfRoom(string note)
    {
        if (_notes.Count < NoteCount.KindsMax / 2 || _notes.ContainsKey(note)) Tell(note);
    }

    /// <summary>From now on there are so many users.</summary>
    public void Users(int count, Instant now)
    {
        _users = count;
        _timeline?.Users(Since(now), count);
        UserTimes.Want(count, now);
    }

    /// <summary>By how much the host was late in something that only depended on itself.</summary>
    public void Lag(Duration lag)
    {
        var nanoseconds = Math.Max(0, (lag - TimerSlack).Nanoseconds);
        var dropped = (int)Math.Max(0, long.Log2(Math.Max(1, nanoseconds)) - LagBits);
        _lag.Record(nanoseconds >> dropped << dropped);
    }

    /// <summary>The load waits for the copies only, not for what is made of them.</summary>
    /// <param name="busyUsers">Null once the load has ended.</param>
    public MeterCopy Copy(Instant now, int? busyUsers, IReadOnlyList<Backlog> backlogs)
    {
        var counts = AttemptStats.None with
        {
            Dropped = _dropped,
            ErrorKinds = Listed(_errorKinds),
            Timeline = _timeline?.ToTimeline(Since(now)).Merge(UserTimes.Losses()) ?? Timeline.Empty,
            Iterations = Iterations?.ToStats(backlogs),
            Waits = Waits.ToStats(),
            Unsent = UserTimes.At(now) with { Runs = _runsLeft },
            Slowest = _slowest,
            // A job without samples of failures wants nothing of its responses in the result.
            Assets = watch is null ? [] : Assets.ListWorst(),
            Users = busyUsers is { } busy ? Math.Max(busy, _users) : 0,
            Began = _wall,
            Notes = [.. _notes.Select(note => new NoteCount(note.Key, note.Value))],
        };
        return new MeterCopy(counts, [.. _steps.Select(step => step.Copy(Since(now)))], _lag.Copy())
        {
            KindsApart = [(StepRole.Setup, Listed(_setupKinds)), (StepRole.Assets, Listed(_assetKinds))],
            Groups = [.. _groups.Select(group => group.Copy(Since(now)))],
            Stages = Stages?.Copy(Since(now)),
            Runs = Runs.Copy(),
        };
    }

    // Names of the user's can be in the kinds, so there can be many and long ones.
    private static string CountKind(SortedMap<string, long> kinds, string kind, long count)
    {
        kind = ClippedText.Of(kind, JobLimits.NameLengthMax);
        if (kinds.Count >= JobLimits.ErrorKindsMax && !kinds.ContainsKey(kind)) kind = "other";
        kinds[kind] = kinds.GetValueOrDefault(kind) + count;
        return kind;
    }

    private static List<ErrorCount> Listed(SortedMap<string, long> kinds) =>
        [.. kinds.Select(kind => new ErrorCount(kind.Key, kind.Value))];

    private long Since(Instant at) => (at - _began).Nanoseconds;

    private SortedMap<string, long> KindsOf(int step) => _steps[step].IsLoad ? _errorKinds
        : _steps[step].Role == StepRole.Setup ? _setupKinds
        : _assetKinds;
}
