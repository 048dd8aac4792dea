using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Tests.Core.Results.Waits;

public sealed class SilenceTests
{
    /// <param name="seconds">A digit is the number of users who wait all the time, and a dot is
    /// none. With <c>s</c> a request succeeds, with <c>t</c> one times out, and with <c>e</c> an event comes,
    /// each while one user waits. Answers come throughout their second.</param>
    [Theory]
    [InlineData("s11s", 0, 0)]
    [InlineData("s1111s", 2, 4)]
    [InlineData("s1133s", 6, 4)]
    [InlineData("s1t1t1t", 4, 6)]
    [InlineData("s1t....1t", 2, 4)]
    [InlineData("s.......1s", 0, 0)]
    [InlineData("11e11e11", 0, 0)]
    [InlineData("111s11s1111", 3, 7)]
    public void Users_lose_what_they_wait_after_the_limit(string seconds, int lost, int length)
    {
        var timeline = seconds.Select((sign, i) => Timeline.Of(i, ReadInterval(sign)))
            .Aggregate((a, b) => a.Merge(b));

        var silence = new Silence(timeline, Duration.FromSeconds(2));

        Assert.Equal((lost * 1000L, Duration.FromSeconds(length)), (silence.Lost.Sum(), silence.Length));
    }

    [Fact]
    public void In_a_long_load_a_silence_keeps_its_length_and_any_worker_ends_it()
    {
        var (hung, healthy) = (Record(pause: 20), Record(pause: 0));

        Assert.Equal(16, hung.Seconds);
        Assert.InRange(new Silence(hung, Duration.FromSeconds(2)).Lost.Sum(), 60 * 17_500, 60 * 18_500);
        Assert.Equal(0, new Silence(hung.Merge(healthy), Duration.FromSeconds(2)).Lost.Sum());
    }

    [Fact]
    public void What_it_needs_comes_back_from_bytes()
    {
        var (timeline, writer) = (Record(pause: 20), new FieldWriter());
        TimelineFields.Write(writer, timeline);
        var reader = new FieldReader(writer.Written);

        Assert.Equal(
            timeline.Intervals.Select(one => (one.Waiting, one.FirstAnswer, one.LastAnswer)),
            TimelineFields.Read(ref reader)!.Intervals
                .Select(one => (one.Waiting, one.FirstAnswer, one.LastAnswer)));
    }

    /// <summary>One user for an hour. In each minute it waits for so many seconds.</summary>
    private static Timeline Record(int pause)
    {
        var (answers, waits) = (new TimelineRecorder(new WallTime(500)), new LossRecorder(new WallTime(500)));
        answers.Users(0, 1);
        for (var at = Duration.Zero; at < Duration.FromMinutes(60); at += Duration.FromMilliseconds(100))
        {
            if (at.Milliseconds % 60_000 == 10_000) waits.Wait(at, at += Duration.FromSeconds(pause));
            answers.Answer(at.Nanoseconds);
        }
        return answers.ToTimeline(Duration.FromMinutes(60).Nanoseconds).Merge(waits.ToTimeline());
    }

    private static TimelineInterval ReadInterval(char sign) => TimelineInterval.None with
    {
        Requests = sign is 's' or 't' ? 1 : 0,
        Errors = sign == 't' ? 1 : 0,
        FirstAnswer = sign == 'e' ? 0 : null,
        LastAnswer = sign == 'e' ? 999 : null,
        Waiting = 1000 * (char.IsAsciiDigit(sign) ? sign - '0' : sign == '.' ? 0 : 1),
    };
}
