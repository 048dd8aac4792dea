using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>A stream between two processes. Messages arrive in order and at most once.</summary>
/// <remarks>Each end has its own view of the connection. Messages are lost if the connection is broken and
/// the sender does not know it yet.</remarks>
public sealed class Connection(long id, int dialler, int listener)
{
    private readonly int[] _lives = new int[2];
    private readonly bool[] _isOver = new bool[2];

    public long Id { get; } = id;

    public int Dialler { get; } = dialler;

    public int Listener { get; } = listener;

    public Direction FromDialler { get; } = new();

    public Direction FromListener { get; } = new();

    public Direction DirectionFrom(int node) => node == Dialler ? FromDialler : FromListener;

    public int PeerOf(int node) => node == Dialler ? Listener : Dialler;

    /// <summary>Number of the process at this end.</summary>
    public int LifeOf(int node) => _lives[node == Dialler ? 0 : 1];

    public void Establish(int diallerLife, int listenerLife, Instant now) =>
        (_lives[0], _lives[1], FromDialler.HeardAt, FromListener.HeardAt) =
            (diallerLife, listenerLife, now, now);

    /// <summary>Whether this end knows that the connection has ended.</summary>
    public bool IsOverAt(int node) => _isOver[node == Dialler ? 0 : 1];

    public void EndAt(int node) => _isOver[node == Dialler ? 0 : 1] = true;
}

/// <summary>One direction of a connection.</summary>
public sealed class Direction
{
    /// <summary>Messages that are stuck.</summary>
    public List<InFlight> Waiting { get; } = [];

    /// <summary>How many messages were sent and have not arrived, including waiting ones.</summary>
    public int InFlight { get; set; }

    public Instant LastArrival { get; set; } = Instant.Zero;

    /// <summary>Whether messages on their way are lost.</summary>
    public bool IsCut { get; set; }

    /// <summary>Whether its sender has given it a message.</summary>
    public bool HasSent { get; set; }

    /// <summary>When its receiver got the last message, or the hello.</summary>
    public Instant HeardAt { get; set; }

    /// <summary>Whether nothing gets through at the moment.</summary>
    public bool IsStalled { get; set; }

    public Instant StalledSince { get; set; } = Instant.Zero;

    /// <summary>Whether messages from before the break still arrive, after those of the next
    /// connection.</summary>
    public bool Straggles { get; set; }
}

/// <summary>A message on its way.</summary>
/// <param name="Number">Its number on the path.</param>
/// <param name="Kind">The type of the message.</param>
public sealed record InFlight(NetworkPath Path, long Number, MessageBytes Bytes, Type Kind);
