namespace Hyperscale.Det.Shell.Node.Cluster;

/// <summary>Makes the timers of many nodes in one process fire together.</summary>
/// <remarks>Waking a sleeping process costs more than a heartbeat does. So a timer that is due shortly before
/// a common beat waits for the beat. Nodes repeat their work after multiples of 500 ms, and the beat is a
/// little slower. So each such timer drifts until it meets the beat, and then stays with it.</remarks>
internal sealed class BeatClock(TimeProvider time) : TimeProvider
{
    private static readonly TimeSpan NodeInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(510);

    /// <summary>Enough to keep a timer of 5 s on every tenth beat.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(110);

    /// <summary>Shorter waits are for work in progress, and stay exact.</summary>
    private static readonly TimeSpan WaitMin = TimeSpan.FromMilliseconds(20);

    public override long TimestampFrequency => time.TimestampFrequency;

    public override long GetTimestamp() => time.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow();

    public override ITimer CreateTimer(
        TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new BeatTimer(this, time.CreateTimer(callback, state, WaitFor(dueTime, period), InBeats(period)));

    /// <summary>A multiple of 500 ms becomes as many beats. Other periods stay.</summary>
    private static TimeSpan InBeats(TimeSpan period) =>
        period.Ticks % NodeInterval.Ticks == 0 ? Beat * (period / NodeInterval) : period;

    private TimeSpan WaitFor(TimeSpan wait, TimeSpan period)
    {
        if (wait < WaitMin) return wait;
        var now = time.GetElapsedTime(0);
        // A periodic timer starts at a multiple of its period, like all others with that period.
        if (period == wait) return UntilMultiple(InBeats(period), now);
        var delay = UntilMultiple(Beat, now + wait);
        return delay <= DelayMax ? wait + delay : wait;
    }

    private static TimeSpan UntilMultiple(TimeSpan step, TimeSpan from) =>
        new(step.Ticks - (from.Ticks % step.Ticks));

    private sealed class BeatTimer(BeatClock clock, ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) =>
            timer.Change(clock.WaitFor(dueTime, period), InBeats(period));

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
