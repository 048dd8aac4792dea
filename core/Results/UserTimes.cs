using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results;

/// <summary>Why a virtual user makes no load.</summary>
public enum IdleCause : byte { InSetup, NoSession, NoRow, NoConnection, SentAway, HeldBack }

/// <summary>Adds up for how long a load wanted its users, and for how long they made none.</summary>
/// <remarks>Users have numbers from 0, and a load that wants n of them wants the first n. Only the time in
/// which a user is wanted counts.</remarks>
/// <param name="countsFrom">The end of the warm-up.</param>
/// <param name="losses">Hears when users made no load; null without a timeline.</param>
public sealed class UserTimes(Instant countsFrom, LossRecorder? losses = null)
{
    private const long NanosecondsOfMillisecond = 1_000_000;

    private static readonly Duration OpenSetupMax = Duration.FromSeconds(2);

    // By user. Its time before Since is counted.
    private readonly List<(IdleCause? Cause, Instant Since)> _users = [];
    private readonly Int128[] _idle = new Int128[(int)IdleCause.HeldBack + 1];
    private Int128 _all;
    private Int128 _stalled;
    private int _wanted;
    private Instant _wantedSince;
    private Instant _end = Instant.Never;

    /// <summary>From now on the load wants so many users.</summary>
    public void Want(int users, Instant now)
    {
        _all += Between(_wantedSince, now) * _wanted;
        for (var user = users; user < _wanted; user++) Settle(user, now);
        while (_users.Count < users) _users.Add((null, now));
        for (var user = _wanted; user < users; user++) _users[user] = (_users[user].Cause, now);
        (_wanted, _wantedSince) = (users, now);
    }

    /// <summary>The user makes no load until <see cref="Resume"/>.</summary>
    /// <param name="since">Can be in the past, such as the start of a setup that has failed.</param>
    public void Idle(int user, IdleCause cause, Instant since)
    {
        if (_users[user].Cause == cause) return;
        Settle(user, since);
        _users[user] = (cause, _users[user].Since);
    }

    /// <summary>The user begins a run.</summary>
    public void Resume(int user, Instant now)
    {
        if (_users[user].Cause is null) return;
        Settle(user, now);
        _users[user] = (null, _users[user].Since);
    }

    /// <summary>The job asks for so many further users in this time, which were never started.</summary>
    public void Lack(IdleCause cause, long users, Instant from, Instant to)
    {
        var time = Length(from, to) * users;
        _all += time;
        _idle[(int)cause] += time;
    }

    /// <summary>When the load stopped wanting a user; never while it wants that user.</summary>
    public Instant WantedUntil(int user) =>
        user < _wanted || user >= _users.Count ? Instant.Never : _users[user].Since;

    /// <summary>The target kept a user beyond its pace in this time.</summary>
    public void Stall(Instant from, Instant to)
    {
        _stalled += Between(from, to);
        Lose(losses, from, to);
    }

    /// <summary>The user has waited in a request that failed or took seconds.</summary>
    public void Wait(int user, Instant from, Instant to) => losses?.Wait(
        from - countsFrom, Instant.Sooner(to, Instant.Sooner(_end, WantedUntil(user))) - countsFrom);

    /// <summary>The load wants no users after this.</summary>
    /// <param name="plansTime">Then a user who has long been in a setup has not got through it. With a number
    /// of iterations, others may have done its part.</param>
    public void End(Instant at, bool plansTime)
    {
        _end = Instant.Sooner(_end, at);
        if (!plansTime) return;
        for (var user = 0; user < _users.Count; user++)
            if (_users[user] is (IdleCause.InSetup, var since) && _end - since > OpenSetupMax)
                _users[user] = (IdleCause.NoSession, since);
    }

    public UnsentLoad At(Instant now)
    {
        Int128[] idle = [.. _idle];
        foreach (var (cause, since) in _users.Take(_wanted))
            if (cause is { } known) idle[(int)known] += Between(since, now);
        return new UnsentLoad(
            Milliseconds(_all + (Between(_wantedSince, now) * _wanted)),
            Milliseconds(idle[(int)IdleCause.NoSession]),
            Milliseconds(idle[(int)IdleCause.NoRow]),
            Milliseconds(idle[(int)IdleCause.NoConnection]),
            Milliseconds(idle[(int)IdleCause.HeldBack]),
            InSetup: Milliseconds(idle[(int)IdleCause.InSetup]),
            Stalled: Milliseconds(_stalled + idle[(int)IdleCause.SentAway]));
    }

    /// <summary>When load was lost. Users who are still idle are in it only after the end.</summary>
    public Timeline Losses()
    {
        var all = losses?.Copy();
        foreach (var (cause, since) in _users.Take(_end == Instant.Never ? 0 : _wanted))
            if (cause is not (null or IdleCause.InSetup)) Lose(all, since, _end);
        return all?.ToTimeline() ?? Timeline.Empty;
    }

    private void Lose(LossRecorder? recorder, Instant from, Instant to) =>
        recorder?.LoseTime(from - countsFrom, Instant.Sooner(to, _end) - countsFrom);

    private void Settle(int user, Instant until)
    {
        var (cause, since) = _users[user];
        if (cause is { } known && user < _wanted) _idle[(int)known] += Between(since, until);
        if (cause is not (null or IdleCause.InSetup) && user < _wanted) Lose(losses, since, until);
        _users[user] = (cause, Instant.Later(since, until));
    }

    private Int128 Between(Instant from, Instant to) => Length(from, Instant.Sooner(to, _end));

    private Int128 Length(Instant from, Instant to) =>
        Math.Max(0, (to - Instant.Later(from, countsFrom)).Nanoseconds);

    private static long Milliseconds(Int128 nanoseconds) => (long)(nanoseconds / NanosecondsOfMillisecond);
}
