using System.Collections.Immutable;
using System.Globalization;

namespace Hyperscale.Det.Jobs.Targets;

/// <summary>All addresses that begin with the same bits.</summary>
/// <remarks>The framework's IPNetwork compares only 32 bits of a mapped address. It finds
/// <c>::ffff:10.0.0.1</c> in <c>2000::/3</c>, so a private address would count as public.</remarks>
public readonly record struct NetworkRange(NetworkAddress First, int PrefixBits)
{
    private const int IPv6Bits = 128;
    private const int IPv4Bits = 32;

    // The registries of special addresses (RFC 6890): loopback, private networks and others that no
    // public server has.
    private static readonly ImmutableArray<NetworkRange> SpecialIPv4 =
    [
        Of("0.0.0.0/8"), Of("10.0.0.0/8"), Of("100.64.0.0/10"), Of("127.0.0.0/8"), Of("169.254.0.0/16"),
        Of("172.16.0.0/12"), Of("192.0.0.0/24"), Of("192.0.2.0/24"), Of("192.88.99.0/24"),
        Of("192.168.0.0/16"), Of("198.18.0.0/15"), Of("198.51.100.0/24"), Of("203.0.113.0/24"),
        Of("224.0.0.0/3"),
    ];

    private static readonly ImmutableArray<NetworkRange> SpecialIPv6 =
        [Of("2001::/23"), Of("2001:db8::/32"), Of("2002::/16"), Of("3fff::/20")];

    private static readonly NetworkRange AllIPv4 = Of("0.0.0.0/0");
    private static readonly NetworkRange PublicIPv6 = Of("2000::/3");

    /// <summary>Reads an address, or a network such as <c>10.0.0.0/8</c>; null if the text is
    /// neither.</summary>
    public static NetworkRange? TryParse(string text)
    {
        var parts = text.Split('/');
        if (parts.Length > 2 || NetworkAddress.TryParse(parts[0]) is not { } address) return null;
        var most = parts[0].Contains(':', StringComparison.Ordinal) ? IPv6Bits : IPv4Bits;
        var bits = most;
        if (parts.Length == 2
            && !(int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out bits)
                && bits <= most))
            return null;
        return new NetworkRange(address, IPv6Bits - most + bits);
    }

    /// <summary>Whether servers on the internet can have the address.</summary>
    public static bool IsPublic(NetworkAddress address) => AllIPv4.Has(address)
        ? !SpecialIPv4.Any(range => range.Has(address))
        : PublicIPv6.Has(address) && !SpecialIPv6.Any(range => range.Has(address));

    public bool Has(NetworkAddress address) =>
        PrefixBits == 0 || (address.Bits ^ First.Bits) >> (IPv6Bits - PrefixBits) == 0;

    private static NetworkRange Of(string text) => TryParse(text)!.Value;
}
