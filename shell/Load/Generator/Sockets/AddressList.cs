using System.Net;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>What one look-up of the target's name found; nothing when it failed.</summary>
/// <remarks>Connections spread over the addresses of the first one's family, as the system prefers it; those
/// of the other family are for when none of these can be reached.</remarks>
internal sealed class AddressList
{
    private readonly HashSet<IPEndPoint> _valid;

    /// <param name="earlier">Addresses of earlier look-ups: existing connections to them are kept.</param>
    public AddressList(IReadOnlyList<IPAddress> addresses, IEnumerable<IPAddress> earlier, int port)
    {
        Preferred = addresses.Count(address => address.AddressFamily == addresses[0].AddressFamily);
        Endpoints =
        [
            .. addresses.OrderBy(address => address.AddressFamily != addresses[0].AddressFamily)
                .Select(address => new IPEndPoint(address, port)),
        ];
        _valid = [.. Endpoints, .. earlier.Select(address => new IPEndPoint(address, port))];
    }

    /// <summary>Whether it is empty because load may not go to the target.</summary>
    public bool IsForbidden { get; init; }

    /// <summary>Whether the name also has addresses that load may not go to.</summary>
    public bool IsPartlyForbidden { get; init; }

    public IReadOnlyList<IPEndPoint> Endpoints { get; }

    /// <summary>So many of the first <see cref="Endpoints"/> are of the family that the system prefers.
    /// </summary>
    public int Preferred { get; }

    public bool IsEmpty => Endpoints.Count == 0;

    /// <summary>Whether a connection to it is still one to the target.</summary>
    public bool Has(IPEndPoint endpoint) => _valid.Contains(endpoint);

    public bool IsSameAs(AddressList? other) =>
        other is not null && Endpoints.ToHashSet().SetEquals(other.Endpoints)
            && _valid.SetEquals(other._valid) && IsPartlyForbidden == other.IsPartlyForbidden;
}
