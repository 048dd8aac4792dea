using System.Net;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Where one connection was tried, and the error that tells best why it was not made.</summary>
internal struct ConnectTries(AddressShares shares)
{
    private int _weight;

    public List<IPEndPoint> Addresses { get; } = [];

    public int Error { get; private set; }

    public void Clear()
    {
        Addresses.Clear();
        (Error, _weight) = (0, 0);
    }

    /// <summary>The last address has failed.</summary>
    public void Fail(int error)
    {
        shares.Tell(Addresses[^1], isConnected: false);
        var weight = SocketErrors.WeightOf(error, Addresses[^1].AddressFamily);
        if (weight > _weight) (Error, _weight) = (error, weight);
    }
}
