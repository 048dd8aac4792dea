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

    /// <summary>False at a sync.</summary>
    public bool IsMessage => next is Arrival;

    public Duration Time => world.Now - Instant.Zero;

    public IEnumerable<string> Nodes => world.Hosts.Select(host => host.Id.Name);

    public SimHost Sender => world.Hosts[Arrival.Message.Path.From];

    public SimHost Receiver => world.Hosts[next.Lane];

    /// <summary>The nodes of the receiver's role in its datacenter.</summary>
    public IEnumerable<SimHost> Peers => world.Hosts.Where(host =>
        (host.Place.Role, host.Place.Datacenter) == (Receiver.Place.Role, Receiver.Place.Datacenter));

    /// <summary>Null if no workload runs.</summary>
    public SimHost? BusyWorker => world.Hosts.FirstOrDefault(host =>
        host.Place.Role == NodeRole.Worker && world.Processes.RunningOn(host.Place.Index).Any());

    /// <summary>When the fault is over.</summary>
    public Instant Until { get; private set; } = world.Now;

    public Duration Length() => length();

    /// <param name="datacenter">Empty for the gates and clients.</param>
    public IEnumerable<string> FindNodesOf(string datacenter) =>
        world.Places.Where(place => place.Datacenter == datacenter).Select(place => place.Id.Name);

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
        var copy = isCall ? Arrival : new DatagramArrival(world.Network, Arrival.Message);
        world.Network.Repeat(copy, world.Now + after);
        Until = Instant.Later(Until, world.Now + after);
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
