using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Targets;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>Looks the target's name up again and again while the load runs, so that the load follows
/// it.</summary>
/// <remarks>After a look-up that failed, new connections wait for the next one, and fail with it; those that
/// exist are kept. Some name servers return a changing part of many addresses, so an address is given up only
/// after several look-ups in a row without it.</remarks>
internal sealed class TargetAddresses : IDisposable
{
    private const int MissesMax = 5;

    private static readonly TimeSpan IntervalAfterFailure = TimeSpan.FromMilliseconds(200);

    private readonly TimeSpan _interval;
    private readonly Func<string, CancellationToken, Task<IPAddress[]>> _lookUp;
    private readonly string _host;
    private readonly int _port;
    private readonly AllowedTargets? _allowed;
    private readonly CancellationTokenSource _end = new();

    // How many look-ups in a row did not have an address.
    private readonly Dictionary<IPAddress, int> _misses = [];
    private volatile AddressList? _current;

    /// <param name="lookUp">Null asks the system.</param>
    /// <param name="interval">Between two look-ups; null is a second.</param>
    /// <param name="allowed">Where load may go; null for everywhere.</param>
    public TargetAddresses(
        string host,
        int port,
        Func<string, CancellationToken, Task<IPAddress[]>>? lookUp = null,
        TimeSpan? interval = null,
        AllowedTargets? allowed = null)
    {
        _allowed = allowed;
        _interval = interval ?? TimeSpan.FromSeconds(1);
        (_host, _port, _lookUp) = (host, port, lookUp ?? Dns.GetHostAddressesAsync);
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
    public void Start(Action onChange)
    {
        if (_current is null) _ = Task.Run(() => FollowAsync(onChange, _end.Token));
    }

    public void Dispose()
    {
        _end.Cancel();
        _end.Dispose();
    }

    private async Task FollowAsync(Action onChange, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var found = await LookUpAsync(end);
            if (end.IsCancellationRequested) return;
            if (found.IsEmpty || !found.IsSameAs(_current))
            {
                _current = found;
                onChange();
            }

            await Task.Delay(found.IsEmpty ? IntervalAfterFailure : _interval, end)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<AddressList> LookUpAsync(CancellationToken end)
    {
        try
        {
            var found = await _lookUp(_host, end);
            // Both loopback addresses are called so, whatever the hosts file says (RFC 6761, 6.3).
            if (_host == "localhost") found = [.. found.Union([IPAddress.IPv6Loopback, IPAddress.Loopback])];
            return ListOf(found);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ArgumentException)
        {
            // Not every system knows that these names are loopback too.
            return $".{_host.TrimEnd('.')}".EndsWith(".localhost", StringComparison.Ordinal)
                ? ListOf([IPAddress.Loopback, IPAddress.IPv6Loopback])
                : new AddressList([], [], _port);
        }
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
