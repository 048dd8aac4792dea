using CsCheck;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Foundations.Membership;

public sealed class VivaldiTests
{
    private static readonly NodeId Self = NodeId.Of("self");
    private static readonly NodeId Peer = NodeId.Of("peer");

    // Between the regions, and within each of them.
    private static readonly int[][] RegionRttMs = [[2, 80, 150], [80, 3, 100], [150, 100, 2]];

    private readonly Vivaldi _vivaldi = new(Self, seed: 1);

    [Fact]
    public void It_begins_at_the_origin_and_knows_nothing()
    {
        Assert.All(_vivaldi.Own.Axes, axis => Assert.Equal(0, axis));
        Assert.Equal((1.0, 0L), (_vivaldi.Own.Error, _vivaldi.Samples));
        Assert.True(_vivaldi.Own.IsValid);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-5)]
    [InlineData(10_001)]
    public void A_round_trip_out_of_range_is_refused(int milliseconds)
    {
        Assert.Equal(VivaldiVerdict.RttOutOfRange, Observe(Peer, milliseconds));
        Assert.Equal(0, _vivaldi.Samples);
    }

    [Fact]
    public void A_coordinate_out_of_bounds_is_refused()
    {
        var wrong = _vivaldi.Own with { Axes = [double.NaN, 0, 0, 0, 0, 0, 0, 0] };

        Assert.Equal(
            VivaldiVerdict.InvalidCoordinate, _vivaldi.Observe(Peer, wrong, Duration.FromMilliseconds(5)));
        Assert.Equal(0, _vivaldi.Samples);
    }

    [Fact]
    public void Nodes_at_the_same_place_are_parted_in_a_drawn_direction()
    {
        Observe(Peer, 100);
        var other = new Vivaldi(NodeId.Of("other"), seed: 1);
        other.Observe(Peer, new Vivaldi(Peer, 1).Own, Duration.FromMilliseconds(100));

        Assert.True(Length(_vivaldi.Own) > 1);
        Assert.NotEqual(_vivaldi.Own.Axes, other.Own.Axes);
    }

    [Fact]
    public void One_stray_round_trip_among_five_moves_nothing_out_of_place()
    {
        var peer = new Vivaldi(Peer, 1).Own with { Axes = [40, 0, 0, 0, 0, 0, 0, 0], Error = 0.05 };
        for (var i = 0; i < 200; i++) _vivaldi.Observe(Peer, peer, Duration.FromMilliseconds(40));
        var before = _vivaldi.Own.DistanceTo(peer);
        Assert.InRange(before, 39, 41);

        _vivaldi.Observe(Peer, peer, Duration.FromSeconds(9));
        Assert.InRange(_vivaldi.Own.DistanceTo(peer), before - 0.5, before + 0.5);
    }

    [Fact]
    public void The_error_stays_between_its_floor_and_its_ceiling_whatever_is_measured() =>
        Gen.Select(NetworkCoordinateTests.Any, Gen.Int[1, 10_000], Gen.Int[0, 3]).List[1, 60]
        .Sample(history =>
        {
            var vivaldi = new Vivaldi(Self, 7);
            foreach (var (theirs, rtt, peer) in history)
            {
                Assert.Equal(
                    VivaldiVerdict.Accepted,
                    vivaldi.Observe(NodeId.Of($"p{peer}"), theirs, Duration.FromMilliseconds(rtt)));
                Assert.InRange(vivaldi.Own.Error, 0.05, 1.5);
                Assert.True(vivaldi.Own.IsValid);
            }
        });

    [Fact]
    public void Three_regions_find_their_places()
    {
        var pairs = Converge(nodes: 30, rounds: 60, seed: 3);

        Assert.InRange(MedianError(pairs), 0, 0.05);
        var apart = pairs.Select(pair => Math.Abs(pair.Predicted - pair.Actual)).Order().ToList();
        Assert.InRange(apart[apart.Count * 9 / 10], 0, 8);
    }

    [Fact]
    public void Regions_find_their_places_from_nine_seeds_of_ten_and_are_never_lost() =>
        // Stray round trips can keep a few nodes out of place: so it is from about one seed in 1,500.
        Gen.ULong.Array[10].Sample(
            seeds =>
            {
                var errors = seeds.Select(seed => MedianError(Converge(nodes: 15, rounds: 60, seed))).Order();
                Assert.InRange(errors.ElementAt(8), 0, 0.10);
                Assert.InRange(errors.Last(), 0, 0.25);
            },
            iter: 1);

    [Fact]
    public void Regions_find_their_places_from_a_seed_that_was_hard() =>
        Assert.InRange(MedianError(Converge(nodes: 15, rounds: 60, seed: 518211991182917384)), 0, 0.10);

    [Fact]
    public void Twenty_round_trips_bring_a_newcomer_to_its_place() => Gen.ULong.Sample(seed =>
    {
        // Seen from where the newcomer belongs, which is 120 ms from where it begins.
        double[] rtts = [40, 85, 160];
        var peers = new[] { Place(40, 0, 120), Place(0, 85, 120), Place(-160, 0, 120) };
        var newcomer = new Vivaldi(Self, seed);
        for (var i = 0; i < 20; i++)
        {
            var rtt = new Duration((long)(rtts[i % 3] * 1_000_000));
            newcomer.Observe(NodeId.Of($"p{i % 3}"), peers[i % 3], rtt);
        }

        for (var i = 0; i < 3; i++)
            Assert.InRange(newcomer.Own.DistanceTo(peers[i]), rtts[i] * 0.85, rtts[i] * 1.15);
    });

    [Fact]
    public void A_neighbour_that_is_milliseconds_off_casts_no_doubt_on_the_whole()
    {
        // The nearest one is told to be 10 ms away.
        double[] rtts = [2, 85, 160];
        var peers = new[] { Place(10, 0, 0), Place(85, 0, 0), Place(-160, 0, 0) };
        for (var i = 0; i < 600; i++)
        {
            var rtt = new Duration((long)(rtts[i % 3] * 1_000_000));
            _vivaldi.Observe(NodeId.Of($"p{i % 3}"), peers[i % 3], rtt);
            if (i > 60) Assert.InRange(_vivaldi.Own.Error, 0, 0.4);
        }
    }

    [Fact]
    public void The_same_seed_and_samples_give_the_same_place()
    {
        Assert.Equal(FingerprintOf(3), FingerprintOf(3));
        Assert.NotEqual(FingerprintOf(3), FingerprintOf(4));

        static ulong FingerprintOf(ulong seed)
        {
            var vivaldi = new Vivaldi(Self, seed);
            for (var i = 1; i < 50; i++)
                vivaldi.Observe(Peer, new Vivaldi(Peer, 1).Own, Duration.FromMilliseconds(i));
            var fingerprint = default(Fingerprint);
            vivaldi.AddTo(ref fingerprint);
            return fingerprint.Value;
        }
    }

    [Fact]
    public void Peers_are_bounded()
    {
        for (var i = 0; i < Vivaldi.PeersMax; i++)
            Assert.Equal(VivaldiVerdict.Accepted, Observe(NodeId.Of($"p{i}"), 20));
        Assert.Equal(VivaldiVerdict.TooManyPeers, Observe(Peer, 20));
        Assert.Equal(VivaldiVerdict.Accepted, Observe(NodeId.Of("p0"), 20));
    }

    /// <summary>The relative error that half of the predictions do not exceed.</summary>
    private static double MedianError(List<(double Predicted, double Actual)> pairs)
    {
        var errors = pairs.Select(pair => Math.Abs(pair.Predicted - pair.Actual) / pair.Actual).Order();
        return errors.ElementAt(pairs.Count / 2);
    }

    /// <summary>Predicted and true round trips of all pairs.</summary>
    private static List<(double Predicted, double Actual)> Converge(int nodes, int rounds, ulong seed)
    {
        var rng = new Rng(seed);
        var names = Enumerable.Range(0, nodes).Select(i => NodeId.Of($"n{i}")).ToList();
        var all = names.Select(name => new Vivaldi(name, seed)).ToList();
        double RttMs(int a, int b) => RegionRttMs[a % 3][b % 3] + (((a * 7) + (b * 7)) % 5 * 0.3);
        for (var round = 0; round < rounds; round++)
        {
            for (var a = 0; a < nodes; a++)
            {
                for (var probe = 0; probe < 4; probe++)
                {
                    var b = (int)rng.Below(nodes);
                    if (a == b) continue;
                    // A twentieth of jitter, and now and then a packet that took much longer.
                    var jitter = rng.Between(100, 105) * (rng.Chance(1, 30) ? 8 : 1);
                    var rtt = new Duration((long)(RttMs(a, b) * jitter * 10_000));
                    all[a].Observe(names[b], all[b].Own, rtt);
                }
            }
        }

        return
        [
            .. from a in Enumerable.Range(0, nodes)
               from b in Enumerable.Range(0, a)
               select (all[a].Own.DistanceTo(all[b].Own), RttMs(a, b) * 1.025),
        ];
    }

    private static NetworkCoordinate Place(double x, double y, double z) =>
        new Vivaldi(Peer, 1).Own with { Axes = [x, y, z, 0, 0, 0, 0, 0], Error = 0.1 };

    private VivaldiVerdict Observe(NodeId peer, int milliseconds) =>
        _vivaldi.Observe(peer, new Vivaldi(peer, 1).Own, Duration.FromMilliseconds(milliseconds));

    private static double Length(NetworkCoordinate coordinate) =>
        Math.Sqrt(coordinate.Axes.Sum(axis => axis * axis));
}
