using Hyperscale.Det.Jobs.Targets;

namespace Hyperscale.Det.Tests.Core.Jobs.Targets;

public sealed class AllowedTargetsTests
{
    private static readonly AllowedTargets Allowed =
        Of("*.test.example:443", "shop.example", "10.0.0.0/8", "127.0.0.1", "[fd00::/8]:8080");

    [Theory]
    [InlineData("a.test.example", 443, true)]
    [InlineData("b.a.test.example", 443, true)]
    [InlineData("A.Test.Example.", 443, true)]
    [InlineData("a.test.example", 80, false)]
    [InlineData("test.example", 443, false)]
    [InlineData("atest.example", 443, false)]
    [InlineData("a.test.example.evil.example", 443, false)]
    [InlineData("shop.example", 8080, true)]
    [InlineData("www.shop.example", 80, false)]
    [InlineData("localhost", 80, false)]
    [InlineData("10.255.0.1", 80, true)]
    [InlineData("::ffff:10.255.0.1", 80, true)]
    [InlineData("::ffff:aff:1", 80, true)]
    [InlineData("11.0.0.1", 80, false)]
    [InlineData("127.0.0.1", 9, true)]
    [InlineData("127.0.0.2", 9, false)]
    [InlineData("127.1", 9, false)]
    [InlineData("2130706433", 9, false)]
    [InlineData("0x7f.1", 9, false)]
    [InlineData("0177.0.0.1", 9, false)]
    [InlineData("fd12::1", 8080, true)]
    [InlineData("fd12::1%1", 8080, false)]
    [InlineData("::ffff:0.0.0.1", 8080, false)]
    [InlineData("fd12::1", 80, false)]
    [InlineData("fe80::1", 8080, false)]
    public void A_host_is_allowed_if_an_entry_has_it_and_its_port(string host, int port, bool isAllowed) =>
        Assert.Equal(isAllowed, Allowed.HasHost(host, port));

    [Theory]
    [InlineData("shop.example", "93.184.215.14", true)]
    [InlineData("shop.example", "2606:2800:21f:cb07::1", true)]
    [InlineData("shop.example", "10.0.0.7", true)]
    [InlineData("shop.example", "127.0.0.1", true)]
    [InlineData("shop.example", "127.0.0.2", false)]
    [InlineData("shop.example", "192.168.0.1", false)]
    [InlineData("shop.example", "169.254.169.254", false)]
    [InlineData("shop.example", "0.0.0.0", false)]
    [InlineData("shop.example", "::", false)]
    [InlineData("shop.example", "::1", false)]
    [InlineData("shop.example", "::ffff:192.168.0.1", false)]
    [InlineData("shop.example", "64:ff9b::c0a8:1", false)]
    [InlineData("shop.example", "fe80::1", false)]
    [InlineData("other.example", "10.0.0.7", false)]
    [InlineData("10.0.0.7", "10.0.0.7", true)]
    [InlineData("93.184.215.14", "93.184.215.14", false)]
    public void A_name_leads_only_to_public_addresses_and_to_those_in_the_list(
        string host, string address, bool isAllowed) =>
        Assert.Equal(isAllowed, Allowed.HasConnection(host, NetworkAddress.TryParse(address)!.Value, 80));

    [Fact]
    public void A_star_is_every_name_and_a_network_can_be_every_address()
    {
        Assert.True(Of("*:443").HasHost("any.example", 443));
        Assert.False(Of("*").HasHost("1.1.1.1", 443));
        Assert.True(Of("0.0.0.0/0").HasHost("1.1.1.1", 443));
        Assert.False(Of("0.0.0.0/0").HasHost("::1", 443));
        Assert.True(Of("::/0").HasHost("::1", 443));
    }

    [Theory]
    [InlineData("")]
    [InlineData("http://shop.example")]
    [InlineData("shop.example/")]
    [InlineData("shop.example:0")]
    [InlineData("shop.example:https")]
    [InlineData("shop.*.example")]
    [InlineData("10.*")]
    [InlineData("10.0.0")]
    [InlineData("10.0.0.256")]
    [InlineData("010.0.0.0/8")]
    [InlineData("0x7f.1")]
    [InlineData("2130706433")]
    [InlineData("fe80::1%1")]
    [InlineData("10.0.0.0/33")]
    [InlineData("10.0.0.0/")]
    [InlineData("[10.0.0.1]")]
    [InlineData("fd00::/129")]
    [InlineData("fd00:::1")]
    [InlineData("a..example")]
    public void What_is_no_pattern_is_refused(string entry)
    {
        Assert.Null(AllowedTargets.TryParse(["127.0.0.1", entry], out var wrong));
        Assert.Equal(entry, wrong);
    }

    [Theory]
    [InlineData("1:2:3:4:5:6:7:8", true)]
    [InlineData("1:2:3:4:5:6:1.2.3.4", true)]
    [InlineData("1::8", true)]
    [InlineData("1:2:3:4:5:6:7", false)]
    [InlineData("1:2:3:4::5:6:7:8", false)]
    [InlineData("1::2::3", false)]
    [InlineData("1:2:3:4:5:6:7:1.2.3.4", false)]
    [InlineData("12345::", false)]
    [InlineData(":1", false)]
    [InlineData("01.2.3.4", false)]
    [InlineData("::ffff:1.2.3.010", false)]
    [InlineData("1.2.3.4::", false)]
    [InlineData("[::1]:80", false)]
    public void An_address_is_read_as_the_standard_says(string text, bool isAddress) =>
        Assert.Equal(isAddress, NetworkAddress.TryParse(text) is not null);

    private static AllowedTargets Of(params string[] entries) => AllowedTargets.TryParse(entries, out _)!;
}
