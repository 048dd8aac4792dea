using System.Collections.Concurrent;
using System.Net;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Targets;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>The addresses of every host that a load sends to. All loops share them.</summary>
/// <param name="onChange">Is called after each look-up that found something else.</param>
/// <param name="lookUp">Makes what looks a host up; null asks the system.</param>
/// <param name="allowed">Where load may go; null for everywhere.</param>
/// <param name="proxy">All connections go to it; null for none.</param>
/// <param name="firstTurn">Says which address of a name gets the first connection.</param>
internal sealed class Origins(
    ILoadHost host,
    TlsSettings tls,
    Action onChange,
    Func<Origin, TargetAddresses>? lookUp = null,
    AllowedTargets? allowed = null,
    HttpProxy? proxy = null,
    long firstTurn = 0) : IDisposable
{
    // A target that redirects to ever new hosts must not fill the memory.
    private const int CountMax = 1000;

    private readonly ConcurrentDictionary<(string Host, int Port), TargetAddresses> _addresses = new();
    private int _version;

    public ILoadHost Host => host;

    public TlsSettings Tls => tls;

    /// <summary>Grows with each look-up that found something else.</summary>
    public int Version => Volatile.Read(ref _version);

    /// <summary>Whether all its connections go to a loopback address.</summary>
    public bool AreLocal => _addresses.All(known =>
        known.Value.Current?.Endpoints is [var first, ..] && IPAddress.IsLoopback(first.Address));

    /// <summary>Where connections for a server go: to it or to the proxy. Null if there are too many
    /// hosts.</summary>
    public TargetAddresses? AddressesOf(Origin origin)
    {
        if (proxy is null) return LookedUp(origin);
        var ofProxy = LookedUp(new Origin(IsTls: false, proxy.Host, proxy.Port, proxy.Host));
        return allowed is null || LookedUp(origin) is not null ? ofProxy : null;
    }

    /// <summary>Null without a proxy.</summary>
    /// <param name="origin">Has <see cref="AddressesOf"/>.</param>
    public ProxyRoute? RouteTo(Origin origin) => proxy is null
        ? null
        : new ProxyRoute(
            proxy, origin.Host, origin.Port, allowed is null ? null : _addresses[(origin.Host, origin.Port)]);

    public void Dispose()
    {
        foreach (var addresses in _addresses.Values) addresses.Dispose();
    }

    private TargetAddresses? LookedUp(Origin origin)
    {
        var key = (origin.Host, origin.Port);
        if (_addresses.TryGetValue(key, out var known)) return known;
        if (_addresses.Count >= CountMax) return null;
        var added = lookUp?.Invoke(origin)
            ?? new TargetAddresses(origin.Host, origin.Port, allowed: allowed) { Shares = new(firstTurn) };
        if (!_addresses.TryAdd(key, added)) return _addresses[key];
        added.Start(host, () =>
        {
            Interlocked.Increment(ref _version);
            onChange();
        });
        return added;
    }
}
