using System.Net;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>What one look-up of the target's name found; nothing when it failed.</summary>
/// <remarks>Connections spread over the addresses of the first one's family, as the system prefers it; those
/// of the other family are for when none of these can be reached.</remarks>
internal sealed class AddressList
{
    private readonly IReadOnlyList<IPEndPoint> _endpoints;
    private readonly HashSet<IPEndPoint> _valid;
    private readonly int _preferred;

    /// <param name="earlier">Addresses of earlier look-ups: existing connections to them are kept.</param>
    public AddressList(IReadOnlyList<IPAddress> addresses, IEnumerable<IPAddress> earlier, int port)
    {
        _preferred = addresses.Count(address => address.AddressFamily == addresses[0].AddressFamily);
        _endpoints =
        [
            .. addresses.OrderBy(address => address.AddressFamily != addresses[0].AddressFamily)
                .Select(address => new IPEndPoint(address, port)),
        ];
        _valid = [.. _endpoints, .. earlier.Select(address => new IPEndPoint(address, port))];
    }

    /// <summary>Whether it is empty because load may not go to the target.</summary>
    public bool IsForbidden { get; init; }

    /// <summary>Whether the name also has addresses that load may not go to.</summary>
    public bool IsPartlyForbidden { get; init; }

    public bool IsEmpty => _endpoints.Count == 0;

    /// <summary>Whether a connection to it is still one to the target.</summary>
    public bool Has(IPEndPoint endpoint) => _valid.Contains(endpoint);

    /// <summary>The order in which a connection tries them.</summary>
    /// <param name="turn">Connections with neighbouring numbers begin at neighbouring addresses.</param>
    public IReadOnlyList<IPEndPoint> InOrder(int turn)
    {
        if (_endpoints.Count == 1) return _endpoints;
        var ordered = new IPEndPoint[_endpoints.Count];
        for (var i = 0; i < ordered.Length; i++)
            ordered[i] = _endpoints[i < _preferred ? (turn + i) % _preferred : i];
        return ordered;
    }

    public bool IsSameAs(AddressList? other) =>
        other is not null && _endpoints.ToHashSet().SetEquals(other._endpoints)
            && _valid.SetEquals(other._valid) && IsPartlyForbidden == other.IsPartlyForbidden;
}
