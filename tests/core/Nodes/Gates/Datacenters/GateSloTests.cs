using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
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
        Beat(GateBench.West, p95Ms: 20);
        Beat(GateBench.East, p95Ms: 900);

        var decision = RouteOf(JudgedJob());
        Assert.Equal((RoutingReason.SloForced, "west"), (decision.Reason, decision.Primaries.Single()));
        Assert.Equal("east", RouteOf(Specs.Job()).Primaries.Single());
        var told = Assert.Single(_bench.Told.OfType<TelemetryEvent.TargetJudged>());
        Assert.Equal(new TelemetryEvent.TargetJudged("east", "http://shop.test:80", IsSlow: true), told);
    }

    [Fact]
    public void A_job_never_waits_for_cores_because_another_datacenter_was_slow()
    {
        Beat(GateBench.West, p95Ms: 20, free: 0);
        Beat(GateBench.East, p95Ms: 900);

        Assert.Equal("east", RouteOf(JudgedJob()).Primaries.Single());
    }

    [Fact]
    public void Where_nothing_can_be_compared_a_later_job_goes_elsewhere()
    {
        Beat(GateBench.West, p95Ms: null);
        Beat(GateBench.East, p95Ms: 900);

        // Nobody would measure this one.
        Assert.Equal("east", RouteOf(JudgedJob() with { Slo = null }).Primaries.Single());
        var compared = RouteOf(JudgedJob());
        Assert.Equal((RoutingReason.Probe, "west"), (compared.Reason, compared.Primaries.Single()));
        // The target was slow for that one, too.
        Beat(GateBench.West, p95Ms: 900);
        Beat(GateBench.East, p95Ms: 900);
        Assert.Equal("east", RouteOf(JudgedJob()).Primaries.Single());
    }

    [Fact]
    public void A_status_and_an_explanation_tell_how_long_a_jobs_requests_take_where_it_runs()
    {
        Beat(GateBench.West, p95Ms: 20, free: 0);
        Beat(GateBench.East, p95Ms: 900);
        var job = _bench.Submit(JudgedJob());

        var explained = Assert.IsType<ClientResponse.Explained>(Reply(new ClientRequest.ExplainJob(job)));
        var status = Assert.IsType<ClientResponse.Status>(Reply(new ClientRequest.GetJob(job)));

        Assert.Equal(
            [
                $"east: {Pay}: p50 1.0 ms, p95 900.0 ms, p99 900.0 ms of 100 recent requests of all jobs",
                "east: http://shop.test:80 responds slower here than elsewhere (measured 0 s ago)",
            ],
            status.Job.Slo);
        Assert.Equal(status.Job.Slo, explained.Job.Status.Slo);
    }

    [Fact]
    public void An_ended_job_shows_no_latencies_of_later_jobs()
    {
        Beat(GateBench.West, p95Ms: 20, free: 0);
        Beat(GateBench.East, p95Ms: 900);
        var slot = _bench.Run(JudgedJob());
        _bench.Receive(GateBench.East, new Message.SlotFinished(slot, Specs.Outcome()));

        Assert.Empty(_bench.Status(slot.Job).Slo);
    }

    [Fact]
    public void A_gate_tells_what_it_has_found_when_it_stops_and_now_and_then()
    {
        _bench = new GateBench(GateBench.OneManagerEach with { Gates = GateBench.TwoGates.Gates });
        Beat(GateBench.West, p95Ms: 20);
        Beat(GateBench.East, p95Ms: 900);

        _bench.Pass(Seconds(29));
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

    private void Beat(NodeId manager, float? p95Ms, int free = 4)
    {
        RequestLatency[] requests = p95Ms is { } p95
            ? [new(Pay, new LatencySlo(null, 200, null), 1, p95, p95, 100, Seconds(60), Seconds(0))]
            : [];
        _bench.Receive(manager, new Message.ManagerHeartbeat(
            manager == GateBench.East ? "east" : "west", new BootId(1), ++_version, IsPrimary: true, 1,
            Workers: 1, CoresTotal: 4, free, LargestWorkerCores: 4, QueuedWorkflows: 0)
        {
            Capacity = HeartbeatCapacity.None with
            {
                Freeing = FreeingSchedule.Of([new FreeingStep(free > 0 ? Duration.Zero : Seconds(420), 4)]),
            },
            Slo = new DatacenterSlo(new SloSummary(1, 900, 900, 100, 2, Duration.Zero), requests),
        });
    }
}
