using System.Buffers.Binary;
using System.Net;

namespace Hyperscale.Det.Jobs.Targets;

/// <summary>An IP address. An IPv4 address equals its form in IPv6, such as <c>::ffff:10.0.0.1</c>.</summary>
public readonly record struct NetworkAddress(UInt128 Bits)
{
    private const int IPv4Bytes = 4;

    private static readonly UInt128 IPv4Start = (UInt128)0xffff << 32;

    /// <param name="bytes">4 or 16, the most significant one first.</param>
    public static NetworkAddress Of(ReadOnlySpan<byte> bytes) => bytes.Length == IPv4Bytes
        ? new NetworkAddress(IPv4Start | BinaryPrimitives.ReadUInt32BigEndian(bytes))
        : new NetworkAddress(BinaryPrimitives.ReadUInt128BigEndian(bytes));

    /// <summary>Reads an address without brackets and without a zone; null if the text is none.</summary>
    public static NetworkAddress? TryParse(string text)
    {
        // The parser also takes brackets and a port, and it asks the system for the number of a zone.
        if (!text.All(letter => char.IsAsciiHexDigit(letter) || letter is ':' or '.')) return null;
        if (!IPAddress.TryParse(text, out var address)) return null;

        // It also takes 127.1, 2130706433 and the octal 010.0.0.1, which a reader can mistake.
        var bytes = address.GetAddressBytes();
        var lastPart = text[(text.LastIndexOf(':') + 1)..];
        var endsWithIPv4 = bytes.Length == IPv4Bytes || lastPart.Contains('.', StringComparison.Ordinal);
        if (endsWithIPv4 && lastPart != string.Join('.', bytes[^IPv4Bytes..])) return null;
        return Of(bytes);
    }
}
