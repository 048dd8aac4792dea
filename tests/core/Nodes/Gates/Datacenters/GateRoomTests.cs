using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

/// <summary>A gate moves a slot only to cores that the manager would give it, and that no older job
/// wants.</summary>
public sealed class GateRoomTests
{
    private static readonly NodeId East = GateBench.East;
    private static readonly NodeId West = GateBench.West;
    private static readonly NodeId North = NodeId.Of("north/manager-1");

    private static readonly Topology Three = GateBench.OneGate with
    {
        Datacenters = [new("east", [East]), new("west", [West]), new("north", [North])],
    };

    private GateBench _bench = new(GateBench.OneManagerEach);

    [Fact]
    public void Workers_with_two_one_and_one_free_cores_attract_one_slot_of_two_cores()
    {
        SlotKey[] keys = [Waiting(Specs.Job(cores: 2)), Waiting(Specs.Job(cores: 2))];

        _bench.Heartbeat("west", West, workers: 3, coresFree: 4, free: [2, 1, 1]);
        _bench.Pass(Duration.FromSeconds(1));

        Assert.Equal(["west", "east"], keys.Select(PlaceOf));
    }

    [Fact]
    public void Kept_cores_do_not_make_busy_workers_look_idle()
    {
        var key = Waiting(Specs.Job(cores: 4));
        var held = new CoresHeld(4, SubmittedOf(key) + Duration.FromSeconds(1))
        {
            Idle = CoresByWorker.Of([2, 2]),
        };

        _bench.Heartbeat("west", West, workers: 2, coresFree: 0, held: held, free: []);

        Assert.Equal("east", PlaceOf(key));
    }

    [Theory]
    [InlineData(3600, "west")]
    [InlineData(1, "east")]
    public void A_short_job_moves_to_cores_that_are_kept_for_an_earlier_one(int neededIn, string expected)
    {
        var key = Waiting(Specs.Job());
        var held = new CoresHeld(1, default)
        {
            Idle = CoresByWorker.Of([1]),
            NeededIn = Duration.FromSeconds(neededIn),
        };

        _bench.Heartbeat("west", West, coresFree: 0, held: held, free: []);

        Assert.Equal(expected, PlaceOf(key));
    }

    [Theory]
    [InlineData(-1, "east")]
    [InlineData(1, "west")]
    public void The_older_bid_of_another_gate_goes_first(int later, string expected)
    {
        _bench = new GateBench(GateBench.TwoGates);
        var key = Waiting(Specs.Job());
        var bid = new CoreBid("west", SubmittedOf(key) + Duration.FromSeconds(later), 1, 1);

        _bench.Heartbeat("west", West, coresFree: 1, free: [1]);
        Assert.Contains(_bench.Sent, sent => sent.Message is Message.DebitsTold { Bids.Count: 1 });
        var debits = new DebitReport(GateBench.GateB, 1, 1, []);
        _bench.Receive(GateBench.GateB, new Message.DebitsTold(debits) { Bids = [bid] });
        _bench.Pass(Duration.FromMilliseconds(300));
        Assert.Equal(expected, PlaceOf(key));

        // The other gate did not take the cores after all.
        _bench.Pass(Duration.FromSeconds(1));
        Assert.Equal("west", PlaceOf(key));
    }

    [Fact]
    public void A_slot_moves_to_the_datacenter_that_the_router_ranks_best()
    {
        _bench = new GateBench(Three);
        var key = _bench.Reserve(_bench.Submit(Specs.Job(preferred: ["east", "west"])), 0, East);
        _bench.Heartbeat("north", North, free: [4]);
        _bench.Heartbeat("west", West, free: [4]);

        _bench.Receive(East, new Message.SlotReserved(key, Duration.FromMinutes(30)));

        Assert.Equal("west", PlaceOf(key));
    }

    [Theory]
    [InlineData(-1, "north")]
    [InlineData(1, "west")]
    public void The_slot_that_waits_longest_moves_unless_an_older_job_has_the_offer(int later, string to)
    {
        _bench = new GateBench(Three);
        var first = Waiting(Specs.Job(count: 2));
        var second = _bench.Reserve(first.Job, 1, North);
        _bench.Receive(North, new Message.SlotReserved(second, Duration.FromMinutes(9)));
        var offer = new CoreBid("west", SubmittedOf(first) + Duration.FromSeconds(later), 1, 1);

        _bench.Heartbeat("west", West, coresFree: 1, free: [1], offered: [offer]);

        Assert.Equal(("east", to), (PlaceOf(first), PlaceOf(second)));
    }

    [Fact]
    public void A_datacenter_whose_last_heartbeat_crossed_the_question_does_not_keep_the_slot()
    {
        var key = _bench.Reserve(_bench.Submit(Specs.Job()), 0, East);
        _bench.Pass(Duration.FromMilliseconds(10));
        _bench.Heartbeat("east", East);

        _bench.Pass(Duration.FromSeconds(7));
        _bench.Heartbeat("west", West, coresFree: 0);
        _bench.Pass(Duration.FromSeconds(8));

        Assert.Equal("west", PlaceOf(key));
    }

    [Fact]
    public void A_datacenter_that_refused_a_slot_is_asked_again_before_one_that_is_too_small()
    {
        var key = _bench.Queue(Specs.Job(cores: 4));
        _bench.Heartbeat("west", West, largest: 2);
        _bench.Heartbeat("east", East, coresFree: 0);

        _bench.Receive(East, new Message.SlotRefused(key, "too many slots"));
        _bench.Pass(Duration.FromSeconds(1));

        Assert.Equal("east", PlaceOf(key));
    }

    [Theory]
    [InlineData(false, "east")]
    [InlineData(true, "west")]
    public void A_datacenter_keeps_a_slot_only_while_it_hears_the_gate(bool missesEcho, string place)
    {
        var key = _bench.Reserve(_bench.Submit(Specs.Job()), 0, East);

        for (var second = 0; second < 30; second++)
        {
            _bench.Heartbeat("east", East, missesEcho: missesEcho);
            _bench.Heartbeat("west", West);
            _bench.Pass(Duration.FromSeconds(1));
        }

        Assert.Equal(place, PlaceOf(key));
    }

    [Fact]
    public void A_silent_datacenter_does_not_keep_a_slot_that_the_only_other_one_has_refused()
    {
        var key = _bench.Reserve(_bench.Submit(Specs.Job()), 0, East);
        _bench.Heartbeat("west", West);
        _bench.Receive(East, new Message.SlotRefused(key, "too many slots"));
        _bench.Pass(Duration.FromSeconds(1));
        Assert.Equal("west", PlaceOf(key));

        Assert.Equal("west", PlaceAfter(seconds: 12));
        Assert.Equal("east", PlaceAfter(seconds: 12));

        string PlaceAfter(int seconds)
        {
            for (var left = seconds; left > 0; left--)
            {
                _bench.Heartbeat("east", East);
                _bench.Pass(Duration.FromSeconds(1));
            }

            return PlaceOf(key);
        }
    }

    private string PlaceOf(SlotKey key) => _bench.Job(key.Job).Slots[key.Slot].Datacenter;

    private WallTime SubmittedOf(SlotKey key) => _bench.Job(key.Job).Submitted;

    private SlotKey Waiting(JobSpec spec)
    {
        var key = _bench.Reserve(_bench.Submit(spec), 0, East);
        _bench.Receive(East, new Message.SlotReserved(key, Duration.FromMinutes(1)));
        return key;
    }
}
