using CsCheck;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

/// <summary>When a result says that a generator was short of CPU. Times are in microseconds.</summary>
public sealed class GeneratorDelayTests
{
    private const string File = """
        { "name": "j", "workflows": [
          { "name": "w", "kind": "http", "duration": "2s", "vus": 1, "http": { "url": "http://h/" } } ] }
        """;

    [Fact]
    public void A_few_delays_of_4_ms_at_40_requests_a_second_are_not_noted() =>
        Assert.Null(NoteOn(lag: [(90, 1375), (4_000, 25)], latency: [(600, 392), (4_500, 8)]));

    [Fact]
    public void A_generator_that_shares_its_core_and_stalls_as_it_starts_is_not_noted()
    {
        (long, long)[] start = [.. Enumerable.Range(1, 12).Select(ring => (ring * 10_000L, 2L))];

        Assert.Null(NoteOn(
            lag: [(60, 320), (3_000, 50), (8_000, 6), .. start], latency: [(400, 190), (30_000, 10)],
            "['p95Ms < 500']"));
    }

    [Fact]
    public void A_generator_that_is_always_busy_is_noted_even_if_each_delay_is_short() => Assert.Contains(
        "can have changed p50", NoteOn(lag: [(300, 40), (2_500, 160)], latency: [(3_000, 90_000)]));

    [Fact]
    public void A_generator_that_is_often_kept_from_its_core_is_noted() => Assert.Contains(
        "late in 100 of 1000 cases, by up to 60 ms; this can have changed p95",
        NoteOn(lag: [(80, 900), (60_000, 100)], latency: [(500, 400)]));

    [Fact]
    public void Delays_that_are_small_beside_a_slow_target_are_not_noted() =>
        Assert.Null(NoteOn(lag: [(80, 900), (60_000, 100)], latency: [(900_000, 400)]));

    [Theory]
    [InlineData("p99Ms < 3", true)]
    [InlineData("maxMs < 3", true)]
    [InlineData("p99Ms < 5", false)]
    [InlineData("p99Ms < 0.1", false)]
    [InlineData("p50Ms < 0.55", false)]
    [InlineData("p99Ms > 5", false)]
    public void A_few_short_delays_are_noted_only_if_they_can_have_crossed_a_threshold(
        string threshold, bool isNoted)
    {
        var note = NoteOn([(90, 1375), (4_000, 25)], [(600, 392), (4_500, 8)], $"['{threshold}']");

        if (isNoted) Assert.Contains($"can have changed the verdict on {threshold}", note);
        else Assert.Null(note);
    }

    // The judge knows each request's true latency and its delay, which a result does not.
    [Fact]
    public void The_note_follows_what_the_delays_really_did_to_the_percentiles() => Gen.Select(
        Gen.Long[300, 300_000], Gen.Int[0, 1000], Gen.Int[1, 200], Gen.Int[2, 20])
        .Sample(
            (target, lateInThousand, delayMs, thousands) =>
            {
                var (late, onTime) = (lateInThousand * thousands, (1000 - lateInThousand) * thousands);
                var delay = delayMs * 1000L;
                var note = NoteOn([(50, onTime), (delay, late)], [(target, onTime), (target + delay, late)]);
                var p99 = lateInThousand > 10 ? target + delay : target;

                if (p99 - target <= target / 11) Assert.Null(note);
                if (p99 - target > Math.Max(11_000, target / 8) && late >= 30) Assert.NotNull(note);
            },
            iter: 2000);

    private static string? NoteOn((long, long)[] lag, (long, long)[] latency, string thresholds = "[]")
    {
        var answers = LatencyHistogram.From(latency);
        var stats =
            new AttemptStats(answers.Count, 0, 0, 0, answers, []) { Lag = LatencyHistogram.From(lag) };
        var spec = TestJob.ReadValid(TestJob.With(File, "$.thresholds", thresholds));
        return EndedJob.NotesOf(spec, stats).SingleOrDefault();
    }
}
