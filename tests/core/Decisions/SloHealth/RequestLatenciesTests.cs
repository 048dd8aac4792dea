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
    public void Jobs_that_send_the_same_request_are_held_to_their_strictest_target()
    {
        Put("a", ms: 600, samples: 100, at: 0, new LatencySlo(null, 300, null));
        Put("a", ms: 600, samples: 60, at: 1, new LatencySlo(null, 900, null));

        var summary = Report(At(3)).Summary;
        Assert.Equal((160u, 600f, 1.5f), (summary.Samples, summary.P99Ms, summary.Score));
    }

    [Theory]
    [InlineData(9, 1.5)]
    [InlineData(10, 0.75)]
    public void The_target_of_an_ended_job_expires_while_another_job_goes_on(int minutes, float score)
    {
        Put("a", ms: 40, samples: 100, at: 0, new LatencySlo(null, 20, null));
        for (var i = 0; i <= minutes; i++)
            Put("a", ms: 40, samples: 100, at: 60 * i, new(null, 80, null));

        Assert.Equal(score, Report(At(60 * minutes)).Summary.Score);
    }

    [Fact]
    public void A_request_of_which_nothing_comes_is_forgotten()
    {
        Put("a", ms: 10, samples: 100, at: 0);

        Assert.Equal(100u, Report(At(299)).Summary.Samples);
        Assert.Equal(0u, Report(At(300)).Summary.Samples);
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

    private LatencyVerdict Put(string request, int ms, int samples, long at, LatencySlo? target = null) =>
        _latencies.Step(
            new LatencyInput.Measured(request, target ?? Target, LatencyDigest.From([(ms * 1_000, samples)])),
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
