using Hyperscale.Det.Shell.Node.Cluster;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Tests.Shell.Node.Cluster;

/// <summary>The nodes of one process wake together, and share what they read.</summary>
public sealed class BeatClockTests
{
    private readonly SetClock _time = new();

    [Fact]
    public void Heartbeats_that_begin_apart_soon_wake_the_process_only_twice_a_second()
    {
        var wakes = new SortedSet<long>();
        foreach (var interval in (int[])[500, 1000, 2000, 5000])
        {
            for (var node = 0; node < 13; node++)
            {
                // A node sets its next timer 3 ms after the last one fired.
                for (long at = node * 37; at < 100_000; at = FiresAt(at + 3, interval)) wakes.Add(at);
            }
        }

        Assert.InRange(wakes.Count(at => at >= 40_000), 110, 120);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(19, 0)]
    [InlineData(20, 110)]
    [InlineData(3_600_000, 110)]
    public void A_timer_is_never_early_and_only_a_little_late(int wait, int lateMax) => Assert.All(
        Enumerable.Range(0, 1100), now => Assert.InRange(FiresAt(now, wait) - now - wait, 0, lateMax));

    [Theory]
    [InlineData(2050)]
    [InlineData(2900)]
    public void Timers_with_one_period_start_on_the_same_beat(long now) =>
        Assert.Equal(6 * 510, FiresAt(now, 1000, period: 1000));

    [Fact]
    public void Nodes_that_sample_together_read_the_machine_once_for_each_sample()
    {
        var reads = 0;
        var shared = new SharedReading<int>(() => ++reads, _time);

        for (; _time.Milliseconds < 13; _time.Milliseconds++) Assert.Equal(1, shared.Read());

        _time.Milliseconds = 100;
        Assert.Equal(2, shared.Read());
    }

    private long FiresAt(long now, int wait, int period = Timeout.Infinite)
    {
        _time.Milliseconds = now;
        var never = Timeout.InfiniteTimeSpan;
        using var timer = new BeatClock(_time).CreateTimer(_ => { }, null, never, never);
        timer.Change(TimeSpan.FromMilliseconds(wait), TimeSpan.FromMilliseconds(period));
        return now + (long)_time.Wait.TotalMilliseconds;
    }

    private sealed class SetClock : TimeProvider
    {
        public long Milliseconds { get; set; }

        public TimeSpan Wait { get; set; }

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Milliseconds;

        public override ITimer CreateTimer(
            TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => new NotedTimer(this);
    }

    private sealed class NotedTimer(SetClock clock) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            clock.Wait = dueTime;
            return true;
        }

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
