using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Barrier = Hyperscale.Det.Nodes.Barrier;

namespace Hyperscale.Det.Tests.Sim.Checkers;

/// <summary>The checkers of cores and of routing notice what they are there for.</summary>
public sealed class RoutingCheckersTests
{
    private readonly JobRouting _checker = new();

    [Theory]
    [InlineData(2, 1, 0, false, "")]
    [InlineData(2, 1, 1, false, "")]
    [InlineData(2, 1, 2, true, "counts 1 active and 2 free cores")]
    [InlineData(2, 3, 0, true, "counts 3 active and 0 free cores")]
    [InlineData(3, 1, 2, true, "counts 3 cores of dc-a/worker-1, which has 2")]
    public void Cores_that_do_not_add_up_are_noticed(
        int cores, int active, int free, bool isNoticed, string fault)
    {
        var checker = new CoreConservation();
        var bench = new CheckerBench(checker);
        var worker = new WorkerView(NodeId.Of(CheckerBench.Worker), new BootId(1), cores, free);
        void Judge() => checker.JudgeWorker(bench.Host(CheckerBench.Manager), worker, active);

        if (isNoticed) Assert.Contains(fault, bench.Breaks(Judge), StringComparison.Ordinal);
        else Judge();
    }

    [Theory]
    [InlineData(3, 1, "tells of 1 free cores of 3; there are 2")]
    [InlineData(2, 3, "tells of 3 free cores of 2")]
    [InlineData(1, 1, "and tells that 2 become free")]
    public void Cores_that_there_are_not_are_not_told(int total, int free, string fault)
    {
        var bench = new CheckerBench(new CoreConservation());
        var step = new FreeingStep(Duration.Zero, CoresByWorker.Of([2]));
        bench.Nodes.Answer<NodeInput.Started>(CheckerBench.Manager, new NodeEffect.Send(
            NodeId.Of(CheckerBench.Gate),
            new Message.ManagerHeartbeat(
                "dc-a", new BootId(1), 1, IsPrimary: true, View: 1, Workers: 1, total, free, 2, 0)
            {
                Capacity = HeartbeatCapacity.None with { Steps = [step] },
            },
            Barrier.None));

        Assert.Contains(fault, bench.BreaksWhenRun(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_slot_that_is_sent_outside_the_list_of_its_job_is_noticed()
    {
        var bench = new CheckerBench(_checker);
        var spec = CheckerBench.Spec() with { Datacenters = new DatacenterChoice(1, [], ["dc-b"]) };
        bench.Nodes.Answer<NodeInput.Started>(CheckerBench.Gate, new NodeEffect.Send(
            NodeId.Of(CheckerBench.Manager),
            new Message.ReserveSlot(CheckerBench.Slot, 1, spec),
            Barrier.None));

        Assert.Contains("it may use dc-b only", bench.BreaksWhenRun(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_place_outside_the_list_is_noticed() =>
        Notices("it may use dc-b only", new(1, [], ["dc-b"]), Free("dc-a"), Free("dc-b"), "dc-a");

    [Fact]
    public void A_place_that_is_used_twice_is_noticed() =>
        Notices("gets dc-a, dc-a", new(2, [], []), Free("dc-a"), Free("dc-b"), "dc-a", "dc-a");

    [Fact]
    public void A_datacenter_that_is_neither_ranked_nor_excluded_is_noticed() =>
        Notices("are ranked or excluded", Anywhere, Free("dc-a"), Free("dc-a"), "dc-a");

    [Fact]
    public void A_silent_datacenter_beside_one_that_answers_is_noticed() => Notices(
        "only the other can run it", Anywhere, Free("dc-a") with { IsHealthStale = true }, Waiting("dc-b", 9),
        "dc-a");

    [Fact]
    public void A_job_that_goes_to_a_finding_is_noticed()
    {
        var finding = new BlamedTarget("shop", IsFailing: true, [], IsForAll: false, Duration.FromMinutes(1));

        Notices(
            "a finding applies", Anywhere, Free("dc-a") with { Findings = [finding] }, Waiting("dc-b", 9),
            "dc-a");
    }

    [Theory]
    [InlineData("dc-a", "the wait is shorter")]
    [InlineData("dc-b", "")]
    public void A_longer_wait_is_noticed(string place, string fault) =>
        Notices(fault, Anywhere, Waiting("dc-a", 60), Waiting("dc-b", 59), place);

    [Theory]
    [InlineData(60, "dc-a", "")]
    [InlineData(60, "dc-b", "it prefers the other")]
    [InlineData(61, "dc-a", "saves enough")]
    [InlineData(61, "dc-b", "")]
    public void A_job_that_leaves_its_preferred_datacenter_too_soon_or_too_late_is_noticed(
        int wait, string place, string fault) =>
        Notices(fault, new(1, ["dc-a"], []), Waiting("dc-a", wait), Free("dc-b"), place);

    private static DatacenterChoice Anywhere => new(1, [], []);

    private static DatacenterCandidate Free(string name) => Waiting(name, 0);

    private static DatacenterCandidate Waiting(string name, int seconds) => new(
        DatacenterName.Of(name),
        new DatacenterCapacity(
            name, 4, 4, new CoreEstimate(Duration.FromSeconds(seconds)), 0, DatacenterHealth.Healthy,
            Duration.Zero, IsFresh: true),
        HealthReason.None,
        IsHealthStale: false,
        Managers: 1,
        OpenCircuits: 0,
        DatacenterCandidate.AbsentRttMs);

    private void Notices(
        string fault, DatacenterChoice choice, DatacenterCandidate one, DatacenterCandidate other,
        params string[] places)
    {
        var bench = new CheckerBench(_checker);
        var request = new RoutingRequest(choice.Count, 1, choice.Preferred, choice.Only);
        var decision = new GateJobManager(AdaptiveRoutingConfig.Default, CapacityConfig.Default, [])
            .Preview(request, new RoutingView([one, other], IsBootstrap: false), Instant.Zero);
        var spec = CheckerBench.Spec() with { Datacenters = choice };
        void Judge() => _checker.Judge(CheckerBench.Job, spec, decision, places);

        if (fault.Length == 0) Judge();
        else Assert.Contains(fault, bench.Breaks(Judge), StringComparison.Ordinal);
    }
}
