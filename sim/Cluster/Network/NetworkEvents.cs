using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>A message reaches the machine of its receiver.</summary>
internal abstract class Arrival(InFlight message) : SimEvent(message.Path.To)
{
    public InFlight Message => message;
}

/// <summary>A message of a stream arrives.</summary>
internal sealed class StreamArrival(
    SimNetwork network, Connection connection, Direction direction, InFlight message, bool isStraggler)
    : Arrival(message)
{
    public Connection Connection => connection;

    public Direction Direction => direction;

    /// <summary>Whether it is a copy or comes from a broken connection, and so out of order.</summary>
    public bool IsStraggler => isStraggler;

    public override ulong Identity =>
        (1UL << 60) | ((ulong)Message.Path.From << 44) | ((ulong)Lane << 32) | Message.Bytes.Checksum;

    public override void Fire() => network.OnStreamArrival(this);

    public override string ToString() => $"message {Message.Number} from {Message.Path.From} arrives";
}

internal sealed class DatagramArrival(SimNetwork network, InFlight message) : Arrival(message)
{
    public override ulong Identity =>
        (2UL << 60) | ((ulong)Message.Path.From << 44) | ((ulong)Lane << 32) | Message.Bytes.Checksum;

    public override void Fire() => network.OnDatagramArrival(Message);

    public override string ToString() => $"datagram {Message.Number} from {Message.Path.From} arrives";
}

/// <summary>The result of a connection attempt.</summary>
internal sealed class ConnectDue(SimNetwork network, SimLink link, Connection connection, int tries)
    : SimEvent(connection.Dialler)
{
    public override ulong Identity => (3UL << 60) | (ulong)connection.Id;

    public override void Fire() => network.OnConnectDue(link, connection, tries);

    public override string ToString() => $"connection {connection.Id} to {connection.Listener}";
}

/// <summary>An end notices that its connection has ended.</summary>
internal sealed class EndNoticed(SimNetwork network, Connection connection, int node, bool isBroken = true)
    : SimEvent(node)
{
    public int Peer => connection.PeerOf(Lane);

    public override ulong Identity => (4UL << 60) | ((ulong)Lane << 40) | (ulong)connection.Id;

    public override void Fire() => network.OnEndNoticed(connection, Lane, isBroken);

    public override string ToString() => $"connection {connection.Id} is noticed to be broken";
}

/// <summary>A direction of a connection was blocked for too long.</summary>
internal sealed class StallLimitReached(
    SimNetwork network, Connection connection, Direction direction, Instant since)
    : SimEvent(connection.Dialler)
{
    public override ulong Identity => (5UL << 60) | (ulong)connection.Id;

    public override void Fire() => network.OnStallLimit(connection, direction, since);

    public override string ToString() => $"connection {connection.Id} was stalled for too long";
}

/// <summary>Waiting messages of a direction continue.</summary>
internal sealed class DirectionResumed(SimNetwork network, Connection connection, Direction direction)
    : SimEvent(connection.Listener)
{
    public override ulong Identity => (6UL << 60) | (ulong)connection.Id;

    public override void Fire() => network.OnResumed(connection, direction);

    public override string ToString() => $"connection {connection.Id} resumes";
}
