using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Machines;

namespace Hyperscale.Det.Tests.Sim.Engine.Machines;

public sealed class MachineWorldTests
{
    private static readonly NetworkFaults Calm = new(0, 0, Duration.FromMilliseconds(10));

    private readonly Counter _counter = new();

    [Fact]
    public void A_machine_gets_a_tick_at_each_deadline()
    {
        World(Calm).RunUntil(Instant.Zero + Duration.FromSeconds(5));
        Assert.Equal([1, 2, 3, 4, 5], _counter.Ticks);
    }

    [Theory]
    [InlineData(0, 0, 100)]
    [InlineData(100, 0, 0)]
    [InlineData(0, 100, 200)]
    public void The_network_loses_and_repeats_messages(int lost, int twice, int arrived)
    {
        var world = World(Calm with { LostPercent = lost, TwicePercent = twice });
        for (var i = 0; i < 100; i++) world.Send("counter", 1);
        world.RunUntil(Instant.Zero + Duration.FromMilliseconds(10));
        Assert.Equal(arrived, _counter.Sum);
    }

    [Fact]
    public void A_failure_names_its_seed()
    {
        var world = World(Calm);
        world.Tell("counter", -1);
        var failure = Assert.Throws<MachineFailedException>(() => world.RunUntil(Instant.Zero));
        Assert.StartsWith(
            "seed 7, at 0.000000000s, counter <- -1: ", failure.Message, StringComparison.Ordinal);
    }

    private MachineWorld<int, int, Verdict> World(NetworkFaults faults)
    {
        var world = new MachineWorld<int, int, Verdict>(7, faults, tick: 0, (_, _) => { });
        world.Start("counter", _counter);
        return world;
    }

    private enum Verdict
    {
        Accepted,
    }

    /// <summary>Adds up its inputs, and wants a tick each second.</summary>
    private sealed class Counter : IMachine<int, int, Verdict>
    {
        public List<long> Ticks { get; } = [];

        public int Sum { get; private set; }

        public Instant NextDeadline { get; private set; } = Instant.Zero + Duration.FromSeconds(1);

        public Verdict Step(int input, Instant now, Outbox<int> outbox)
        {
            Sum += input;
            if (input != 0) return Verdict.Accepted;
            Ticks.Add((now - Instant.Zero).Milliseconds / 1000);
            NextDeadline = now + Duration.FromSeconds(1);
            return Verdict.Accepted;
        }

        public void CheckInvariants() => Invariant.Holds(Sum >= 0);

        public void AddTo(ref Fingerprint fingerprint) => fingerprint.Add((long)Sum);
    }
}
