using System.Globalization;

namespace Hyperscale.Det.Jobs.Targets;

/// <summary>One entry of the allowed targets: a host name, an address or a network, perhaps with a
/// port.</summary>
internal sealed class TargetPattern
{
    public const string Grammar =
        "a host name, an address or a network, with or without a port, such as *.test.example:443, "
        + "10.0.0.0/8, 127.0.0.1:8080 or [::1]:8080";

    private const string AnyName = "*";
    private const string AnyBelow = "*.";

    private readonly string? _name;
    private readonly NetworkRange _range;
    private readonly int? _port;

    private TargetPattern(string? name, NetworkRange range, int? port) =>
        (_name, _range, _port) = (name, range, port);

    /// <summary>Null if the text is no pattern.</summary>
    public static TargetPattern? TryParse(string text)
    {
        if (NetworkRange.TryParse(text) is { } bare) return new TargetPattern(null, bare, null);
        var (host, port) = (text, (int?)null);
        var colon = text.LastIndexOf(':');
        if (colon > text.LastIndexOf(']'))
        {
            host = text[..colon];
            if (!ushort.TryParse(
                text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                || number == 0)
                return null;
            port = number;
        }

        var isBracketed = host.StartsWith('[') && host.EndsWith(']');
        if (isBracketed) host = host[1..^1];
        if (isBracketed == host.Contains(':', StringComparison.Ordinal)
            && NetworkRange.TryParse(host) is { } range)
            return new TargetPattern(null, range, port);
        var name = AllowedTargets.Plain(host);
        return !isBracketed && IsName(name) ? new TargetPattern(name, default, port) : null;
    }

    /// <param name="name">As <see cref="AllowedTargets.Plain"/> returns it.</param>
    public bool HasName(string name, int port)
    {
        if (_name is null || (_port ?? port) != port) return false;
        return _name == AnyName || _name == name
            || (_name.StartsWith(AnyBelow, StringComparison.Ordinal)
                && name.Length >= _name.Length && name.EndsWith(_name[1..], StringComparison.Ordinal));
    }

    public bool HasAddress(NetworkAddress address, int port) =>
        _name is null && (_port ?? port) == port && _range.Has(address);

    private static bool IsName(string name)
    {
        if (name == AnyName) return true;
        var labels = (name.StartsWith(AnyBelow, StringComparison.Ordinal) ? name[2..] : name).Split('.');
        // No name ends with a number: that would be a part of an address.
        return labels.All(label => label.Length > 0 && label.All(IsInName))
            && !labels[^1].All(char.IsAsciiDigit);
    }

    private static bool IsInName(char c) => char.IsAsciiLetterOrDigit(c) || c is '-' or '_';
}
