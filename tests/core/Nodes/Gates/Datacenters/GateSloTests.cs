using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Core.Decisions.CapacitySpillover;
using Hyperscale.Det.Tests.Core.Decisions.SloHealth;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

/// <summary>What a gate makes of the results of jobs (AD-42).</summary>
public sealed class GateSloTests
{
    private const string Shop = "http://shop.test:80";

    private GateBench _bench = new(GateBench.OneManagerEach);
    private long _version;

    [Theory]
    [InlineData(1000, 0, null, PartGrade.MetSlo)]
    [InlineData(1000, 9, null, PartGrade.MetSlo)]
    [InlineData(1000, 10, null, PartGrade.Failing)]
    [InlineData(1000, 80, 100_000L, PartGrade.MetSlo)]
    [InlineData(1000, 5, 1_000L, PartGrade.Failing)]
    [InlineData(100, 2, null, null)]
    [InlineData(2, 2, null, PartGrade.Failing)]
    public void A_part_is_bad_by_the_limit_of_its_job_unless_chance_explains_it(
        int requests, int errors, long? limitMillionths, PartGrade? grade)
    {
        var job = DefaultLimits.AddTo(JudgedJob());
        if (limitMillionths is { } limit)
        {
            var threshold = new Threshold(ThresholdMetric.ErrorRate, ThresholdOperator.Below, limit, "");
            job = job with { Thresholds = [threshold] };
        }

        Assert.Equal(grade, Grade(job, Finished(Slot(), p95Ms: 20, requests, errors)));
    }

    [Theory]
    [InlineData(AttemptState.Completed, 199, PartGrade.MetSlo)]
    [InlineData(AttemptState.Completed, 250, PartGrade.Good)]
    [InlineData(AttemptState.Completed, 300, PartGrade.Slow)]
    [InlineData(AttemptState.Failed, 20, PartGrade.Failing)]
    [InlineData(AttemptState.Lost, 900, null)]
    [InlineData(AttemptState.KilledByGuard, 20, null)]
    [InlineData(AttemptState.Cancelled, 20, null)]
    public void A_part_that_was_cut_short_says_nothing(AttemptState state, int p95Ms, PartGrade? grade) =>
        Assert.Equal(grade, Grade(JudgedJob(), Finished(Slot(), p95Ms, state: state)));

    [Fact]
    public void After_a_bad_job_only_the_same_work_goes_elsewhere_whatever_its_name()
    {
        var job = JudgedJob();
        Run("east", p95Ms: 900);

        var heavier = job with { Workflows = [job.Workflows[0] with { Vus = 777 }] };
        Assert.Equal("east", RouteOf(heavier).Primaries.Single());
        var next = RouteOf(job with { Name = "build-2" });
        Assert.Equal((RoutingReason.LastJob, "west"), (next.Reason, next.Primaries.Single()));
        Assert.Empty(_bench.Told.OfType<TelemetryEvent.TargetJudged>());
    }

    [Fact]
    public void A_job_waits_for_cores_rather_than_go_to_a_finding()
    {
        ProveEastSlow();
        Beat(GateBench.West, free: 0);

        var decision = RouteOf(JudgedJob());

        Assert.Equal((RoutingReason.Finding, "west"), (decision.Reason, decision.Primaries.Single()));
        Assert.Equal("east", RouteOf(Specs.Job()).Primaries.Single());
        var told = Assert.Single(_bench.Told.OfType<TelemetryEvent.TargetJudged>());
        Assert.Equal(new TelemetryEvent.TargetJudged("east", Shop, IsSlow: true), told);
    }

    [Fact]
    public void A_waiting_job_leaves_when_a_finding_begins()
    {
        Run("east", p95Ms: 900);
        Run("west", p95Ms: 20);
        var running = _bench.Run(In("east"));
        Beat(GateBench.West, free: 0);
        var waiting = new SlotKey(_bench.Submit(JudgedJob()), 0, 1);
        _bench.Receive(GateBench.East, new Message.SlotReserved(waiting, Seconds(10)));

        _bench.Receive(GateBench.East, Finished(running, p95Ms: 900));

        Assert.Equal("west", _bench.Status(waiting.Job).Slots[0].Datacenter);
    }

    [Fact]
    public void After_half_an_hour_only_one_job_tries_the_datacenter()
    {
        ProveEastSlow();
        _bench.Pass(Duration.FromMinutes(30));
        Beat(GateBench.East);
        Beat(GateBench.West, free: 0);

        Assert.Equal("east", RouteOf(JudgedJob()).Primaries.Single());
        Assert.Equal("west", RouteOf(JudgedJob()).Primaries.Single());
    }

    [Fact]
    public void A_status_tells_the_findings_where_its_job_runs()
    {
        ProveEastSlow();

        var status = _bench.Status(_bench.Submit(In("east")));

        Assert.StartsWith(
            $"east: {Shop} responds slower here than elsewhere", Assert.Single(status.Slo),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_gate_tells_what_it_has_heard_when_it_stops()
    {
        _bench = new GateBench(GateBench.OneManagerEach with { Gates = GateBench.TwoGates.Gates });
        var found = new SloBench().Prove(at: 0).Slo.ShareFindings(SloBench.At(0));
        var told = new Message.DebitsTold(new DebitReport(GateBench.GateB, 1, 1, [])) { Findings = found };
        _bench.Receive(GateBench.GateB, told);

        _bench.When(new NodeInput.StopAsked(Seconds(5)));

        Assert.Contains(
            _bench.Sent,
            sent => sent.Message is Message.DebitsTold { Findings: [{ Part.Datacenter: "east" }] });
    }

    private static JobSpec In(string datacenter) =>
        JudgedJob() with { Datacenters = new(1, [], [datacenter]) };

    private static PartGrade? Grade(JobSpec job, Message.SlotFinished finished) =>
        JobParts.Grade(finished, job, work: 1, "east", SloConfig.Default)?.Grade;

    private static Message.SlotFinished Finished(
        SlotKey slot, float p95Ms, int requests = 100, int errors = 0,
        AttemptState state = AttemptState.Completed)
    {
        var stats =
            new AttemptStats(requests, errors, 0, 0, LatencyHistogram.From([(1, requests - errors)]), []);
        var result = new WorkflowResult(0, 1, "worker", Completed with { State = state, Stats = stats });
        var outcome = new SlotOutcome(
            state == AttemptState.Completed ? SlotState.Completed : SlotState.Failed, "", [result]);
        var request = RequestLatency.Of(
            $"GET {Shop}/pay", new LatencySlo(null, 200, null),
            new(p95Ms / 2, p95Ms, p95Ms, requests - errors),
            errors, (Seconds(1), Seconds(0)), SloConfig.Default);
        return new Message.SlotFinished(slot, outcome) { Requests = [request] };
    }

    private RoutingDecision RouteOf(JobSpec spec) => _bench.Gate.RoutingOf(_bench.Submit(spec))!;

    private void ProveEastSlow()
    {
        Run("east", p95Ms: 900);
        Run("west", p95Ms: 20);
        Run("east", p95Ms: 900);
    }

    private void Run(string datacenter, float p95Ms)
    {
        Beat(GateBench.East);
        Beat(GateBench.West);
        var manager = datacenter == "east" ? GateBench.East : GateBench.West;
        var slot = new SlotKey(_bench.Submit(In(datacenter)), 0, 1);
        _bench.Receive(manager, new Message.SlotReserved(slot, Duration.Zero));
        _bench.Receive(manager, new Message.SlotStarted(slot));
        _bench.Receive(manager, Finished(slot, p95Ms) with { Held = Seconds(9) });
        _bench.Pass(Seconds(2));
    }

    private void Beat(NodeId manager, int free = 4) =>
        _bench.Receive(manager, new Message.ManagerHeartbeat(
            manager == GateBench.East ? "east" : "west", new BootId(1), ++_version, IsPrimary: true, 1,
            Workers: 1, CoresTotal: 4, free, LargestWorkerCores: 4, QueuedWorkflows: 0)
        {
            Capacity = CapacityGens.Freeing((4, 420)),
        });
}
