using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Results.Measurement;

/// <summary>The numbers of a worker that made 5,000 requests a second until its timeline was full.</summary>
internal static class BusyWorker
{
    public const int Rate = 5000;

    private const int Requests = Rate * Timeline.IntervalsMax;
    private const long Gap = 1_000_000_000 / Rate;

    /// <summary>Latencies are spread from 1 ms to 1 s, so they fill many buckets.</summary>
    public static AttemptStats Stats(int steps)
    {
        var rng = new Rng(1);
        var timeline = new TimelineRecorder(new WallTime(1_800_000_000_000));
        var lag = new HistogramRecorder();
        var ofSteps = Enumerable.Range(0, steps).Select(_ => new HistogramRecorder()).ToList();
        for (var i = 0; i < Requests; i++)
        {
            var latency = rng.Between(1_000_000, 2_000_000) << (int)rng.Below(10);
            timeline.Request(i * Gap, isError: false, latency);
            ofSteps[i % steps].Record(latency);
            lag.Record(latency / 1000);
        }

        var latencies = ofSteps.ConvertAll(step => step.ToHistogram());
        return new AttemptStats(Requests, 0, 0, 0, latencies.Aggregate((sum, one) => sum.Merge(one)), [])
        {
            Lag = lag.ToHistogram(),
            Ran = Duration.FromSeconds(Timeline.IntervalsMax),
            Timeline = timeline.ToTimeline((Requests - 1) * Gap),
            Steps =
            [
                .. latencies.Select((one, i) =>
                    new StepStats($"step-{i}", one.Count, 0, 0, one, LatencyHistogram.Empty)),
            ],
        };
    }
}
