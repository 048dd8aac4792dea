using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Io.Transport;

/// <summary>Where datagrams go while names are looked up.</summary>
public sealed class PeerEndPointsTests
{
    private static readonly NodeId Peer = NodeId.Of("gate-2");
    private static readonly IPEndPoint Old = new(IPAddress.Parse("127.0.0.2"), 7102);
    private static readonly IPEndPoint New = new(IPAddress.Parse("127.0.0.3"), 7102);

    private readonly ManualTime _time = new(DateTimeOffset.UnixEpoch);
    private readonly List<TaskCompletionSource<IPAddress[]>> _lookups = [];
    private readonly PeerEndPoints _peers;

    public PeerEndPointsTests() => _peers = new PeerEndPoints(
        new Dictionary<NodeId, PeerAddress> { [Peer] = new("gate-2.example", 7102) }, _time, LookUp);

    [Fact]
    public async Task A_name_that_is_not_resolved_soon_holds_no_other_datagram_up()
    {
        var first = await Assert.ThrowsAsync<SocketException>(FindAsync);
        // Whoever comes while the lookup is under way does not wait at all.
        var next = FindAsync();
        Assert.True(next.IsFaulted);
        await Assert.ThrowsAsync<SocketException>(() => next);
        Assert.Equal(SocketError.TryAgain, first.SocketErrorCode);

        Assert.Single(_lookups).SetResult([Old.Address]);

        Assert.Equal(Old, await FindAsync());
    }

    [Fact]
    public async Task An_address_is_used_until_the_next_answer_comes()
    {
        await KnowAsync();
        _time.Advance(TimeSpan.FromSeconds(31));

        Assert.Equal(Old, await FindAsync());
        Assert.Equal(Old, await FindAsync());
        Assert.Equal(2, _lookups.Count);
        _lookups[1].SetResult([New.Address]);

        Assert.Equal(New, await FindAsync());
        Assert.Equal(2, _lookups.Count);
    }

    [Fact]
    public async Task An_address_outlasts_a_lookup_that_failed_and_is_looked_up_again()
    {
        await KnowAsync();
        _time.Advance(TimeSpan.FromSeconds(31));
        Assert.Equal(Old, await FindAsync());
        _lookups[1].SetException(new SocketException((int)SocketError.TryAgain));

        Assert.Equal(Old, await FindAsync());
        Assert.Equal(Old, await FindAsync());
        Assert.Equal(3, _lookups.Count);
    }

    private async Task KnowAsync()
    {
        var finding = FindAsync();
        _lookups[0].SetResult([Old.Address]);
        Assert.Equal(Old, await finding);
    }

    private Task<IPEndPoint> FindAsync() => _peers.FindAsync(
        Peer, AddressFamily.InterNetwork, TestContext.Current.CancellationToken).AsTask();

    private Task<IPAddress[]> LookUp(string host, CancellationToken cancellation)
    {
        _lookups.Add(new TaskCompletionSource<IPAddress[]>());
        return _lookups[^1].Task;
    }
}
