using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Results.Tools;

/// <summary>The time of a tool's users: for how long they were alive, were missing, or waited.</summary>
/// <remarks>Sums are milliseconds of users, as in <see cref="UnsentLoad"/>.</remarks>
public sealed class ScriptUsers(ToolPlan plan)
{
    /// <summary>The scenario that stands for what a user does before its first iteration. No task can
    /// have a space in its name.</summary>
    public const string Start = "user start";

    // Tools need a moment to start and to stop their users, and tell their number only now and then.
    private static readonly Duration StartSlack = Duration.FromMilliseconds(1500);
    private static readonly Duration SampleSlack = Duration.FromMilliseconds(500);

    private readonly WaitRecorder _waits = new([new LoadSpan(Duration.Zero, plan.Duration)]);

    // A tool may hide whether a cut-off user waited or slept. No sleep exceeds a whole iteration.
    private readonly SortedMap<string, Duration> _longestIterations = [];
    private BacklogRecorder? _backlog;
    private LossRecorder? _waiting;
    private WallTime? _began;

    // These count from the start of the load.
    private Duration _sampledAt;
    private Duration _lastSuccess;
    private Duration _lastIteration;
    private long _peak;
    private decimal _alive;
    private decimal _aliveAfterEnd;
    private decimal _inIterations;
    private decimal _wanted;
    private decimal _absent;

    /// <summary>Whether the script, and not the job file, says how many users there are at each time.
    /// </summary>
    public bool HasOwnShape { get; set; }

    /// <summary>Whether iterations begin at a rate, so that a user who waits keeps none from beginning.
    /// </summary>
    public bool HasRate { get; set; } = plan.Rate is not null;

    /// <inheritdoc cref="IterationStats.Unfinished"/>
    internal long Unfinished { get; private set; }

    /// <summary>Whether the end has cut off iterations of a kind that never ended.</summary>
    internal bool HasEndlessIterations { get; private set; }

    internal IReadOnlyList<Backlog> Backlogs => _backlog?.ToStats(_sampledAt + StartSlack) ?? [];

    /// <summary>The script begins iterations at one rate for so long; null if it does not.</summary>
    public void SeeConstantRate(Duration? length) =>
        _backlog = length is { } known ? new([new LoadSpan(Duration.Zero, known)], known) : null;

    /// <summary>The load was under way at this time. Returns the time since its start.</summary>
    public Duration SeeLoad(WallTime at) => at - (_began ??= at);

    /// <summary>There were so many users since the last call.</summary>
    /// <param name="announced">How many the script wants; null if it does not say.</param>
    public void SeeAlive(WallTime at, long alive, long? announced = null)
    {
        if (at - _began is not { } now || now <= _sampledAt) return;
        var from = _sampledAt - StartSlack;
        var length = (now - _sampledAt).Milliseconds;
        _sampledAt = now;
        _peak = Math.Max(_peak, alive);
        _alive += (decimal)alive * length;
        _aliveAfterEnd += (decimal)alive * Math.Clamp((now - plan.Duration).Milliseconds, 0, length);
        if (from < Duration.Zero || now > plan.Duration - SampleSlack) return;
        var wanted = plan is { IsBinding: true, Users: { } all } && !HasOwnShape
            ? from < plan.Ramp ? (long)((Int128)all * from.Nanoseconds / plan.Ramp.Nanoseconds) : all
            : announced ?? alive;
        _wanted += (decimal)wanted * length;
        _absent += (decimal)Math.Max(0, wanted - alive) * length;
    }

    /// <summary>A request of the load has ended.</summary>
    public void SeeRequest(string step, WallTime at, Duration waited, bool isError)
    {
        var end = SeeWork(at, waited);
        if (!isError) _lastSuccess = Duration.Longer(_lastSuccess, end);
        if (HasRate) _backlog?.RecordWait(end - waited, end);
        else if (isError || waited > WaitStats.StallMin) RecordRequest(step, end - waited, end);
    }

    /// <summary>So many iterations of this length have ended.</summary>
    public void SeeIteration(string scenario, WallTime at, Duration length, long count = 1)
    {
        var end = SeeWork(at, length);
        count = Math.Clamp(count, 0, int.MaxValue);
        _inIterations += (decimal)length.Milliseconds * count;
        _lastIteration = Duration.Longer(_lastIteration, end);
        var isKnown = _longestIterations.TryGetValue(scenario, out var longest);
        if (isKnown || _longestIterations.Count < JobLimits.ScriptStepsMax)
            _longestIterations[scenario] = Duration.Longer(longest, length);
        if (HasRate) _backlog?.RecordIteration(end - length, end, isCompleted: true);
        else _waits.Record("", Phase.Run, end - length, end, count);
    }

    /// <summary>The end has cut off a request.</summary>
    public void SeeOpenRequest(string step, WallTime at, Duration age)
    {
        var end = SeeWork(at, age);
        RecordRequest(step, end - age, end);
        _waits.RecordOpen(step, null, age);
    }

    /// <summary>The end has cut off an iteration outside of any request that the tool shows.</summary>
    /// <param name="silence">For how long it may have been in a request that the tool does not show.</param>
    public void SeeOpenIteration(string scenario, WallTime at, Duration age, Duration silence)
    {
        var end = SeeWork(at, age);
        // An iteration can be an endless loop, but a user's start has to end.
        var isKnown = _longestIterations.TryGetValue(scenario, out var longest);
        HasEndlessIterations |= !isKnown && scenario != Start;
        var waited = scenario == Start ? age - longest : Duration.Shorter(silence, age - longest);
        RecordRequest("", end - waited, end);
    }

    /// <summary>A tool has given up on so many iterations, and tells nothing of their requests. They count as
    /// waiting only if others have ended, and none of them still got a response.</summary>
    public void SeeInterrupted(long count)
    {
        if (_began is null || count <= 0) return;
        count = Math.Min(count, int.MaxValue);
        _backlog?.RecordUndated(count);
        HasEndlessIterations = _longestIterations.Count == 0;
        if (HasEndlessIterations) return;
        var longest = _longestIterations.Values.Max();
        if (_lastSuccess > Duration.Longer(_lastIteration, plan.Duration)) return;
        if (HasRate)
        {
            if (_sampledAt - _lastSuccess > Duration.Longer(WaitStats.StallMin, longest)) Unfinished = count;
            return;
        }

        // They had the users' time that no other iteration had.
        var left = (_alive - _inIterations - ((decimal)_peak * SampleSlack.Milliseconds)) / count;
        var age = Duration.FromMilliseconds((long)Math.Clamp(left, 0, _sampledAt.Milliseconds));
        var from = _sampledAt - age + longest;
        RecordRequest("", from, _sampledAt, count);
        if (Duration.Shorter(_sampledAt, plan.Duration) - from > WaitStats.StallMin) Unfinished = count;
    }

    /// <summary>A tool that tells only totals does not say when its users waited.</summary>
    internal IReadOnlyList<WaitStats> ToWaits(AttemptStats measured) =>
        _began is null && !HasRate && measured.Latency.Above(WaitStats.StallMin) is { Count: > 0 } slow
            ? [new WaitStats("", null) { AgesAtEnd = slow }]
            : _waits.ToStats();

    /// <summary>Adds when users waited to the timeline of their requests.</summary>
    internal Timeline AddWaiting(Timeline requests) =>
        requests.IsEmpty || _waiting is null ? requests : requests.Merge(_waiting.ToTimeline());

    /// <summary>Null if there is no plan for users.</summary>
    internal UnsentLoad? ToUnsent()
    {
        var planned = plan is { IsBinding: true, Users: { } users } && !HasOwnShape
            ? (decimal)users * (plan.Duration - (plan.Ramp / 2)).Milliseconds
            : 0;
        var all = Math.Min(Math.Max(planned, _alive - _aliveAfterEnd + _absent), JobLimits.CountMax);
        return HasRate || all == 0
            ? null
            : new UnsentLoad((long)all, WithoutSession: (long)(_absent / Math.Max(1, _wanted) * all));
    }

    private void RecordRequest(string step, Duration from, Duration to, long users = 1)
    {
        _waits.Record(step, null, from, to, users);
        _waiting ??= new LossRecorder(_began!.Value);
        _waiting.Wait(from, Duration.Shorter(to, plan.Duration), users);
    }

    /// <summary>Returns the end of the work, since the start of the load.</summary>
    private Duration SeeWork(WallTime end, Duration length)
    {
        SeeLoad(new WallTime(Math.Max(0, end.UnixMilliseconds - length.Milliseconds)));
        return SeeLoad(end);
    }
}
