using System.Net;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Connections;

public sealed class AddressSharesTests
{
    private static readonly AddressList Three = new(
        [.. "127.0.0.1 ::9 127.0.0.2 127.0.0.3".Split(' ').Select(IPAddress.Parse)], [], 80);

    private readonly AddressShares _shares = new();

    [Fact]
    public void A_user_that_connects_again_and_again_goes_round() =>
        Assert.Equal("123123", Take(6, staysOpen: false));

    [Fact]
    public void A_server_that_has_closed_its_connections_gets_them_back()
    {
        Take(6);
        _shares.Leave(Three.Endpoints[1]);
        _shares.Leave(Three.Endpoints[1]);

        Assert.Equal("221", Take(3));
    }

    [Fact]
    public void A_slow_server_gets_its_turn_of_brief_connections()
    {
        Take(1);

        Assert.Equal("231231", Take(6, staysOpen: false, isBrief: true));
    }

    [Fact]
    public void Workers_begin_at_different_addresses() => Assert.Equal(
        Three.Endpoints.Take(3), Enumerable.Range(0, 3).Select(
            worker => new AddressShares(worker).Take(Three, [], isBrief: false, now: 1)));

    [Fact]
    public void The_other_family_is_tried_after_all_of_the_first() => Assert.Equal(
        Three.Endpoints[3], _shares.Take(Three, [.. Three.Endpoints.Take(3)], isBrief: false, now: 1));

    private string Take(int count, bool staysOpen = true, bool isBrief = false) =>
        string.Concat(Enumerable.Range(0, count).Select(_ =>
        {
            var taken = _shares.Take(Three, [], isBrief, now: 1)!;
            if (!staysOpen) _shares.Leave(taken);
            return taken.Address.GetAddressBytes()[^1];
        }));
}
