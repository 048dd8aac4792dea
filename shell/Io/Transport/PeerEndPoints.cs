using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>Peers' addresses as the system sends datagrams to; a host's name is looked up anew after a
/// while.</summary>
/// <remarks>A resolver whose server does not answer tries for ten seconds and more, and datagrams to all
/// other peers wait behind this one. So nobody waits long for a name, and a known address is used until the
/// next answer comes.</remarks>
/// <param name="lookUp">Finds the addresses of a host.</param>
internal sealed class PeerEndPoints(
    IReadOnlyDictionary<NodeId, PeerAddress> addresses,
    TimeProvider time,
    Func<string, CancellationToken, Task<IPAddress[]>> lookUp)
{
    private static readonly TimeSpan KnownFor = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FirstLookupMax = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<PeerAddress, (IPEndPoint EndPoint, long At)> _known = [];
    private readonly Dictionary<PeerAddress, Task<IPAddress[]>> _lookups = [];

    /// <summary>Where a peer is, in the given family.</summary>
    /// <exception cref="SocketException">Nobody knows, or not yet.</exception>
    public async ValueTask<IPEndPoint> FindAsync(
        NodeId peer, AddressFamily family, CancellationToken cancellation)
    {
        if (!addresses.TryGetValue(peer, out var address))
            throw new SocketException((int)SocketError.HostNotFound);
        var isKnown = _known.TryGetValue(address, out var known);
        if (isKnown && time.GetElapsedTime(known.At) < KnownFor) return known.EndPoint;
        if (!_lookups.TryGetValue(address, out var lookup))
        {
            _lookups[address] = lookup = lookUp(address.Host, cancellation);
            if (!isKnown) await Task.WhenAny(lookup, Task.Delay(FirstLookupMax, time, cancellation));
        }

        if (!lookup.IsCompleted)
            return isKnown ? known.EndPoint : throw new SocketException((int)SocketError.TryAgain);
        _lookups.Remove(address);
        if (isKnown && !lookup.IsCompletedSuccessfully) return known.EndPoint;
        var fitting = (await lookup)
            .Select(ip => family == AddressFamily.InterNetworkV6 ? ip.MapToIPv6() : ip)
            .FirstOrDefault(ip => ip.AddressFamily == family)
            ?? throw new SocketException((int)SocketError.HostNotFound);
        var endpoint = new IPEndPoint(fitting, address.Port);
        _known[address] = (endpoint, time.GetTimestamp());
        return endpoint;
    }
}
