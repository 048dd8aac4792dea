using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Results.Measurement;

public sealed class LossRecorderTests
{
    [Fact]
    public void Time_that_is_told_in_any_order_stays_in_its_intervals() =>
        Gen.Select(Gen.Long[0, 9999], Gen.Select(Gen.Long[0, 2_000_000], Gen.Long[1, 90_000]).List[1, 8])
            .Sample((began, spans) =>
            {
                var recorder = new LossRecorder(new WallTime(began));
                foreach (var (from, length) in spans)
                    recorder.LoseTime(
                        Duration.FromMilliseconds(from), Duration.FromMilliseconds(from + length));

                var timeline = recorder.ToTimeline();

                var each = timeline.Seconds * 1000L;
                var expected = Enumerable.Range(0, timeline.Intervals.Length)
                    .Select(i => timeline.Start.UnixMilliseconds + (i * each) - began)
                    .Select(at => spans.Sum(span =>
                        Math.Max(0,
                            Math.Min(at + each, span.Item1 + span.Item2) - Math.Max(at, span.Item1))));
                Assert.Equal(expected, timeline.Intervals.Select(one => one.Lost));
                Assert.Equal(spans.Sum(span => span.Item2), timeline.Intervals.Sum(one => one.Lost));
            });
}
