using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Decisions.CapacitySpillover;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

/// <summary>What a gate makes of datacenters whose jobs miss their latency targets (AD-42).</summary>
public sealed class GateSloTests
{
    private const string Pay = "GET http://shop.test:80/pay";

    private GateBench _bench = new(GateBench.OneManagerEach);
    private long _version;

    [Fact]
    public void Jobs_on_a_target_that_is_slow_from_one_datacenter_go_to_the_other_and_no_other_jobs_do()
    {
        ProveEastSlow();

        var decision = RouteOf(JudgedJob());
        Assert.Equal((RoutingReason.SloForced, "west"), (decision.Reason, decision.Primaries.Single()));
        Assert.Equal("east", RouteOf(Specs.Job()).Primaries.Single());
        var told = Assert.Single(_bench.Told.OfType<TelemetryEvent.TargetJudged>());
        Assert.Equal(new TelemetryEvent.TargetJudged("east", "http://shop.test:80", IsSlow: true), told);
    }

    [Fact]
    public void A_job_never_waits_for_cores_because_another_datacenter_was_slow()
    {
        ProveEastSlow(freeInWest: 0);

        Assert.Equal("east", RouteOf(JudgedJob()).Primaries.Single());
    }

    [Fact]
    public void After_a_bad_job_only_the_same_work_goes_elsewhere_whatever_its_name()
    {
        Beat(GateBench.West, p95Ms: null);
        Beat(GateBench.East, p95Ms: null);
        var (job, slot) = (JudgedJob(), _bench.Run(JudgedJob()));

        _bench.Receive(
            GateBench.East,
            new Message.SlotFinished(slot, Specs.Outcome()) { Requests = [Measure(p95Ms: 900)] });

        var heavier = job with { Workflows = [job.Workflows[0] with { Vus = 777 }] };
        Assert.Equal("east", RouteOf(heavier).Primaries.Single());
        var next = RouteOf(job with { Name = "build-2" });
        Assert.Equal((RoutingReason.Probe, "west"), (next.Reason, next.Primaries.Single()));
        Assert.Empty(_bench.Told.OfType<TelemetryEvent.TargetJudged>());
    }

    [Fact]
    public void A_status_and_an_explanation_tell_how_long_a_jobs_requests_take_where_it_runs()
    {
        ProveEastSlow(freeInWest: 0);
        var job = _bench.Submit(JudgedJob());

        var explained = Assert.IsType<ClientResponse.Explained>(Reply(new ClientRequest.ExplainJob(job)));
        var status = Assert.IsType<ClientResponse.Status>(Reply(new ClientRequest.GetJob(job)));

        Assert.Equal(
            [
                $"east: {Pay}: p50 450.0 ms, p95 900.0 ms, p99 900.0 ms of 100 recent requests of all jobs",
                "east: http://shop.test:80 responds slower here than elsewhere (measured 0 s ago)",
            ],
            status.Job.Slo);
        Assert.Equal(status.Job.Slo, explained.Job.Status.Slo);
    }

    [Fact]
    public void An_ended_job_shows_no_latencies_of_later_jobs()
    {
        ProveEastSlow(freeInWest: 0);
        var slot = _bench.Run(JudgedJob());
        _bench.Receive(GateBench.East, new Message.SlotFinished(slot, Specs.Outcome()));

        Assert.Empty(_bench.Status(slot.Job).Slo);
    }

    [Fact]
    public void A_gate_tells_what_it_has_found_when_it_stops_and_now_and_then()
    {
        _bench = new GateBench(GateBench.OneManagerEach with { Gates = GateBench.TwoGates.Gates });
        ProveEastSlow();

        _bench.Pass(Seconds(19));
        Assert.Equal(0, CountTold());
        _bench.Pass(Seconds(1));
        Assert.Equal(1, CountTold());
        _bench.When(new NodeInput.StopAsked(Seconds(5)));
        Assert.Equal(2, CountTold());

        int CountTold() => _bench.Sent.Count(sent =>
            sent.Message is Message.DebitsTold { Findings: [{ Datacenter: "east", Better: not null }, _] });
    }

    private ClientResponse Reply(ClientRequest request) =>
        Assert.Single(_bench.Ask(request, 9).OfType<NodeEffect.Reply>()).Response;

    private RoutingDecision RouteOf(JobSpec spec) => _bench.Gate.RoutingOf(_bench.Submit(spec))!;

    private static RequestLatency Measure(float p95Ms) => RequestLatency.Of(
        Pay, new LatencySlo(null, 200, null), new(p95Ms / 2, p95Ms, p95Ms, 100), failed: 0,
        (Seconds(10), Seconds(0)),
        SloConfig.Default) with
    {
        Work = 1,
    };

    private void ProveEastSlow(int freeInWest = 4)
    {
        for (var batch = 0; batch < 2; batch++)
        {
            _bench.Pass(Seconds(10 * batch));
            Beat(GateBench.West, p95Ms: 20, freeInWest);
            Beat(GateBench.East, p95Ms: 900);
        }
    }

    private void Beat(NodeId manager, float? p95Ms, int free = 4)
    {
        RequestLatency[] requests = p95Ms is { } p95 ? [Measure(p95)] : [];
        _bench.Receive(manager, new Message.ManagerHeartbeat(
            manager == GateBench.East ? "east" : "west", new BootId(1), ++_version, IsPrimary: true, 1,
            Workers: 1, CoresTotal: 4, free, LargestWorkerCores: 4, QueuedWorkflows: 0)
        {
            Capacity = CapacityGens.Freeing((4, 420)),
            Slo = new DatacenterSlo(new SloSummary(1, 900, 900, 100, 2, Duration.Zero), requests),
        });
    }
}
