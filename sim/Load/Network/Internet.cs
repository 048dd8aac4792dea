using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>The server's end of a connection.</summary>
internal interface IPeer
{
    /// <summary>Looks at bytes as soon as the generator offers them to its socket, so that the log has also
    /// what never arrives. It may act on them only through <see cref="Upstream.OnArrival"/>.</summary>
    /// <param name="position">Of the first byte in the connection.</param>
    /// <returns>How many it need not see again; 0 if it needs more.</returns>
    int Read(ReadOnlySpan<byte> bytes, long position, Moment sent);

    /// <summary>The generator's close has arrived.</summary>
    void OnClosed();
}

/// <summary>What all sockets of a world share: names, servers, and the way between them.</summary>
internal sealed class Internet(Agenda agenda, NetworkPlan plan, FaultTimes faults, Rng rng, WireLog log)
{
    private const int SegmentBytesMax = 64 * 1024;

    // Linux waits so long for an acknowledgement, unless later segments tell it of the gap.
    private static readonly Duration RetransmitTimeout = Duration.FromMilliseconds(200);

    public Agenda Agenda => agenda;

    public NetworkPlan Plan => plan;

    public FaultTimes Faults => faults;

    public WireLog Log => log;

    public Names Names { get; } = new(plan, faults, agenda);

    /// <summary>Makes the server's end of a new connection.</summary>
    public Func<TcpSocket, IPeer> Accept { get; set; } =
        _ => throw new InvalidOperationException("no server");

    /// <summary>In whole microseconds, as the kernel measures round trips.</summary>
    public Duration DrawWay() => Duration.FromMicroseconds(
        1 + (((plan.RoundTrip / 2) + rng.Between(Duration.Zero, plan.Jitter)).Nanoseconds / 1000));

    public bool DrawLoss() => rng.Chance(plan.LossesPerMille, 1000);

    /// <summary>How much later a lost segment comes.</summary>
    public Duration DrawRetransmit() => plan.RoundTrip
        + (rng.Chance(1, 2) ? RetransmitTimeout : Duration.FromMilliseconds(rng.Between(2, 30)));

    /// <summary>How many of the bytes that are left go into the next segment.</summary>
    public int DrawSegment(int left)
    {
        var most = Math.Min(left, SegmentBytesMax);
        if (most < 2 || !rng.Chance(plan.CutsPerMille, 1000)) return most;
        // Parsers go wrong at the ends of what was written.
        var near = (int)rng.Between(1, Math.Min(most - 1, 10));
        return rng.Below(4) switch
        {
            0 => near,
            1 => most - near,
            _ => (int)rng.Between(1, most - 1),
        };
    }

    /// <summary>Null if nobody listens there.</summary>
    public static (string Host, int Address)? ServerAt(IPEndPoint endpoint) =>
        Names.OwnerOf(endpoint.Address) is { } server && endpoint.Port == Names.PortOf(server.Host)
            ? server
            : null;
}
