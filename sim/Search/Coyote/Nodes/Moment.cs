using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>Where a fault strikes: at one message, its sender or its receiver. At a sync, only the
/// receiver counts.</summary>
/// <param name="drop">Takes a message away, and returns whether it was still waiting.</param>
/// <param name="length">Chooses how long it lasts.</param>
internal sealed class Moment(World world, SimEvent next, Func<Arrival, bool> drop, Func<Duration> length)
{
    private Arrival Arrival => (Arrival)next;

    public Duration Time => world.Now - Instant.Zero;

    public IEnumerable<string> Nodes => world.Hosts.Select(host => host.Id.Name);

    public SimHost Sender => world.Hosts[Arrival.Message.Path.From];

    public SimHost Receiver => world.Hosts[next.Lane];

    /// <summary>When the fault is over.</summary>
    public Instant Until { get; private set; } = world.Now;

    public Duration Length() => length();

    /// <summary>These nodes reach only each other.</summary>
    public void CutOff(IReadOnlyList<string> inside) =>
        Inject(new PlannedFault.Partition(
            Time, Time + Length(), inside, [.. Nodes.Except(inside)], OneWay: false));

    public void Inject(PlannedFault fault)
    {
        world.Faults.Inject(fault);
        Until = Instant.Later(Until, Instant.Zero + (FaultDriver.EndOf(fault) ?? Time));
    }

    /// <summary>The copy reaches any later process, as if the sender had tried again. Nobody sends a
    /// client's call again, so that ends with its connection.</summary>
    public void Repeat(Duration after)
    {
        var isCall = Arrival.Message.Kind == typeof(Message.ClientCall);
        Until = world.Now + after;
        world.Network.Repeat(isCall ? Arrival : new DatagramArrival(world.Network, Arrival.Message), Until);
    }

    /// <summary>A stream breaks with its message.</summary>
    public void Lose()
    {
        if (Arrival is DatagramArrival) drop(Arrival);
        else Inject(new PlannedFault.ConnectionLoss(Time, Sender.Id.Name, Receiver.Id.Name));
    }

    /// <summary>A stream waits with all that follows. Other datagrams overtake a late one.</summary>
    public void Delay(Duration by)
    {
        var (from, to) = (Sender.Id.Name, Receiver.Id.Name);
        if (Arrival is DatagramArrival && drop(Arrival)) Repeat(by);
        else Inject(new PlannedFault.Partition(Time, Time + by, [from], [to], OneWay: true));
    }

    public override string ToString() => Channel.DescribeWithName(next, world);
}
