using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Core.Nodes.Managers;
using Hyperscale.Det.Tests.Core.Nodes.Workers;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes;

/// <summary>How recent latencies come from a workload to the gates (AD-42).</summary>
public sealed class LatencyFlowTests
{
    private readonly WorkerBench _worker = new();
    private readonly ManagerBench _manager = new();

    [Fact]
    public void A_worker_tells_everything_of_the_bucket_that_is_under_way()
    {
        _worker.Start(Attempt());
        Report(ms: 10, count: 3);
        _worker.Pass(Seconds(1), isAnswered: true);
        Report(ms: 20, count: 4);
        _worker.Pass(Seconds(1), isAnswered: true);

        Assert.Equal([(0, 3), (0, 7)], Told());
    }

    [Fact]
    public void A_bucket_that_has_ended_is_told_before_the_next_begins_and_with_it()
    {
        _worker.Start(Attempt(), Workflow() with { Duration = Seconds(300) });
        Report(ms: 10, count: 3);
        _worker.Pass(Seconds(59), isAnswered: true);
        Report(ms: 10, count: 4);
        _worker.Skip(Seconds(1));
        Report(ms: 10, count: 5);
        _worker.Pass(Seconds(1), isAnswered: true);
        Exit(count: 6);

        Assert.Equal([(0, 3), (0, 7), (1, 5)], Told());
        Assert.Equal([0, 0, 7], _worker.SentTo<Message.AttemptProgressed>(Manager)
            .Select(told => (int)told.Earlier.Latency.Count));
        var finished = _worker.SentTo<Message.AttemptFinished>(Manager)[^1];
        Assert.Equal(
            (0, 7, 1, 11),
            ((int)finished.Earlier.Number, (int)finished.Earlier.Latency.Count,
                (int)finished.Bucket.Number, (int)finished.Bucket.Latency.Count));
    }

    [Fact]
    public void The_last_report_of_a_bucket_may_be_lost()
    {
        Progress(revision: 1, ms: 100, count: 3);
        _manager.Receive(Worker1, new Message.AttemptProgressed(Attempt(), 3, Stats)
        {
            Bucket = new LatencyBucket(1, LatencyDigest.From([(100_000, 2)])),
            Earlier = new LatencyBucket(0, LatencyDigest.From([(100_000, 7)])),
        });
        _manager.Pass(Seconds(6), Worker1);

        Assert.Equal(9u, Told(_manager).Summary.Samples);
    }

    [Fact]
    public void What_was_slow_at_the_end_is_told_with_it_until_that_is_committed()
    {
        _worker.Start(Attempt());
        Report(ms: 10, count: 3);
        _worker.Pass(Seconds(1), isAnswered: true);
        Exit(count: 9);
        _worker.Pass(Seconds(3), isAnswered: true);

        Assert.Equal([(0, 3)], Told());
        var finished = _worker.SentTo<Message.AttemptFinished>(Manager);
        Assert.InRange(finished.Count, 2, 9);
        Assert.All(finished, told => Assert.Equal((2, 0, 12), (
            (int)told.Revision, (int)told.Bucket.Number, (int)told.Bucket.Latency.Count)));
    }

    [Fact]
    public void A_bucket_that_has_ended_is_told_for_as_long_as_it_lasted()
    {
        _worker.Start(Attempt(), Workflow() with { Duration = Seconds(300) });
        Report(ms: 10, count: 3);
        _worker.Pass(Seconds(119), isAnswered: true);
        Report(ms: 10, count: 0);
        _worker.Pass(Seconds(2), isAnswered: true);
        Report(ms: 10, count: 0);
        _worker.Pass(Seconds(2), isAnswered: true);
        Exit(count: 0);

        Assert.Equal([(0, 3), (0, 3), (0, 0)], Told());
        Assert.Equal(LatencyBucket.None, _worker.SentTo<Message.AttemptFinished>(Manager)[^1].Bucket);
    }

    [Fact]
    public void What_was_told_is_not_told_with_a_later_bucket_when_that_begins_long_after()
    {
        _worker.Start(Attempt(), Workflow() with { Duration = Seconds(300) });
        Report(ms: 10, count: 3);
        _worker.Pass(Seconds(121), isAnswered: true);
        Report(ms: 10, count: 4);
        _worker.Pass(Seconds(1), isAnswered: true);

        Assert.Equal([(0, 3), (1, 4)], Told());
        Assert.All(_worker.SentTo<Message.AttemptProgressed>(Manager), told =>
            Assert.Equal(LatencyBucket.None, told.Earlier));
    }

    [Fact]
    public void What_comes_with_the_end_of_an_attempt_counts_once_however_often_it_comes()
    {
        Progress(revision: 1, ms: 100, count: 5);
        var finished = new Message.AttemptFinished(Attempt(), Completed)
        {
            Revision = 2,
            Bucket = new LatencyBucket(0, LatencyDigest.From([(100_000, 9)])),
        };
        _manager.Receive(Worker1, finished);
        _manager.Receive(Worker1, finished);
        Tell(revision: 1, ms: 100, count: 5);
        _manager.Pass(Seconds(6), Worker1);

        Assert.Equal(9u, Told(_manager).Summary.Samples);
    }

    [Fact]
    public void A_manager_tells_the_gates_how_long_its_jobs_requests_take()
    {
        Progress(revision: 2, ms: 100, count: 9);
        Progress(revision: 1, ms: 900, count: 5);
        _manager.Pass(Seconds(6), Worker1);

        var slo = Told(_manager);
        Assert.Equal((9u, 100f), (slo.Summary.Samples, slo.Summary.P99Ms));
        var request = Assert.Single(slo.Requests);
        Assert.Equal(
            ("GET http://shop.test:80/pay", new LatencySlo(null, 200, null), 100f, 9L),
            (request.Request, request.Target, request.P95Ms, request.Samples));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Only_jobs_that_name_targets_are_judged_and_none_where_that_is_switched_off(
        bool namesTargets, bool isEnabled)
    {
        var manager = new ManagerBench(config: ManagerConfig.Default with
        {
            Slo = SloConfig.Default with { IsEnabled = isEnabled },
        });
        manager.Join(Worker1);
        manager.Run(JudgedJob() with { Slo = namesTargets ? new SloSpec(null, 200, null) : null });
        manager.Accept(Worker1, Attempt());
        Tell(revision: 1, ms: 900, count: 500, manager: manager);
        manager.Pass(Seconds(6), Worker1);

        Assert.Equal(isEnabled ? 0u : null, ToldBy(manager)?.Summary.Samples);
    }

    [Fact]
    public void A_bucket_that_counts_more_than_its_attempt_is_a_fault()
    {
        var progressed = new Message.AttemptProgressed(Attempt(), 1, Stats)
        {
            Bucket = new LatencyBucket(0, LatencyDigest.From([(1_000, 10)])),
        };

        Assert.False(MessageCodec.TryDecode(Encode(progressed), out _, out var fault));
        Assert.Contains("more latencies than the attempt has", fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 5, "more latencies than the attempt has")]
    [InlineData(1, 4, "bucket 1 is not earlier than 1")]
    public void Two_buckets_count_no_more_than_their_attempt_and_follow_each_other(
        int earlier, int count, string expected)
    {
        var progressed = new Message.AttemptProgressed(Attempt(), 1, Stats)
        {
            Bucket = new LatencyBucket(1, LatencyDigest.From([(1_000, 5)])),
            Earlier = new LatencyBucket(earlier, LatencyDigest.From([(1_000, count)])),
        };

        Assert.False(MessageCodec.TryDecode(Encode(progressed), out _, out var fault));
        Assert.Contains(expected, fault, StringComparison.Ordinal);
    }

    [Fact]
    public void The_last_bucket_counts_no_more_than_its_attempt_either()
    {
        var finished = new Message.AttemptFinished(Attempt(), Completed)
        {
            Bucket = new LatencyBucket(0, LatencyDigest.From([(1_000, 10_000)])),
        };

        Assert.False(MessageCodec.TryDecode(Encode(finished), out _, out var fault));
        Assert.Contains("more latencies than the attempt has", fault, StringComparison.Ordinal);
    }

    private static byte[] Encode(Message message)
    {
        var writer = new FieldWriter();
        MessageCodec.Encode(message, writer);
        return writer.ToArray();
    }

    private void Report(int ms, int count) => _worker.When(new NodeInput.WorkloadReported(Attempt(), Stats)
    {
        Recent = LatencyDigest.From([(ms * 1_000, count)]),
    });

    private void Exit(int count) => _worker.When(
        new NodeInput.WorkloadExited(Attempt(), 0, Stats, default, null)
        {
            Recent = LatencyDigest.From([(5_000, count)]),
        });

    private IEnumerable<(int, int)> Told() => _worker.SentTo<Message.AttemptProgressed>(Manager)
        .Select(told => ((int)told.Bucket.Number, (int)told.Bucket.Latency.Count));

    private void Progress(long revision, int ms, int count)
    {
        if (!_manager.Node.Workers.Any())
        {
            _manager.Join(Worker1);
            _manager.Run(JudgedJob());
            _manager.Accept(Worker1, Attempt());
        }

        Tell(revision, ms, count);
    }

    private void Tell(
        long revision, int ms, int count, int bucket = 0, int? of = null, ManagerBench? manager = null) =>
        (manager ?? _manager).Receive(
        Worker1, new Message.AttemptProgressed(Attempt(), revision, Stats with
        {
            Requests = 10_000,
            Succeeded = LatencyHistogram.From([(ms * 1_000, of ?? count)]),
        })
        {
            Bucket = new LatencyBucket(bucket, LatencyDigest.From([(ms * 1_000, count)])),
        });

    private static DatacenterSlo Told(ManagerBench bench) => ToldBy(bench)!;

    private static DatacenterSlo? ToldBy(ManagerBench bench) =>
        bench.SentTo<Message.ManagerHeartbeat>(Gate)[^1].Slo;
}
