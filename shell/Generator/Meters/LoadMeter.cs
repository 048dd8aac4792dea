using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Slo;

namespace Hyperscale.Det.Shell.Generator.Meters;

/// <summary>Counts what the requests of one loop came to.</summary>
/// <remarks>Each request is told exactly once. Every answer has a latency, whatever its status, and a timeout
/// has what was waited. A request that failed without an answer, or was cut off, has none. The loop writes,
/// and the thread that reports reads.</remarks>
/// <param name="steps">The steps that requests belong to; none for a load of one request.</param>
/// <param name="watch">Null if nobody looks at single requests.</param>
internal sealed class LoadMeter(IReadOnlyList<StepMeter> steps, RequestWatch? watch = null)
{
    // Finer than this, nobody asks how late the generator was: it keeps results small.
    private const int LagBits = 3;

    private readonly Lock _lock = new();
    private readonly HistogramRecorder _succeeded = new();
    private readonly HistogramRecorder _failed = new();
    private readonly HistogramRecorder _lag = new();
    private readonly SortedDictionary<string, long> _errorKinds = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _notes = [];
    private TimelineRecorder? _timeline;
    private long _began;

    // For the health of the datacenter (AD-42): of successes and timeouts, as other errors can be fast.
    private TDigest _recent = new();
    private long _requests;
    private long _errors;
    private long _dropped;
    private long _bytes;

    /// <summary>Null if nobody looks at single requests.</summary>
    public RequestWatch? Watch => watch;

    /// <summary>The load begins now.</summary>
    /// <param name="now">By <see cref="MonotonicClock"/>.</param>
    public void Begin(WallTime wall, long now)
    {
        lock (_lock) (_timeline, _began) = (new TimelineRecorder(wall), now);
    }

    /// <summary>A request that was answered in full, as expected.</summary>
    public void Answer(int step, long nanoseconds, long bytes, long now)
    {
        lock (_lock)
        {
            _requests++;
            _bytes += bytes;
            _succeeded.Record(nanoseconds);
            TakeRecent(nanoseconds);
            StepOf(step)?.Answer(nanoseconds, bytes);
            _timeline?.Request(now - _began, isError: false, nanoseconds);
        }
    }

    /// <summary>A request that was answered in full, but not as expected.</summary>
    public void Fail(int step, string error, long nanoseconds, long bytes, long now)
    {
        lock (_lock)
        {
            CountError(error);
            _bytes += bytes;
            _failed.Record(nanoseconds);
            StepOf(step)?.Fail(nanoseconds, bytes);
            _timeline?.Request(now - _began, isError: true, nanoseconds);
        }
    }

    /// <summary>A request that got no answer in time.</summary>
    /// <param name="nanoseconds">That were waited.</param>
    public void TimeOut(int step, long nanoseconds, long now, string error = RequestErrors.TimedOut)
    {
        lock (_lock)
        {
            CountError(error);
            _failed.Record(nanoseconds);
            TakeRecent(nanoseconds);
            StepOf(step)?.Fail(nanoseconds, 0);
            _timeline?.Request(now - _began, isError: true, nanoseconds);
        }
    }

    /// <summary>A request that got no answer.</summary>
    public void Fail(int step, string error, long now)
    {
        lock (_lock)
        {
            CountError(error);
            StepOf(step)?.Fail();
            _timeline?.Request(now - _began, isError: true, latency: null);
        }
    }

    /// <summary>A request that left and has no answer, which is no error of the target: this process cut it
    /// off, or wanted none.</summary>
    public void Unanswered(int step)
    {
        lock (_lock)
        {
            _requests++;
            StepOf(step)?.Unanswered();
            _timeline?.Request(MonotonicClock.Nanoseconds - _began, isError: false, latency: null);
        }
    }

    /// <summary>Requests that were due and never sent.</summary>
    public void Drop(long arrivals)
    {
        if (arrivals == 0) return;
        lock (_lock)
        {
            _dropped += arrivals;
            _timeline?.Drop(MonotonicClock.Nanoseconds - _began, arrivals);
        }
    }

    /// <summary>Requests that were never sent, because of a limit of this process or machine. They count as
    /// dropped, and the limit is named among the kinds of errors.</summary>
    public void Refuse(string limit, long arrivals)
    {
        Drop(arrivals);
        lock (_lock) CountKind(limit, arrivals);
    }

    /// <summary>Names a reason among the kinds of errors, which is none.</summary>
    public void Note(string reason)
    {
        lock (_lock) CountKind(reason, 1);
    }

    /// <summary>Counts something for the notes of the result.</summary>
    public void Tell(string note)
    {
        lock (_lock) _notes[note] = _notes.GetValueOrDefault(note) + 1;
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
    public void Users(long count, long now)
    {
        lock (_lock) _timeline?.Users(now - _began, count);
    }

    /// <summary>By how much this process was late in something that only depended on itself.</summary>
    public void Lag(long nanoseconds)
    {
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
        lock (_lock)
        {
            (latest, _recent) = (_recent, new TDigest());
            latencies = (_succeeded.Copy(), _failed.Copy(), _lag.Copy());
            copies = [.. steps.Select(step => step.Copy())];
            var kinds = new List<ErrorCount>(_errorKinds.Select(k => new ErrorCount(k.Key, k.Value)));
            counts = new RunStats(_requests, _errors, _dropped, _bytes, LatencyHistogram.Empty, kinds)
            {
                Timeline = _timeline?.ToTimeline(MonotonicClock.Nanoseconds - _began) ?? Timeline.Empty,
                Notes = [.. _notes.Select(note => new NoteCount(note.Key, note.Value))],
            };
        }

        recent.Merge(latest);
        return counts with
        {
            Succeeded = latencies.Succeeded.ToHistogram(),
            Failed = latencies.Failed.ToHistogram(),
            Lag = latencies.Lag.ToHistogram(),
            Steps = [.. copies.Select(step => step.ToStats())],
            Checks = [.. copies.SelectMany(step => step.ToChecks())],
            Failures = watch?.Samples() ?? [],
        };
    }

    private StepMeter? StepOf(int step) => steps.Count == 0 ? null : steps[step];

    private void CountError(string error)
    {
        _requests++;
        _errors++;
        CountKind(error, 1);
    }

    // Names of the user's can be in the kinds, so there can be many and long ones.
    private void CountKind(string kind, long count)
    {
        kind = ClippedText.Of(kind, JobLimits.NameLengthMax);
        if (_errorKinds.Count >= JobLimits.ErrorKindsMax && !_errorKinds.ContainsKey(kind)) kind = "other";
        _errorKinds[kind] = _errorKinds.GetValueOrDefault(kind) + count;
    }

    private void TakeRecent(long nanoseconds) =>
        _recent.Add(Math.Clamp(nanoseconds, 0, LatencyDigest.LatencyMax.Nanoseconds));
}
