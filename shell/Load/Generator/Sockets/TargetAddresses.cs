using System.Net;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Looks the target's name up again and again while the load runs, so that the load follows
/// it.</summary>
/// <remarks>After a look-up that failed, new connections wait for the next one, and fail with it; those that
/// exist are kept. Some name servers return a changing part of many addresses, so an address is given up only
/// after several look-ups in a row without it.</remarks>
internal sealed class TargetAddresses : IDisposable
{
    private const int MissesMax = 5;

    private static readonly Duration Interval = Duration.FromSeconds(1);
    private static readonly Duration IntervalAfterFailure = Duration.FromMilliseconds(200);

    private readonly string _host;
    private readonly int _port;
    private readonly AllowedTargets? _allowed;

    // How many look-ups in a row did not have an address.
    private readonly Dictionary<IPAddress, int> _misses = [];
    private volatile AddressList? _current;
    private IDisposable? _following;

    /// <param name="allowed">Where load may go; null for everywhere.</param>
    public TargetAddresses(string host, int port, AllowedTargets? allowed = null)
    {
        (_host, _port, _allowed) = (host, port, allowed);
        if (IPAddress.TryParse(host, out var address)) _current = ListOf([address]);
        else if (allowed?.HasHost(host, port) == false) _current = Forbidden();
    }

    /// <summary>Whether a connection for a host may go to an address.</summary>
    /// <param name="allowed">Null allows everything.</param>
    public static bool IsAllowed(AllowedTargets? allowed, string host, IPAddress address, int port) =>
        allowed?.HasConnection(host, NetworkAddress.Of(address.GetAddressBytes()), port) != false;

    /// <summary>What the last look-up found; null before the first has ended.</summary>
    public AddressList? Current => _current;

    public AddressShares Shares { get; init; } = new();

    /// <summary>Begins to look up, unless the host is an address.</summary>
    /// <param name="onChange">Is called after each look-up that found something else, or failed.</param>
    public void Start(ILoadHost host, Action onChange)
    {
        if (_current is null) _following = host.Follow(_host, found => Take(found, onChange));
    }

    public void Dispose() => _following?.Dispose();

    private Duration Take(IPAddress[] addresses, Action onChange)
    {
        var found = addresses.Length == 0 ? new AddressList([], [], _port) : ListOf(addresses);
        if (found.IsEmpty || !found.IsSameAs(_current))
        {
            _current = found;
            onChange();
        }

        return found.IsEmpty ? IntervalAfterFailure : Interval;
    }

    private AddressList ListOf(IPAddress[] found)
    {
        var allowed = Array.FindAll(found, address => IsAllowed(_allowed, _host, address, _port));
        return allowed.Length == 0 && found.Length > 0
            ? Forbidden()
            : new AddressList(allowed, Earlier(allowed), _port)
            {
                IsPartlyForbidden = allowed.Length < found.Length,
            };
    }

    private AddressList Forbidden() => new([], [], _port) { IsForbidden = true };

    private List<IPAddress> Earlier(IReadOnlyList<IPAddress> found)
    {
        foreach (var address in _misses.Keys.ToList())
            if (++_misses[address] >= MissesMax) _misses.Remove(address);
        foreach (var address in found) _misses[address] = 0;
        return [.. _misses.Keys];
    }
}
