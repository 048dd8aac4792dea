using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

public sealed class DatacenterRoutingTests
{
    private static readonly NodeId[] East = [NodeId.Of("east/1"), NodeId.Of("east/2")];
    private static readonly NodeId[] West = [NodeId.Of("west/1")];
    private static readonly Topology Cluster = new(
        "c", [NodeId.Of("gate")], [new("east", East), new("west", West)]);

    private readonly DatacenterBoard _board = new(Cluster, GateConfig.Default.ManagerStaleness);
    private readonly DatacenterRouting _routing;
    private long _version;

    public DatacenterRoutingTests()
    {
        _routing = new DatacenterRouting(Cluster, GateConfig.Default, _board);
        _routing.Start(Cluster.Gates[0], new BootId(1), seed: 1, At(0));
        Hear("east", East, at: 0);
        Hear("west", West, at: 0);
    }

    [Fact]
    public void A_datacenter_whose_managers_do_not_answer_is_excluded_while_their_circuits_are_open()
    {
        FailAsks(at: 1);

        Assert.Equal(["east: all_circuits_open"], Excluded(at: 2));
    }

    [Fact]
    public void A_half_open_circuit_brings_no_new_jobs_to_a_manager_that_has_been_silent_since()
    {
        FailAsks(at: 1);

        Assert.Equal(CircuitState.HalfOpen, StateAfter(seconds: 12));
        Assert.Equal(["east: all_circuits_open"], Excluded(at: 13));
    }

    [Fact]
    public void A_half_open_circuit_brings_jobs_to_a_manager_that_is_heard_of_again()
    {
        FailAsks(at: 1);
        Hear("east", East[..1], at: 5);

        Assert.Equal(["east: all_circuits_open"], Excluded(at: 6));
        Assert.Empty(Excluded(at: 13));
    }

    [Fact]
    public void An_answer_closes_the_circuit_at_once()
    {
        FailAsks(at: 1);
        _routing.OnAnswered(East[1], At(2));

        Assert.Empty(Excluded(at: 3));
    }

    [Fact]
    public void A_datacenter_that_was_silent_for_two_heartbeats_comes_behind_those_that_were_not()
    {
        Hear("west", West, at: 9);

        Assert.Equal([DatacenterHealth.Healthy, DatacenterHealth.Healthy], Buckets(at: 9));
        Assert.Equal([DatacenterHealth.Healthy, DatacenterHealth.Degraded], Buckets(at: 11));
    }

    [Fact]
    public void A_datacenter_whose_primary_is_new_comes_behind_others_and_is_not_taken_for_empty()
    {
        Hear("east", East, at: 5, workers: 0, isGathering: true);
        Hear("west", West, at: 5);

        Assert.Equal([DatacenterHealth.Healthy, DatacenterHealth.Degraded], Buckets(at: 5));
        Assert.Empty(Excluded(at: 5));
        Hear("east", East, at: 7, workers: 0);
        Assert.Equal(["east: unhealthy: no_worker"], Excluded(at: 7));
    }

    [Fact]
    public void What_a_manager_told_that_is_silent_now_keeps_no_datacenter_pressed()
    {
        VersionVector Seen(NodeId manager, long version) => new([(manager, new StateVersion(1, version))]);
        Press(East[1], Seen(East[1], 1), cpu: 390, deviation: 0, at: 1);
        Assert.Equal(0.975, _routing.ResourcesOf("east", At(1))!.CpuPressure);

        for (var at = 2; at <= 40; at++) Press(East[0], Seen(East[0], at), cpu: 40, deviation: 0, at);

        Assert.Equal(0.1, _routing.ResourcesOf("east", At(40))!.CpuPressure);
    }

    [Fact]
    public void High_pressure_puts_a_datacenter_behind_until_it_is_well_below()
    {
        Press("west", cpu: 280, deviation: 0, at: 1);
        Press("east", cpu: 280, deviation: 0, at: 1);
        var before = Ranked(at: 1);
        Assert.Equal(["east: Healthy", "west: Healthy"], before);

        foreach (var cpu in new[] { 360, 320 })
        {
            Press("east", cpu, deviation: 0, at: 2);
            Assert.Equal(["west: Healthy", "east: Busy"], Ranked(at: 2));
        }

        Press("east", cpu: 280, deviation: 0, at: 3);
        Assert.Equal(before, Ranked(at: 3));
        // What is not high yet is no reason.
        Press("east", cpu: 320, deviation: 0, at: 4);
        Assert.Contains("east: Healthy", Ranked(at: 4));
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 0)]
    public void A_slot_takes_cores_from_others_until_its_datacenter_says_that_it_waits(
        bool hasCores, int debited)
    {
        var job = new JobId(0, 1);
        var dispatch = new SlotDispatch(job, 0, Cores: 3, At(60));

        _routing.OnDispatched(dispatch, Cluster.Datacenters[1], At(1));
        Assert.Equal(3, _routing.DebitedIn("west", At(1)));
        _routing.OnReserved(job, 0, "west", hasCores, At(1));

        Assert.Equal(debited, _routing.DebitedIn("west", At(1)));
    }

    [Fact]
    public void Workers_that_take_no_work_are_no_healthy_ones()
    {
        Press("east", cpu: 0, deviation: 0, at: 1);
        Assert.Equal(["east: Healthy", "west: Healthy"], Ranked(at: 1));

        Press("east", cpu: 0, deviation: 0, at: 2, overBudget: 1);

        Assert.Equal(["west: Healthy", "east: Degraded"], Ranked(at: 2));
    }

    private void Press(string datacenter, double cpu, double deviation, int at, int overBudget = 0) =>
        Press(NodeId.Of($"{datacenter}/1"), VersionVector.Empty, cpu, deviation, at, overBudget);

    private void Press(
        NodeId manager, VersionVector versions, double cpu, double deviation, int at, int overBudget = 0) =>
        _routing.OnHeartbeat(
            manager,
            new Message.ManagerHeartbeat(
                manager.Name.Split('/')[0], new BootId(1), ++_version, false, 0, 1, 4, 4, 4, 0)
            {
                Resources = new ClusterResources(
                    versions, 2, overBudget, 4, new ResourceUsage(cpu, deviation, 0, 0), 1_000_000),
            },
            new Turn(At(at), new()));

    private static CircuitState StateAfter(int seconds)
    {
        var circuit = new ManagerCircuit();
        for (var i = 0; i < ManagerCircuit.ErrorsMax; i++) circuit.OnError(At(0));
        return circuit.StateAt(At(seconds));
    }

    private void FailAsks(int at)
    {
        foreach (var manager in East)
            for (var i = 0; i < ManagerCircuit.ErrorsMax; i++) _routing.OnUnanswered(manager, At(at));
    }

    private string[] Excluded(int at)
    {
        var decision = _routing.Preview(new RoutingRequest(1, 4, [], []), At(at));
        _routing.CheckInvariants();
        return [.. decision.Excluded.Select(excluded => $"{excluded.Datacenter}: {excluded.Text}")];
    }

    private DatacenterHealth[] Buckets(int at) =>
    [
        .. _routing.Preview(new RoutingRequest(1, 4, [], []), At(at)).Ranking
            .Select(place => place.Score.Bucket),
    ];

    private string[] Ranked(int at) =>
    [
        .. _routing.Preview(new RoutingRequest(1, 4, [], []), At(at)).Ranking
            .Select(place => $"{place.Name}: {place.Score.Bucket}"),
    ];

    private void Hear(
        string datacenter, NodeId[] managers, int at, int workers = 2, bool isGathering = false)
    {
        foreach (var manager in managers)
        {
            var isPrimary = manager.Name.EndsWith('1');
            var heartbeat = new Message.ManagerHeartbeat(
                datacenter, new BootId(1), ++_version, isPrimary, 0, workers, 16, 16, 8, 0)
            {
                Capacity = isPrimary && !isGathering ? HeartbeatCapacity.None : null,
            };
            Assert.Equal(NodeVerdict.Accepted, _routing.OnHeartbeat(manager, heartbeat, new(At(at), new())));
        }
    }

    private static Instant At(int seconds) => Instant.Zero + Duration.FromSeconds(seconds);
}
