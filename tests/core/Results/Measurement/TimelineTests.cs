using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Measurement;

public sealed class TimelineTests
{
    private const long Second = 1_000_000_000;

    [Fact]
    public void Timelines_add_up_in_any_order() =>
        Gen.Select(JobGens.Timeline, JobGens.Timeline, JobGens.Timeline).Sample((a, b, c) =>
        {
            Assert.Equal(Content.Of(a.Merge(b)), Content.Of(b.Merge(a)));
            Assert.Equal(Content.Of(a.Merge(b).Merge(c)), Content.Of(a.Merge(c.Merge(b))));
        });

    [Fact]
    public void A_long_time_has_longer_intervals_and_the_same_counts()
    {
        var sum = Enumerable.Range(0, 1000).Aggregate(
            Timeline.Empty, (sum, i) => sum.Merge(Timeline.Of(1000 + i, Requests(1))));

        Assert.Equal((4, 250), (sum.Seconds, sum.Intervals.Length));
        Assert.All(sum.Intervals, interval => Assert.Equal(4, interval.Requests));
        Assert.Equal(new WallTime(1_000_000), sum.Start);
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(4, 2)]
    public void Intervals_grow_as_soon_as_there_would_be_too_many(int last, int seconds) => Assert.Equal(
        seconds, Timeline.Of(0, Requests(1)).Merge(Timeline.Of(last, Requests(1)), intervalsMax: 4).Seconds);

    [Fact]
    public void Times_between_two_parts_are_there_and_empty()
    {
        var sum = Timeline.Of(7, Requests(1)).Merge(Timeline.Of(10, Requests(2)));

        Assert.Equal([1, 0, 0, 2], sum.Intervals.Select(interval => interval.Requests));
    }

    [Fact]
    public void A_recorder_counts_each_second_of_the_clock()
    {
        var recorder = new TimelineRecorder(new WallTime(10_750));
        recorder.Users(0, 4);
        recorder.Request(Second / 10, isError: false, latency: 5_000_000);
        recorder.Request(Second / 2, isError: true, latency: null);
        recorder.Users(Second, 2);
        recorder.Drop(3 * Second, 7);

        var timeline = recorder.ToTimeline(3 * Second);

        Assert.Equal((1, 10), (timeline.Seconds, timeline.First));
        Assert.Equal([1, 1, 0, 0], timeline.Intervals.Select(interval => interval.Requests));
        Assert.Equal([0, 1, 0, 0], timeline.Intervals.Select(interval => interval.Errors));
        Assert.Equal([0, 0, 0, 7], timeline.Intervals.Select(interval => interval.Dropped));
        Assert.Equal(
            [1000, 3500, 2000, 1500], timeline.Intervals.Select(interval => interval.UserMilliseconds));
        Assert.Equal(Duration.FromMilliseconds(5), timeline.Intervals[0].Latency.Max);
    }

    [Fact]
    public void Quantiles_of_a_recorder_are_within_6_percent() =>
        Gen.Long[1, 60_000_000_000].Array[1, 200].Sample(latencies =>
        {
            var recorder = new TimelineRecorder(new WallTime(0));
            foreach (var latency in latencies) recorder.Request(0, isError: false, latency);
            var measured = recorder.ToTimeline(0).Intervals[0].Latency;

            Array.Sort(latencies);
            var exact = latencies[((latencies.Length * 95) + 99) / 100 - 1];
            Assert.Equal((latencies[0], latencies[^1]), (measured.Min.Nanoseconds, measured.Max.Nanoseconds));
            Assert.InRange(measured.Quantile(950_000).Nanoseconds / (double)exact, 0.93, 1.07);
        });

    [Fact]
    public void Kinds_of_errors_keep_their_time_when_intervals_get_longer()
    {
        var (early, late) = (new TimelineRecorder(new WallTime(0)), new TimelineRecorder(new(400_000)));
        early.Fail(0, "timeout", latency: 9);
        early.Fail(Second, "timeout", latency: 9);
        early.Fail(2 * Second, "status 503", latency: 1);
        late.Fail(0, "timeout", latency: null);

        var sum = early.ToTimeline(2 * Second).Merge(late.ToTimeline(0));

        Assert.Equal(
            [("status 503", 1, 1), ("timeout", 0, 2), ("timeout", 200, 1)],
            from kind in sum.ErrorKinds
            from count in kind.Counts.Index()
            where count.Item > 0
            select (kind.Kind, count.Index, (int)count.Item));
    }

    [Fact]
    public void Too_many_kinds_of_errors_count_as_other()
    {
        var recorder = new TimelineRecorder(new WallTime(0));
        for (var i = 0; i < 100; i++) recorder.Fail(i * Second / 10, $"status {599 - i}", latency: null);

        var kinds = recorder.ToTimeline(10 * Second).ErrorKinds;

        Assert.Equal(TimelineErrors.KindsMax, kinds.Length);
        Assert.Equal(("other", 69), (kinds[0].Kind, kinds[0].Counts.Sum()));
        Assert.Equal(100, kinds.Sum(kind => kind.Counts.Sum()));
    }

    [Theory]
    [InlineData(2L)]
    [InlineData(1L, 0L)]
    public void Kinds_must_match_the_errors_and_intervals(params long[] counts) => Assert.Null(
        Timeline.Of(0, Requests(5) with { Errors = 1 }).WithErrorKinds([new("timeout", [.. counts])]));

    [Theory]
    [InlineData(Timeline.IntervalsMax, true)]
    [InlineData(Timeline.IntervalsMax + 1, false)]
    public void A_timeline_has_a_limit_of_intervals(int count, bool isValid) => Assert.Equal(
        isValid, Timeline.TryCreate(1, 0, [.. Enumerable.Repeat(TimelineInterval.None, count)], out _));

    [Fact]
    public void Users_that_are_told_late_count_from_the_current_second()
    {
        var recorder = new TimelineRecorder(new WallTime(0));
        recorder.Run(Second);

        recorder.Users(Second / 2, 4);

        Assert.Equal(4000, recorder.ToTimeline(2 * Second).Intervals.Sum(one => one.UserMilliseconds));
    }

    [Fact]
    public void The_kept_latencies_do_not_depend_on_when_a_worker_began()
    {
        var one = new TimelineInterval(1, 0, 0, 0, LatencyHistogram.From([(5000, 1)]));
        var timeline = Enumerable.Range(401, 4).Select(second => Timeline.Of(second, one))
            .Aggregate((all, next) => all.Merge(next));

        var kept = timeline.WithLatenciesEvery(4).Intervals.Select(interval => interval.Latency.Count);

        Assert.Equal([0, 0, 0, 1], kept);
    }

    private static TimelineInterval Requests(long count) => TimelineInterval.None with { Requests = count };
}
