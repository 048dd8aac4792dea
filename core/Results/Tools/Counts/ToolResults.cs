using System.Collections.Immutable;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Tools.Counts;

public enum DropReason { NoFreeUser, InvalidRequest, OutOfTime }

/// <summary>Adds up what a load tool tells.</summary>
public sealed class ToolResults(ToolPlan? plan = null)
{
    public const string UntimedTimeouts =
        "timeouts are not in the latencies: the tool does not report how long it waited";

    private const string OtherError = "other";
    private const int ChecksMax = 256;
    private const int DetailLengthMax = 120;

    // In the order of DropReason.
    private static readonly ImmutableArray<string> DropKinds =
        [ToolReview.NoFreeUser, "not sent: invalid request", "not sent: maxDuration was over"];

    private readonly long[] _dropped = new long[DropKinds.Length];
    private readonly NamedCounts<(string Step, string Name), Verdicts> _checks =
        new(ChecksMax + 1, (NamedSums.Other, NamedSums.Other), () => new());

    private readonly SortedDictionary<string, long> _errors = new(StringComparer.Ordinal);
    private readonly HistogramRecorder _failed = new();

    // Of successes. Tools that cannot tell them apart have failures here, too.
    private readonly HistogramRecorder _answered = new();
    private readonly ToolNotes _notes = new();
    private long _bytes;
    private string? _origin;

    /// <summary>What is wrong with the results; null if nothing is.</summary>
    public string? Fault { get; private set; }

    /// <summary>Why the tool gave up, if its messages say more than its exit code.</summary>
    public string? ExitCause { get; set; }

    public ScriptMask Mask { get; set; } = new([]);

    public long Requests { get; private set; }

    public bool IsEmpty => Requests == 0;

    public ToolFacts Facts { get; } = new(plan ?? ToolPlan.None);

    /// <summary>Null for a tool that tells only totals, and for the file of a command.</summary>
    public ScriptDetails? Details { get; init; }

    /// <summary>Scheme, host and port of a URL; null if it has none that may be shown.</summary>
    public string? OriginOf(string? url)
    {
        // Most requests go to the host of the one before.
        if (_origin is { } last && url?.StartsWith(last, StringComparison.Ordinal) == true
            && url.AsSpan(last.Length) is [] or ['/' or '?', ..]) return last;
        if (WorkflowUrls.FindOrigin(url) is not { Length: <= StepOrigin.LengthMax } origin) return null;
        return Mask.Of(origin) == origin ? _origin = origin : null;
    }

    /// <summary>Counts a request in the totals, in its step and in the timeline.</summary>
    public void Add(ToolRequest request)
    {
        var kind = request.Error is { } error ? KindOf(error) : null;
        if (kind is not null) Fail(kind, request.Milliseconds);
        else if (request.Milliseconds is { } milliseconds) Succeed(milliseconds);
        else Count(1);
        AddBytes(request.Bytes);
        Details?.Add(request with { Error = kind });
        if (!request.IsLoad) Facts.RequestsApart++;
        else if (Details is not null && request.Milliseconds is { } waited)
            Facts.Users.SeeRequest(
                NamedCounts.Own(request.Name), Details.WallOf(request.At), Time(waited), kind is not null);
    }

    /// <summary>There were so many users since the last call, or since the load began.</summary>
    /// <param name="announced">How many the script wants; null if it does not say.</param>
    public void SeeUsers(double at, double count, long? announced = null)
    {
        if (Details is null) return;
        Details.SeeUsers(at, count);
        if (Details.Began is { } began) Facts.Users.SeeLoad(began);
        Facts.Users.SeeAlive(Details.WallOf(at), (long)Math.Clamp(count, 0, JobLimits.VusMax), announced);
    }

    /// <summary>Requests that have ended, with errors.</summary>
    internal void Count(long requests) => Requests = Sum(Requests, requests);

    /// <summary>Requests or runs that were due and not sent.</summary>
    /// <param name="at">As in <see cref="ToolRequest"/>.</param>
    public void Drop(long count, DropReason reason = DropReason.NoFreeUser, double at = 0)
    {
        count = Math.Clamp(count, 0, JobLimits.CountMax - _dropped.Sum());
        _dropped[(int)reason] += count;
        Facts.HasInvalidRequests |= reason == DropReason.InvalidRequest;
        Details?.Drop(at, count);
    }

    /// <param name="step">Empty if it belongs to none.</param>
    public void AddCheck(string step, string name, bool isPassed, long count = 1)
    {
        (step, name) = (Mask.Of(step), Mask.Of(name));
        var check = _checks[(step == "" ? "" : NamedCounts.Own(step), NamedCounts.Own(name))];
        // The counts of all checks together have a limit.
        const long most = JobLimits.CountMax / (ChecksMax + 1);
        if (isPassed) check.Passed = Sum(check.Passed, count, most);
        else check.Failed = Sum(check.Failed, count, most);
    }

    /// <summary>Tells the user a fact.</summary>
    public void Note(string text) => _notes.Add(text, 0);

    /// <summary>Tells the user how often something happened, if it did.</summary>
    public void Note(string text, long count)
    {
        if (count > 0) _notes.Add(text, count);
    }

    /// <param name="detail">Any text of the tool or the script.</param>
    public void Note(string text, string detail, long count)
    {
        if (count > 0) _notes.Add(text, ErrorText.OneLine(Mask.Of(detail), DetailLengthMax), count);
    }

    public void AddScriptErrors(string message, long count, string scenario = "")
    {
        if (count <= 0) return;
        Facts.Script.Add(ErrorText.OneLine(Mask.Of(message), DetailLengthMax), count, scenario);
        Note("the script threw an exception", message, count);
    }

    /// <summary>Errors that count with the time that was waited.</summary>
    /// <param name="milliseconds">Null if that is not known.</param>
    public void AddTimeouts(long count, double? milliseconds, string kind = "timeout")
    {
        if (count <= 0) return;
        AddErrors(kind, count);
        if (milliseconds is not { } waited)
        {
            Note(UntimedTimeouts);
            return;
        }
        AddFailedLatency(waited, count);
    }

    internal void AddErrors(string kind, long count)
    {
        if (count <= 0) return;
        var name = KindOf(kind);
        _errors[name] = Sum(_errors.GetValueOrDefault(name), count);
    }

    public void AddBytes(long bytes) => _bytes = Sum(_bytes, bytes, JobLimits.BytesReceivedMax);

    internal void AddLatency(double milliseconds, long count) =>
        _answered.Record(Nanoseconds(milliseconds), count);

    internal void AddFailedLatency(double milliseconds, long count) =>
        _failed.Record(Nanoseconds(milliseconds), count);

    /// <summary>Latencies of which only percentiles are known: each counts as the next known one.</summary>
    /// <param name="percentiles">Percent and milliseconds, both rising; the last has 100 percent.</param>
    internal void AddPercentiles(IEnumerable<(double Percent, double Milliseconds)> percentiles, long count)
    {
        var added = 0L;
        foreach (var (percent, milliseconds) in percentiles)
        {
            var until = percent >= 100 ? count : (long)Math.Ceiling(count * Math.Max(0, percent) / 100);
            if (until <= added) continue;
            AddLatency(milliseconds, until - added);
            added = until;
        }
    }

    /// <summary>Only the first fault is kept.</summary>
    public void Refuse(string fault) => Fault ??= fault;

    public ToolReview Review(Duration elapsed) => new(Facts, ToStats(elapsed), elapsed);

    public AttemptStats ToStats(Duration ran)
    {
        var errors = Math.Min(Requests, _errors.Values.Aggregate(0L, (a, b) => Sum(a, b)));
        var answered = LatencyShare.Split(_answered.ToHistogram(), Requests).Part;
        var (succeeded, others) = LatencyShare.Split(answered, Requests - errors);
        var kinds = new SortedDictionary<string, long>(StringComparer.Ordinal);
        // Some tools also count the errors of requests that their end has cut off.
        foreach (var (kind, count) in _errors)
            if (errors > 0) kinds[kind] = Math.Min(count, errors);
        foreach (var (kind, count) in DropKinds.Zip(_dropped))
            if (count > 0) kinds[kind] = count;
        var stats = new AttemptStats(
            Requests, errors, _dropped.Sum(), _bytes, succeeded,
            [.. kinds.Select(kind => new ErrorCount(kind.Key, kind.Value))])
        {
            Failed = LatencyShare.Split(_failed.ToHistogram().Merge(others), errors).Part,
            Ran = ran,
            Runs = Facts.Script.Runs,
            Checks =
            [
                .. from one in _checks.All
                   select new CheckCount(one.Key.Step, one.Key.Name, one.Value.Passed, one.Value.Failed),
            ],
            Notes = _notes.All,
        };
        return Details?.AddTo(stats) ?? stats;
    }

    /// <summary>Adds up to a limit. A negative number counts as none.</summary>
    public static long Sum(long a, long b, long max = JobLimits.CountMax) => a + Math.Clamp(b, 0, max - a);

    public static long Nanoseconds(double milliseconds) =>
        double.IsFinite(milliseconds)
            ? (long)Math.Clamp(milliseconds * 1e6, 0, HistogramBuckets.LatencyMax)
            : 0;

    public static Duration Time(double milliseconds) => new(Nanoseconds(milliseconds));

    /// <summary>Counts a request by its status alone.</summary>
    internal void AddAnswer(string status, double milliseconds)
    {
        if (HttpStatus.ErrorOf(status) is { } error) Fail(error, milliseconds);
        else Succeed(milliseconds);
    }

    /// <summary>Counts the bad statuses as errors, and returns how many they are.</summary>
    internal long AddStatuses(IEnumerable<(string Status, long Count)> statuses)
    {
        var bad = 0L;
        foreach (var (status, count) in statuses)
        {
            if (HttpStatus.ErrorOf(status) is not { } error) continue;
            AddErrors(error, count);
            bad = Sum(bad, count);
        }

        return bad;
    }

    private void Succeed(double milliseconds)
    {
        Count(1);
        AddLatency(milliseconds, 1);
    }

    /// <param name="milliseconds">Null if there was no answer and no timeout.</param>
    private void Fail(string kind, double? milliseconds)
    {
        Count(1);
        AddErrors(kind, 1);
        if (milliseconds is { } latency) AddFailedLatency(latency, 1);
    }

    private string KindOf(string error)
    {
        var name = ErrorText.OneLine(Mask.Of(error), JobLimits.NameLengthMax / 2);
        // Some kinds are kept for the others and for dropped requests.
        var isFull = _errors.Count >= JobLimits.ErrorKindsMax - 1 - DropKinds.Length;
        return (isFull && !_errors.ContainsKey(name)) || name == "" || DropKinds.Contains(name)
            ? OtherError
            : name;
    }

    private sealed class Verdicts
    {
        public long Passed { get; set; }
        public long Failed { get; set; }
    }
}
