using System.Buffers.Binary;
using System.Globalization;

namespace Hyperscale.Det.Jobs.Targets;

/// <summary>An IP address. An IPv4 address equals its form in IPv6, such as <c>::ffff:10.0.0.1</c>.</summary>
public readonly record struct NetworkAddress(UInt128 Bits)
{
    private const int IPv4Bytes = 4;
    private const int GroupsMax = 8;

    private static readonly UInt128 IPv4Start = (UInt128)0xffff << 32;

    /// <param name="bytes">4 or 16, the most significant one first.</param>
    public static NetworkAddress Of(ReadOnlySpan<byte> bytes) => bytes.Length == IPv4Bytes
        ? new NetworkAddress(IPv4Start | BinaryPrimitives.ReadUInt32BigEndian(bytes))
        : new NetworkAddress(BinaryPrimitives.ReadUInt128BigEndian(bytes));

    /// <summary>Reads an address without brackets and without a zone; null if the text is none.</summary>
    public static NetworkAddress? TryParse(string text) =>
        text.Contains(':', StringComparison.Ordinal) ? IPv6(text) : IPv4(text);

    private static NetworkAddress? IPv4(string text)
    {
        var parts = text.Split('.');
        if (parts.Length != IPv4Bytes) return null;
        UInt128 bits = 0;
        foreach (var part in parts)
        {
            // Some programs read a number that begins with 0 as octal.
            if (part.Length > 3 || (part.Length > 1 && part[0] == '0')) return null;
            if (!byte.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
                return null;
            bits = (bits << 8) | number;
        }

        return new NetworkAddress(IPv4Start | bits);
    }

    // RFC 4291, 2.2: eight groups. One run of zero groups may be omitted, and the last two groups may be in
    // dotted form.
    private static NetworkAddress? IPv6(string text)
    {
        var halves = text.Split("::");
        if (halves.Length > 2 || Groups(halves[0]) is not { } head) return null;
        if (halves.Length == 1) return head.Count == GroupsMax ? Joined(head) : null;
        if (Groups(halves[1]) is not { } tail || head.Count + tail.Count >= GroupsMax) return null;
        return Joined([.. head, .. new ushort[GroupsMax - head.Count - tail.Count], .. tail]);
    }

    private static NetworkAddress Joined(List<ushort> groups) =>
        new(groups.Aggregate(UInt128.Zero, (bits, group) => (bits << 16) | group));

    private static List<ushort>? Groups(string text)
    {
        var groups = new List<ushort>();
        if (text == "") return groups;
        var parts = text.Split(':');
        for (var i = 0; i < parts.Length; i++)
        {
            if (i == parts.Length - 1 && IPv4(parts[i]) is { } dotted)
            {
                var low = (uint)(dotted.Bits & uint.MaxValue);
                groups.AddRange([(ushort)(low >> 16), (ushort)(low & ushort.MaxValue)]);
            }
            else if (parts[i].Length is > 0 and <= 4 && ushort.TryParse(
                parts[i], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var group))
                groups.Add(group);
            else return null;
        }

        return groups;
    }
}
