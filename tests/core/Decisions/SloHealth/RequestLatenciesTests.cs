using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Tests.Core.Kernel.Wire;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

public sealed class RequestLatenciesTests
{
    private static readonly LatencySlo Target = new(50, 200, 500);

    private readonly RequestLatencies _latencies = new(SloConfig.Default);

    [Fact]
    public void Jobs_that_send_the_same_request_are_told_together_with_their_failures()
    {
        Put("a", ms: 10, samples: 100, at: 0);
        Put("a", ms: 10, samples: 60, at: 1, failed: 7);

        var report = Report(At(3));
        Assert.Equal((167, 7), (Assert.Single(report.Requests).Samples, report.Requests[0].Failed));
        Assert.Equal((160u, 10f), (report.Summary.Samples, report.Summary.P99Ms));
    }

    [Fact]
    public void The_strictest_target_of_a_requests_jobs_is_told()
    {
        Put("a", ms: 10, samples: 1, at: 0, new LatencySlo(null, 300, null));
        Put("a", ms: 10, samples: 1, at: 0, new LatencySlo(40, 900, null));

        Assert.Equal(new LatencySlo(40, 300, null), Assert.Single(Report(At(1)).Requests).Target);
    }

    [Theory]
    [InlineData(9, 20)]
    [InlineData(10, 900)]
    public void The_target_of_an_ended_job_expires_while_another_job_goes_on(int minutes, int p95Ms)
    {
        Put("a", ms: 10, samples: 1, at: 0, new LatencySlo(null, 20, null));
        for (var i = 0; i <= minutes; i++)
            Put("a", ms: 10, samples: 1, at: 60 * i, new(null, 900, null));

        Assert.Equal(p95Ms, Assert.Single(Report(At(60 * minutes)).Requests).Target.P95Ms);
    }

    [Fact]
    public void The_hundred_busiest_requests_are_told()
    {
        for (var i = 1; i <= 150; i++) Put($"r{i}", ms: 10, samples: i, at: 0);

        var told = Report(At(1)).Requests;
        Assert.Equal(
            Enumerable.Range(51, 100).Reverse().Select(i => $"r{i}"), told.Select(one => one.Request));
    }

    [Fact]
    public void A_batch_grows_until_a_heartbeat_has_told_it_with_enough_requests_and_time()
    {
        var told = new List<(long, Duration)>();
        for (var second = 1; second <= 25; second++)
        {
            Put("a", ms: 10, samples: 8, at: second);
            if (second % 5 == 0)
                told.AddRange(Report(At(second)).Requests.Select(one => (one.Samples, one.From)));
        }

        Assert.Equal([(40, S(5)), (80, S(10)), (120, S(15)), (40, S(5)), (80, S(10))], told);
    }

    [Fact]
    public void A_pause_in_the_load_begins_a_new_batch()
    {
        Put("a", ms: 900, samples: 50, at: 1);
        Put("a", ms: 10, samples: 7, at: 13);

        var told = Assert.Single(Report(At(14)).Requests);
        Assert.Equal((7, 10f, S(2), S(1)), (told.Samples, told.Summary.P99Ms, told.From, told.Summary.Age));
    }

    [Fact]
    public void A_job_without_an_slo_has_batches_but_no_part_in_the_summary()
    {
        _latencies.Step(new LatencyInput.Measured("a", null, LatencyDigest.Empty, 9, S(1)), At(1), new());

        var report = Report(At(31));
        Assert.Equal((0u, 9, true),
            (report.Summary.Samples, report.Requests[0].Failed, report.Requests[0].Target.IsNone));
        Assert.Empty(Report(At(32)).Requests);
    }

    [Fact]
    public void A_request_of_which_nothing_comes_is_forgotten()
    {
        Put("a", ms: 10, samples: 100, at: 0);

        Assert.Single(Report(At(299)).Requests);
        Assert.Empty(Report(At(300)).Requests);
        Assert.Equal(0u, Report(At(700)).Summary.Samples);
    }

    [Fact]
    public void Of_too_many_requests_the_newest_are_not_heard_until_others_are_forgotten()
    {
        for (var i = 0; i < SloLimits.RequestsKeptMax; i++)
            Assert.Equal(LatencyVerdict.Accepted, Put($"r{i}", ms: 10, samples: 1, at: 0));
        Assert.Equal(LatencyVerdict.Full, Put("new", ms: 10, samples: 1, at: 0));
        Assert.Equal(LatencyVerdict.Accepted, Put("r1", ms: 10, samples: 2, at: 0));
        _latencies.CheckInvariants();

        Report(At(600));
        Assert.Equal(LatencyVerdict.Accepted, Put("new", ms: 10, samples: 1, at: 600));
    }

    [Fact]
    public void The_score_is_the_mean_of_how_each_request_meets_its_own_target()
    {
        Put("a", ms: 50, samples: 100, at: 0, new(100, 100, 100));
        Put("b", ms: 30, samples: 100, at: 0, new(10, 10, 10));

        Assert.Equal(1.75, Report(At(1)).Summary.Score, precision: 3);
    }

    [Fact]
    public void A_latency_that_lacks_a_number_is_refused() => Assert.All((int[])[1, 5, 6, 7, 8], field =>
    {
        var writer = new FieldWriter();
        RequestLatency.Write(writer, new("a", Target, new(1, 2, 3, 4, 1, S(5)), S(6)));
        var reader = new FieldReader(RawFields.Without(writer.ToArray(), field));

        Assert.Null(RequestLatency.Read(ref reader));
    });

    private LatencyVerdict Put(
        string request, int ms, int samples, long at, LatencySlo? target = null, int failed = 0) =>
        _latencies.Step(
            new LatencyInput.Measured(
                request, target ?? Target, LatencyDigest.From([(ms * 1_000, samples)]), failed, S(1)),
            At(at), new());

    private DatacenterSlo Report(Instant now)
    {
        var effects = new Outbox<LatencyEffect>();
        _latencies.Step(new LatencyInput.HeartbeatDue(), now, effects);
        return Assert.Single(effects.Effects).Latencies;
    }

    private static Duration S(long seconds) => Duration.FromSeconds(seconds);

    private static Instant At(long seconds) => Instant.Zero + S(seconds);
}
