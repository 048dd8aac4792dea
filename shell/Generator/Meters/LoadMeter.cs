using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Slo;

namespace Hyperscale.Det.Shell.Generator.Meters;

/// <summary>Counts what the requests of one loop came to.</summary>
/// <remarks>Each request is told exactly once. Every answer has a latency, whatever its status, and a request
/// that timed out or broke off has what was waited. One that was refused a connection, or cut off, has none.
/// The loop writes, and the thread that reports reads. Steps that are not load count only for
/// themselves.</remarks>
/// <param name="steps">The steps that requests belong to; none for a load of one request.</param>
/// <param name="watch">Null if nobody looks at single requests.</param>
internal sealed class LoadMeter(ILoadHost host, IReadOnlyList<StepMeter> steps, RequestWatch? watch = null)
{
    // Finer than this, nobody asks how late the generator was: it keeps results small.
    private const int LagBits = 3;

    private readonly Lock _lock = new();
    private readonly HistogramRecorder _succeeded = new();
    private readonly HistogramRecorder _failed = new();
    private readonly HistogramRecorder _lag = new();
    private readonly SortedDictionary<string, long> _errorKinds = new(StringComparer.Ordinal);

    // Of the steps that are not load, by role.
    private readonly Dictionary<StepRole, SortedDictionary<string, long>> _apartKinds = [];

    // Of a load without steps.
    private readonly TrafficMeter _traffic = new();
    private readonly Dictionary<string, long> _notes = [];
    private TimelineRecorder? _timeline;
    private UserTimes _users = new(Instant.Never);
    private long _began;

    // For the health of the datacenter (AD-42): of successes and timeouts, as other errors can be fast.
    private TDigest _recent = new();
    private long _requests;
    private long _errors;
    private long _dropped;
    private long _bytes;
    private long _runsLeft;

    /// <summary>Null if nobody looks at single requests.</summary>
    public RequestWatch? Watch => watch;

    /// <summary>The load begins now.</summary>
    /// <param name="now">By the monotonic clock.</param>
    public void Begin(WallTime wall, long now)
    {
        lock (_lock) (_timeline, _users, _began) = (new TimelineRecorder(wall), new(new Instant(now)), now);
    }

    /// <summary>A request that was answered in full, as expected.</summary>
    public void Answer(int step, long nanoseconds, long bytes, long now)
    {
        lock (_lock)
        {
            StepOf(step)?.Answer(nanoseconds, bytes);
            if (IsApart(step)) return;
            _requests++;
            _bytes += bytes;
            _succeeded.Record(nanoseconds);
            TakeRecent(nanoseconds);
            _timeline?.Request(now - _began, isError: false, nanoseconds);
        }
    }

    /// <summary>A request that was answered in full, but not as expected.</summary>
    public void Fail(int step, string error, long nanoseconds, long bytes, long now)
    {
        lock (_lock) CountFailure(step, error, nanoseconds, bytes, now);
    }

    /// <summary>A request that got no whole answer in time.</summary>
    /// <param name="nanoseconds">That were waited.</param>
    public void TimeOut(
        int step, long nanoseconds, long bytes, long now, string error = RequestErrors.TimedOut)
    {
        lock (_lock)
        {
            CountFailure(step, error, nanoseconds, bytes, now);
            if (!IsApart(step)) TakeRecent(nanoseconds);
        }
    }

    /// <summary>A request that failed without a whole answer.</summary>
    /// <remarks>Without a connection it has no latency: a target that is down must not look fast.</remarks>
    public void Break(int step, string error, RequestTiming timing, long now)
    {
        var latency = timing.HadConnection ? timing.Elapsed : (long?)null;
        lock (_lock) CountFailure(step, error, latency, timing.BodyBytes, now);
    }

    /// <summary>A request that left and has no whole answer, which is no error of the target: this process
    /// cut it off, or wanted none.</summary>
    public void Unanswered(int step, long bytes)
    {
        lock (_lock)
        {
            StepOf(step)?.Unanswered(bytes);
            if (IsApart(step)) return;
            (_requests, _bytes) = (_requests + 1, _bytes + bytes);
            _timeline?.Request(host.Nanoseconds - _began, isError: false, latency: null);
        }
    }

    /// <summary>Runs of a rate that never begin, because the load ends before they are due.</summary>
    public void Leave(long runs)
    {
        lock (_lock) _runsLeft += runs;
    }

    /// <summary>Requests that were due and never sent.</summary>
    public void Drop(long arrivals)
    {
        if (arrivals == 0) return;
        lock (_lock)
        {
            _dropped += arrivals;
            _timeline?.Drop(host.Nanoseconds - _began, arrivals);
        }
    }

    /// <summary>Requests that were never sent, because of a limit of this process or machine. They count as
    /// dropped, and the limit is named among the kinds of errors.</summary>
    public void Refuse(string limit, long arrivals)
    {
        Drop(arrivals);
        lock (_lock) CountKind(_errorKinds, limit, arrivals);
    }

    /// <summary>A request of a step was never sent. It counts as dropped if the step is load.</summary>
    public void Refuse(int step, string limit)
    {
        if (!IsApart(step)) Drop(1);
        lock (_lock) CountKind(KindsOf(step), limit, 1);
    }

    /// <summary>Where the time of a request went, however it ended.</summary>
    public void Time(int step, RequestTiming timing)
    {
        lock (_lock) TrafficOf(step).Take(timing);
    }

    /// <summary>How long an event of a streamed answer took.</summary>
    public void Time(int step, Phase phase, long nanoseconds)
    {
        lock (_lock) TrafficOf(step).Record(phase, nanoseconds);
    }

    /// <summary>Bytes that were sent outside of a request.</summary>
    public void Sent(int step, long bytes)
    {
        lock (_lock) TrafficOf(step).Sent(bytes);
    }

    /// <summary>Names a reason among the kinds of errors, which is none.</summary>
    public void Note(string reason)
    {
        lock (_lock) CountKind(_errorKinds, reason, 1);
    }

    /// <summary>Counts something for the notes of the result.</summary>
    public void Tell(string note)
    {
        lock (_lock) _notes[note] = _notes.GetValueOrDefault(note) + 1;
    }

    /// <summary>Adds a note that has no count.</summary>
    public void State(string note)
    {
        lock (_lock) _notes.TryAdd(note, 0);
    }

    /// <summary>Null unless such a request is to be shown.</summary>
    /// <param name="error">Null for a request that succeeded.</param>
    public RequestWatch? WatchFor(int step, string? error) =>
        watch?.Wants(step, error) == true ? watch : null;

    public void Show(SeenRequest seen, long now) =>
        watch?.Take(seen, new Duration(Math.Max(0, now - _began)));

    /// <summary>What the checks of a step said of an answer.</summary>
    /// <param name="failed">One bit for each check.</param>
    public void Check(int step, ulong failed)
    {
        lock (_lock) steps[step].Check(failed);
    }

    /// <summary>From now on there are so many users.</summary>
    public void Users(int count, long now)
    {
        lock (_lock)
        {
            _timeline?.Users(now - _began, count);
            _users.Want(count, new Instant(now));
        }
    }

    /// <summary>Tells which of these users make no load.</summary>
    public void Users(Action<UserTimes> tell)
    {
        lock (_lock) tell(_users);
    }

    /// <summary>By how much this process was late in something that only depended on itself.</summary>
    public void Lag(long nanoseconds)
    {
        // Timers are this late on an idle machine too, and more CPU would not help.
        nanoseconds = Math.Max(0, nanoseconds - host.Sockets.TimerSlack);
        var dropped = Math.Max(0, long.Log2(Math.Max(1, nanoseconds)) - LagBits);
        lock (_lock) _lag.Record(nanoseconds >> (int)dropped << (int)dropped);
    }

    /// <param name="recent">Takes the latencies since the last time.</param>
    public RunStats Snapshot(TDigest recent)
    {
        // The load waits for the copies only, not for what is made of them.
        RunStats counts;
        TDigest latest;
        (HistogramRecorder Succeeded, HistogramRecorder Failed, HistogramRecorder Lag) latencies;
        List<StepMeter> copies;
        TrafficMeter traffic;
        Dictionary<StepRole, List<ErrorCount>> apartKinds;
        lock (_lock)
        {
            (latest, _recent) = (_recent, new TDigest());
            latencies = (_succeeded.Copy(), _failed.Copy(), _lag.Copy());
            copies = [.. steps.Select(step => step.Copy())];
            traffic = _traffic.Copy();
            apartKinds = _apartKinds.ToDictionary(role => role.Key, role => Listed(role.Value));
            var kinds = Listed(_errorKinds);
            counts = new RunStats(_requests, _errors, _dropped, _bytes, LatencyHistogram.Empty, kinds)
            {
                Timeline = _timeline?.ToTimeline(host.Nanoseconds - _began) ?? Timeline.Empty,
                Unsent = _users.At(new Instant(host.Nanoseconds)) with { Runs = _runsLeft },
                Notes = [.. _notes.Select(note => new NoteCount(note.Key, note.Value))],
            };
        }

        recent.Merge(latest);
        var roles = copies.ToLookup(step => step.Role);
        List<StepStats> loaded = [.. roles[StepRole.Load].Select(step => step.ToStats())];
        return counts with
        {
            Succeeded = latencies.Succeeded.ToHistogram(),
            Failed = latencies.Failed.ToHistogram(),
            Lag = latencies.Lag.ToHistogram(),
            Steps = loaded,
            Checks = [.. roles[StepRole.Load].SelectMany(step => step.ToChecks())],
            Traffic = steps.Count == 0
                ? traffic.ToStats(counts.Requests)
                : loaded.Select(step => step.Traffic).Aggregate((TrafficStats?)null, TrafficStats.Merge),
            Apart =
            [
                .. roles.Where(role => role.Key != StepRole.Load).Select(role => new ApartStats(
                    role.Key,
                    [.. role.Select(step => step.ToStats())],
                    [.. role.SelectMany(step => step.ToChecks())],
                    apartKinds.GetValueOrDefault(role.Key, []))),
            ],
            Failures = watch?.Samples() ?? [],
        };
    }

    private StepMeter? StepOf(int step) => steps.Count == 0 ? null : steps[step];

    private TrafficMeter TrafficOf(int step) => StepOf(step)?.Traffic ?? _traffic;

    private bool IsApart(int step) => StepOf(step) is { Role: not StepRole.Load };

    private SortedDictionary<string, long> KindsOf(int step)
    {
        if (!IsApart(step)) return _errorKinds;
        if (_apartKinds.TryGetValue(steps[step].Role, out var kinds)) return kinds;
        return _apartKinds[steps[step].Role] = new SortedDictionary<string, long>(StringComparer.Ordinal);
    }

    private void CountFailure(int step, string error, long? nanoseconds, long bytes, long now)
    {
        StepOf(step)?.Fail(nanoseconds, bytes);
        var kind = CountKind(KindsOf(step), error, 1);
        if (IsApart(step)) return;
        (_requests, _errors, _bytes) = (_requests + 1, _errors + 1, _bytes + bytes);
        if (nanoseconds is { } latency) _failed.Record(latency);
        _timeline?.Fail(now - _began, kind, nanoseconds);
    }

    // Names of the user's can be in the kinds, so there can be many and long ones.
    private static string CountKind(SortedDictionary<string, long> kinds, string kind, long count)
    {
        kind = ClippedText.Of(kind, JobLimits.NameLengthMax);
        if (kinds.Count >= JobLimits.ErrorKindsMax && !kinds.ContainsKey(kind)) kind = "other";
        kinds[kind] = kinds.GetValueOrDefault(kind) + count;
        return kind;
    }

    private static List<ErrorCount> Listed(SortedDictionary<string, long> kinds) =>
        [.. kinds.Select(kind => new ErrorCount(kind.Key, kind.Value))];

    private void TakeRecent(long nanoseconds) =>
        _recent.Add(Math.Clamp(nanoseconds, 0, LatencyDigest.LatencyMax.Nanoseconds));
}
