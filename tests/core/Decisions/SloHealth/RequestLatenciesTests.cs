using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

public sealed class RequestLatenciesTests
{
    private static readonly LatencySlo Target = new(50, 200, 500);

    private readonly RequestLatencies _latencies = new(SloConfig.Default);

    [Fact]
    public void Jobs_that_send_the_same_request_are_told_together_and_an_update_replaces()
    {
        Put("a", job: 1, revision: 1, ms: 10, samples: 100, at: 0);
        Put("a", job: 2, revision: 1, ms: 10, samples: 10, at: 0);
        Put("a", job: 1, revision: 2, ms: 10, samples: 150, at: 1);
        Put("a", job: 1, revision: 1, ms: 10, samples: 100, at: 2);

        var report = Report(At(3));
        Assert.Equal(160, Assert.Single(report.Requests).Samples);
        Assert.Equal((160u, 10f), (report.Summary.Samples, report.Summary.P99Ms));
    }

    [Fact]
    public void The_strictest_target_of_a_requests_jobs_is_told()
    {
        Put("a", job: 1, revision: 1, ms: 10, samples: 1, at: 0, new LatencySlo(null, 300, null));
        Put("a", job: 2, revision: 1, ms: 10, samples: 1, at: 0, new LatencySlo(40, 900, null));

        Assert.Equal(new LatencySlo(40, 300, null), Assert.Single(Report(At(1)).Requests).Target);
    }

    [Theory]
    [InlineData(9, 20)]
    [InlineData(10, 900)]
    public void The_target_of_an_ended_job_expires_while_another_job_goes_on(int minutes, int p95Ms)
    {
        Put("a", job: 1, revision: 1, ms: 10, samples: 1, at: 0, new LatencySlo(null, 20, null));
        for (var i = 0; i <= minutes; i++)
            Put("a", job: 2, i + 1, ms: 10, samples: 1, at: 60 * i, new(null, 900, null), bucket: i);

        Assert.Equal(p95Ms, Assert.Single(Report(At(60 * minutes)).Requests).Target.P95Ms);
    }

    [Fact]
    public void The_hundred_busiest_requests_are_told()
    {
        for (var i = 1; i <= 150; i++) Put($"r{i}", job: i, revision: 1, ms: 10, samples: i, at: 0);

        var told = Report(At(1)).Requests;
        Assert.Equal(
            Enumerable.Range(51, 100).Reverse().Select(i => $"r{i}"), told.Select(one => one.Request));
    }

    [Fact]
    public void As_much_is_told_as_it_takes_for_enough_and_how_long_ago_it_was()
    {
        for (var minute = 0; minute < 5; minute++)
            Put("a", job: 1, minute + 1, ms: 10 * (minute + 1), samples: 40, at: 60 * minute, bucket: minute);

        var told = Assert.Single(Report(At(299)).Requests);
        Assert.Equal((120, 50f), (told.Samples, told.P99Ms));
        Assert.Equal((S(180), S(0)), (told.From, told.Until));
        // The newest are two windows old.
        told = Assert.Single(Report(At(360)).Requests);
        Assert.Equal((120, S(120)), (told.Samples, told.Until));
    }

    [Fact]
    public void A_request_of_which_nothing_comes_is_forgotten()
    {
        Put("a", job: 1, revision: 1, ms: 10, samples: 100, at: 0);

        Assert.Single(Report(At(299)).Requests);
        Assert.Empty(Report(At(300)).Requests);
        Assert.Equal(0u, Report(At(700)).Summary.Samples);
    }

    [Fact]
    public void Of_too_many_workflows_the_newest_are_not_heard_until_others_are_forgotten()
    {
        for (var job = 1; job <= SloLimits.OwnersMax; job++)
            Assert.Equal(BucketVerdict.Accepted, Put($"r{job % 7}", job, 1, ms: 10, samples: 1, at: 0));
        Assert.Equal(BucketVerdict.Full, Put("new", SloLimits.OwnersMax + 1, 1, ms: 10, samples: 1, at: 0));
        Assert.Equal(BucketVerdict.Replaced, Put("r1", 1, 2, ms: 10, samples: 2, at: 0));
        _latencies.CheckInvariants();

        Assert.Equal(BucketVerdict.Accepted, Put("new", 1, 1, ms: 10, samples: 1, at: 600));
        _latencies.CheckInvariants();
    }

    private BucketVerdict Put(
        string request, int job, long revision, int ms, int samples, long at, LatencySlo? target = null,
        int bucket = 0) =>
        _latencies.Step(
            new LatencyInput.Measured(
                new AttemptKey(new SlotKey(new JobId(0, job), 0, 1), 0, 1), request, target ?? Target,
                revision,
                new LatencyBucket(bucket, LatencyDigest.From([(ms * 1_000, samples)]))),
            At(at), new());

    private DatacenterSlo Report(Instant now)
    {
        var effects = new Outbox<LatencyEffect>();
        _latencies.Step(new LatencyInput.HeartbeatDue(), now, effects);
        return Assert.IsType<LatencyEffect.TellGates>(Assert.Single(effects.Effects)).Latencies;
    }

    private static Duration S(long seconds) => Duration.FromSeconds(seconds);

    private static Instant At(long seconds) => Instant.Zero + S(seconds);
}
