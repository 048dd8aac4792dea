using CsCheck;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Jobs;

internal static class TimelineGens
{
    public static Gen<Timeline> With(Gen<LatencyHistogram> latencies) =>
        from shift in Gen.Int[0, 5]
        from first in Gen.Long[0, 1000]
        from intervals in IntervalWith(latencies).List[0, 4]
        from kinds in Gen.Int[0, 40].Select(number => $"status {number}").List[0, intervals.Count * 8]
        let errors = kinds.Select(kind => new TimelineErrors(kind, [.. intervals.Select(i => i.Errors / 32)]))
        select Timeline.TryCreate(1 << shift, first, [.. intervals], out var timeline)
            ? timeline.WithErrorKinds([.. errors])!
            : throw new InvalidOperationException("no timeline");

    private static Gen<TimelineInterval> IntervalWith(Gen<LatencyHistogram> latencies) =>
        from latency in latencies
        from requests in Gen.Long[latency.Count, 1L << 38]
        from errors in Gen.Long[0, requests]
        from dropped in Gen.Long[0, 1L << 38]
        from users in Gen.Long[0, 1L << 38]
        select new TimelineInterval(requests, errors, dropped, users, latency)
        {
            Lost = users / 2,
            Failed = errors / 2,
        };
}
