using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Core.Nodes.Managers;
using Hyperscale.Det.Tests.Core.Results.Measurement;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes;

/// <summary>What a manager tells the gate about workflows that many workers share.</summary>
public sealed class WideJobTests
{
    private readonly ManagerBench _bench = new();

    [Fact(Explicit = true)]
    public void The_result_of_200_busy_workers_reaches_the_gate_whole()
    {
        var stats = BusyWorker.Stats(steps: 5);

        var sum = ResultOf(workers: 200, stats);

        Assert.Equal(FingerprintOf(AttemptStats.Sum(Enumerable.Repeat(stats, 200))), FingerprintOf(sum));
        Assert.Equal(1_000_000, sum.Timeline.Intervals[0].Latency.Count);
    }

    [Fact]
    public void Counts_too_large_to_add_up_still_reach_the_gate() => Assert.Equal(
        2 * JobLimits.CountMax, ResultOf(workers: 2, WithStep(JobLimits.CountMax)).Steps[0].Requests);

    [Theory]
    [InlineData(10, new[] { 11, 0 })]
    [InlineData(8 * 3600, new[] { 1, 1 })]
    public void The_timeline_of_a_worker_with_a_wrong_clock_stays_apart(int secondsAhead, int[] intervals)
    {
        foreach (var (index, (worker, attempt)) in Run(Spread(2)).Index())
        {
            var timeline = Timeline.Of(index * secondsAhead, TimelineInterval.None with { Requests = 1 });
            _bench.Finish(worker, attempt, Completed with { Stats = Stats with { Timeline = timeline } });
        }

        var parts = Arrived<Message.SlotFinished>().Outcome.Workflows;

        Assert.Equal(intervals, parts.Select(part => part.Stats.Timeline.Intervals.Length));
    }

    [Fact]
    public void Progress_has_the_steps_of_each_workflow_once()
    {
        var parts = ProgressOf(Spread(2, 3));

        Assert.Equal([20, 0, 30, 0, 0], parts.Select(part => part.Steps.Sum(step => step.Requests)));
        Assert.Equal([2, 0, 3, 0, 0], parts.Select(part => part.Checks.Sum(check => check.Passed)));
        Assert.All(parts, part => Assert.Equal(Stats.Requests, part.Requests));
    }

    [Theory]
    [InlineData(ThresholdMetric.P95Ms, "p95Ms < 1", "pay")]
    [InlineData(ThresholdMetric.CheckRate, "checkRate < 1", null)]
    public void Parts_keep_their_steps_if_a_threshold_on_them_can_end_the_job(
        ThresholdMetric metric, string text, string? step)
    {
        var threshold = new Threshold(metric, ThresholdOperator.Below, 1_000_000, text) { Abort = true };

        var parts = ProgressOf(Spread(2) with { Thresholds = [threshold with { Step = step }] });

        Assert.Equal([10, 10], parts.Select(part => part.Steps.Sum(one => one.Requests)));
    }

    [Theory]
    [InlineData(1, 8)]
    [InlineData(10, 4)]
    [InlineData(64, 2)]
    public void A_manager_reports_less_often_for_a_wider_job(int datacenters, int reports)
    {
        var (worker, attempt) = Run(Spread(10) with { Datacenters = new(datacenters, [], []) })[0];
        _bench.Pass(Duration.FromMilliseconds(1));
        _bench.Forget();

        for (var revision = 1; revision <= 40; revision++)
        {
            _bench.Receive(worker, new Message.AttemptProgressed(attempt, revision, Stats));
            _bench.Pass(Duration.FromMilliseconds(100));
        }

        Assert.Equal(reports, _bench.SentTo<Message.SlotProgressed>(Gate).Count);
    }

    [Theory]
    [InlineData(16, 16)]
    [InlineData(17, 2)]
    public void Progress_has_latencies_from_the_start_but_fewer_for_many_parts(int workers, int timed)
    {
        var recorder = new TimelineRecorder(new WallTime(0));
        for (var second = 0L; second < 16; second++) recorder.Request(second * 1_000_000_000, false, 5_000);
        var stats = Stats with { Timeline = recorder.ToTimeline(15_000_000_000) };
        foreach (var (worker, attempt) in Run(Spread(workers, 1)))
            _bench.Receive(worker, new Message.AttemptProgressed(attempt, 1, stats));
        _bench.Pass(Seconds(1));

        var sum = AttemptStats.Sum(Arrived<Message.SlotProgressed>().Workflows.Select(part => part.Stats));

        var counts = sum.Timeline.Intervals.Select(interval => interval.Latency.Count).ToList();
        Assert.Equal(workers + 1, counts[0]);
        Assert.Equal(Enumerable.Repeat(workers + 1L, timed), counts.Where(count => count > 0));
    }

    private static JobSpec Spread(params int[] workers) =>
        Job([.. WorkflowParts.Spread([.. workers.Select((_, i) => Request($"w{i}"))], workers)]);

    private static AttemptStats WithStep(long requests) => Stats with
    {
        Steps = [new StepStats("pay", requests, 0, 0, LatencyHistogram.Empty, LatencyHistogram.Empty)],
        Checks = [new CheckCount("pay", "paid", Passed: 1, Failed: 0)],
    };

    private static ulong FingerprintOf(AttemptStats stats)
    {
        var fingerprint = new Fingerprint();
        stats.AddTo(ref fingerprint);
        return fingerprint.Value;
    }

    private List<(NodeId Worker, AttemptKey Attempt)> Run(JobSpec job)
    {
        var workers = job.Workflows.Select((_, i) => NodeId.Of($"east/worker-{i}")).ToList();
        foreach (var worker in workers) _bench.Join(worker);
        _bench.Run(job);
        return workers.ConvertAll(worker => (worker, _bench.SentTo<Message.StartAttempt>(worker)[0].Attempt));
    }

    private List<AttemptStats> ProgressOf(JobSpec job)
    {
        foreach (var (worker, attempt) in Run(job))
            _bench.Receive(worker, new Message.AttemptProgressed(attempt, 1, WithStep(10)));
        _bench.Pass(Seconds(1));
        return [.. Arrived<Message.SlotProgressed>().Workflows.Select(part => part.Stats)];
    }

    private AttemptStats ResultOf(int workers, AttemptStats stats)
    {
        foreach (var (worker, attempt) in Run(Spread(workers)))
            _bench.Finish(worker, attempt, Completed with { Stats = stats });
        return AttemptStats.Sum(Arrived<Message.SlotFinished>().Outcome.Workflows.Select(part => part.Stats));
    }

    // The encoder leaves details out of a message that is too large.
    private T Arrived<T>()
        where T : Message
    {
        var writer = new FieldWriter();
        MessageCodec.Encode(_bench.SentTo<T>(Gate)[^1], writer);
        Assert.True(MessageCodec.TryDecode(writer.Written, out var message, out var fault), fault);
        return Assert.IsType<T>(message);
    }
}
