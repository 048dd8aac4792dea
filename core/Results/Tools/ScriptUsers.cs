using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Tools;

/// <summary>The time of a tool's users: for how long they were alive, missing, or waited in vain.</summary>
/// <remarks>Sums are milliseconds of users, as in <see cref="UnsentLoad"/>. The length of an iteration has
/// the script's sleeps in it, so at the end only what exceeds the longest one is lost.</remarks>
public sealed class ScriptUsers(ToolPlan plan)
{
    /// <summary>The scenario that stands for what a user does before its first iteration.</summary>
    public const string Start = "on_start";

    // Tools need a moment to start and to stop their users, and tell their number only now and then.
    private static readonly Duration StartSlack = Duration.FromMilliseconds(1500);
    private static readonly Duration SampleSlack = Duration.FromMilliseconds(500);

    private readonly SortedMap<string, UsualWait> _requests = [];
    private readonly SortedMap<string, UsualWait> _iterations = [];
    private LossRecorder? _losses;
    private WallTime? _began;
    private WallTime _sampledAt;
    private WallTime _lastResponse;
    private long _peak;
    private long _ended;
    private decimal _alive;
    private decimal _inIterations;
    private decimal _wanted;
    private decimal _absent;
    private decimal _stalled;

    /// <summary>Whether the script, and not the job file, says how many users there are at each time.
    /// </summary>
    public bool HasOwnShape { get; set; }

    /// <summary>Whether iterations begin at a rate, so that a user who waits keeps none from beginning.
    /// </summary>
    public bool HasRate { get; set; } = plan.Rate is not null;

    /// <summary>How many iterations that the end cut off had waited for longer than usual.</summary>
    internal long Unfinished { get; private set; }

    /// <inheritdoc cref="IterationStats.Overdue"/>
    internal long Overdue { get; private set; }

    /// <summary>Whether the end has cut off iterations of a kind that never ended.</summary>
    internal bool HasEndlessIterations { get; private set; }

    internal Timeline Losses => HasRate ? Timeline.Empty : _losses?.ToTimeline() ?? Timeline.Empty;

    /// <summary>The load was under way at this time.</summary>
    public void SeeLoad(WallTime at)
    {
        if (_began is null) (_began, _sampledAt, _lastResponse, _losses) = (at, at, at, new LossRecorder(at));
    }

    /// <summary>There were so many users since the last call.</summary>
    /// <param name="announced">How many the script wants; null if it does not say.</param>
    public void SeeAlive(WallTime at, long alive, long? announced = null)
    {
        if (_began is not { } began || at <= _sampledAt) return;
        var (from, length) = (_sampledAt - began - StartSlack, (at - _sampledAt).Milliseconds);
        (_sampledAt, _peak, _alive) = (at, Math.Max(_peak, alive), _alive + ((decimal)alive * length));
        if (from < Duration.Zero || at - began > plan.Duration - SampleSlack) return;

        var wanted = plan is { IsBinding: true, Users: { } all } && !HasOwnShape
            ? from < plan.Ramp ? (long)((Int128)all * from.Nanoseconds / plan.Ramp.Nanoseconds) : all
            : announced ?? alive;
        _wanted += (decimal)wanted * length;
        _absent += (decimal)Math.Max(0, wanted - alive) * length;
    }

    /// <summary>A request of the load has ended.</summary>
    public void SeeRequest(string name, WallTime at, Duration waited, bool isError)
    {
        SeeLoad(Before(at, waited));
        if (at > _lastResponse) _lastResponse = at;
        // Where a tool tells its iterations, they say who was overdue.
        if (!isError) Take(_requests, name, at, waited, users: 1, mayBeOverdue: _ended == 0);
        else if (waited > UsualWait.Slack) Stall(at, waited, _requests.GetValueOrDefault(name)?.Length, 1);
    }

    /// <summary>Requests timed out at unknown times.</summary>
    public void SeeTimeouts(long count, Duration waited) => _stalled += (decimal)count * waited.Milliseconds;

    /// <summary>The end has cut off a user.</summary>
    /// <param name="request">Its name and age; null if none was open.</param>
    /// <param name="iteration">Its scenario and age; null outside of one.</param>
    public void SeeCutOff(
        WallTime at, (string Name, Duration Age)? request, (string Name, Duration Age)? iteration)
    {
        SeeLoad(Before(at, request?.Age ?? Duration.Zero));
        var excess = request is var (name, age)
            ? UsualWait.Excess(age, _requests.GetValueOrDefault(name)?.Length ?? LongestOf(_requests))
            : Duration.Zero;
        if (iteration is var (scenario, length))
        {
            // An iteration can be an endless loop, but a user's start has to end.
            var usual = _iterations.GetValueOrDefault(scenario)?.Longest;
            if (usual is null && scenario != Start) HasEndlessIterations = true;
            else excess = Duration.Longer(excess, UsualWait.Excess(length, usual));
        }
        if (Lose(at - _began!.Value, excess, 1)) Unfinished++;
    }

    /// <summary>So many iterations of this length have ended.</summary>
    public void SeeIteration(string scenario, WallTime at, Duration length, long count = 1)
    {
        SeeLoad(Before(at, length));
        count = Math.Clamp(count, 0, JobLimits.CountMax - _ended);
        (_ended, _inIterations) = (_ended + count, _inIterations + ((decimal)length.Milliseconds * count));
        Take(_iterations, scenario, at, length, count, mayBeOverdue: true);
    }

    /// <summary>A tool that tells only their number has cut off so many iterations at its end.</summary>
    public void SeeInterrupted(long count)
    {
        if (_began is not { } began || count <= 0) return;
        var ran = _sampledAt - began;
        var usual = HasRate ? LongestOf(_iterations) : _iterations.Values.Max(one => (Duration?)one.Longest);
        if (HasRate && usual is { } known)
        {
            // So many were running at any time.
            var young = (Int128)(_ended + count) * (known + UsualWait.Slack).Milliseconds
                / Math.Max(1, Duration.Shorter(ran, plan.Duration).Milliseconds);
            Unfinished += (long)Int128.Max(0, count - young - 1);
            return;
        }

        // They had the users' time that no other iteration had. A script can also be one endless iteration.
        var left = (_alive - _inIterations - ((decimal)_peak * SampleSlack.Milliseconds)) / count;
        var (age, limit) = usual is null
            ? (_sampledAt - _lastResponse, LongestOf(_requests) + SampleSlack + SampleSlack)
            : (Duration.FromMilliseconds((long)Math.Clamp(left, 0, ran.Milliseconds)), usual);
        if (Stall(_sampledAt, age, limit, count)) Unfinished += count;
        else HasEndlessIterations = usual is null;
    }

    /// <summary>Null if there is no plan for users.</summary>
    internal UnsentLoad? ToUnsent()
    {
        var planned = plan is { IsBinding: true, Users: { } users } && !HasOwnShape
            ? (decimal)users * (plan.Duration - (plan.Ramp / 2)).Milliseconds
            : 0;
        var all = Math.Min(Math.Max(planned, _alive + _absent), JobLimits.CountMax);
        return HasRate || all == 0 ? null : new UnsentLoad(
            (long)all, WithoutSession: (long)(_absent / Math.Max(1, _wanted) * all),
            Stalled: (long)Math.Min(_stalled, all));
    }

    private static WallTime Before(WallTime at, Duration time) =>
        new(Math.Max(0, at.UnixMilliseconds - time.Milliseconds));

    // What has no known name may be of the slowest kind.
    private static Duration? LongestOf(SortedMap<string, UsualWait> kinds) =>
        kinds.Values.Max(kind => kind.Length);

    private void Take(
        SortedMap<string, UsualWait> kinds, string name, WallTime at, Duration length, long users,
        bool mayBeOverdue)
    {
        var late = at - _began!.Value - plan.Duration;
        // Work that ends after the duration is no progress within it, and says nothing about what is usual.
        if (kinds.TryGetValue(name, out var kind) && late > Duration.Zero)
        {
            // The queue behind a rate grows, and so would its longest iteration.
            var excess = UsualWait.Excess(length - late, HasRate ? kind.Length : kind.Longest);
            if (mayBeOverdue && Lose(plan.Duration, excess, users)) Overdue += users;
            return;
        }
        if (kind is null && kinds.Count == JobLimits.StepsMax) return;
        if (kind is null) kinds[name] = kind = new UsualWait(plan.Duration);
        kind.Record(length, at - _began.Value - length, users);
    }

    private bool Stall(WallTime at, Duration waited, Duration? usual, long users) =>
        Lose(at - _began!.Value, UsualWait.Excess(waited, usual), users);

    private bool Lose(Duration until, Duration excess, long users)
    {
        _stalled += (decimal)users * excess.Milliseconds;
        _losses!.LoseTime(until - excess, until, Math.Min(users, JobLimits.VusMax));
        return excess > Duration.Zero;
    }
}
