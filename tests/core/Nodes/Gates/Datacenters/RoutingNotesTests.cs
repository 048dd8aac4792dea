using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Decisions.RouteLearning;
using static Hyperscale.Det.Tests.Core.Decisions.RouteLearning.RoutingSamples;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

public sealed class RoutingNotesTests
{
    private readonly PlainLatencies _latencies = new();

    [Fact]
    public void A_job_that_goes_to_the_nearest_datacenter_is_told_nothing() =>
        Assert.Empty(Lines(Request(), Dc("near", 10), Full("far", 50)));

    [Fact]
    public void A_spill_names_the_wait_that_it_saves()
    {
        var full = Waiting("near", 40, rtt: 10) with { HealthReason = HealthReason.NoFreeCore };
        full = full with { Capacity = full.Capacity with { Health = DatacenterHealth.Busy } };

        Assert.Equal(
            [
                "spillover: near lacks free cores, so the job goes to far. That saves a wait of about 40s "
                + "(AD-43)",
            ],
            Lines(Request(), full, Dc("far", 50)));
    }

    [Fact]
    public void A_job_is_told_why_it_does_not_get_its_preferred_datacenter() =>
        Assert.Equal(
            ["fallback: the job prefers near, but its workers lack k6. It goes to far (AD-45)"],
            Lines(Request(preferred: ["near"]), Dc("near", 10) with { MissingTool = "k6" }, Dc("far", 50)));

    [Fact]
    public void A_job_is_told_that_its_preferred_datacenter_cannot_run_it() =>
        Assert.Equal(
            ["fallback: the job prefers near, but it has no workers. It goes to far (AD-45)"],
            Lines(
                Request(preferred: ["near"]),
                Dc("near", 10, health: DatacenterHealth.Unhealthy) with
                {
                    HealthReason = HealthReason.NoWorker,
                },
                Dc("far", 50)));

    [Fact]
    public void A_finding_is_named() => Assert.Equal(
        [
            "slo: shop fails more often in near than elsewhere, for build (GET /); a job tries it in 30 min. "
            + "This job goes to far (AD-42)",
        ],
        Lines(Request(), Blamed(Dc("near", 10)), Dc("far", 50)));

    [Theory]
    [InlineData(900, "So near is not chosen first (AD-45)")]
    [InlineData(20, "That does not change the choice (AD-45)")]
    public void Learning_says_whether_it_changed_the_choice(int delay, string end)
    {
        _latencies.Observed["near"] = delay;

        var line = Assert.Single(Lines(Request(), Dc("near", 10), Dc("far", 50)));

        Assert.StartsWith($"learning: near delays jobs by {delay} ms", line, StringComparison.Ordinal);
        Assert.EndsWith(end, line, StringComparison.Ordinal);
    }

    [Fact]
    public void A_penalty_for_silence_is_not_told_as_a_measurement()
    {
        _latencies.Observed["near"] = 12_000;
        _latencies.IsPenalized = true;

        Assert.StartsWith(
            "learning: near was silent earlier, so its delay counts as 12000 ms",
            Assert.Single(Lines(Request(), Dc("near", 10), Dc("far", 50))),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Learning_claims_a_change_only_if_a_gate_that_learned_nothing_chooses_otherwise() =>
        Gen.Select(Gen.Int[1, 300], Gen.Int[1, 300], Gen.Int[1, 900], Gen.Int[1, 900]).Sample((a, b, x, y) =>
        {
            var latencies = new PlainLatencies { Observed = { ["a"] = x, ["b"] = y } };
            DatacenterCandidate[] all = [Dc("a", a), Dc("b", b)];
            var (learned, twin) = (Route(latencies, Request(), all), Route(new(), Request(), all));

            Assert.Equal(
                x != y && !learned.Primaries.SequenceEqual(twin.Primaries),
                NotesOf(learned).All(withUnused: false).Any(note => note.Ad == DecisionNote.Learning));
        });

    [Fact]
    public void A_job_is_told_that_the_same_work_has_just_failed() => Assert.Equal(
        [
            "slo: the same work failed in a 2 min ago, so the job goes to b. The target may have been bad "
            + "for all (AD-42)",
        ],
        Lines(
            Request(), Dc("a", 10) with { LastFault = new(PartGrade.Failing, Duration.FromMinutes(2)) },
            Dc("b", 50)));

    [Fact]
    public void A_job_is_told_that_workers_are_busier()
    {
        var job = Request() with { Workload = JobWorkload.Unknown with { HasSlo = true } };
        var crowded = HealthSignals.Healthy with { Prediction = new(1.3, Cpu: 0.9, Memory: 0) };

        Assert.Equal(
            ["slo: the job goes to b in place of a, whose workers are busier (AD-42)"],
            Lines(job, Dc("a", 10) with { Signals = crowded }, Dc("b", 50)));
    }

    private static RoutingNotes NotesOf(RoutingDecision decision) => new(decision, [.. decision.Primaries]);

    private static RoutingDecision Route(
        PlainLatencies latencies, RoutingRequest request, DatacenterCandidate[] all) =>
        GateJobRouterTests.NewRouter(latencies).RouteJob(request, View(all), At(0));

    private IEnumerable<string> Lines(RoutingRequest request, params DatacenterCandidate[] all) =>
        NotesOf(Route(_latencies, request, all)).All(withUnused: true).Select(note => note.ToLine());
}
