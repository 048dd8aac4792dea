using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>What one Set-Cookie header says (RFC 6265, 5.2 and 5.3), in the bytes that the server sent.
/// </summary>
internal sealed class Cookie
{
    // The limits of browsers: for name and value together, and for the value of an attribute.
    private const int BytesMax = 4096;
    private const int AttributeBytesMax = 1024;

    // Longer than any load runs.
    private const long SecondsMax = 1_000_000_000;

    // Name, value, domain and path in a row.
    private readonly byte[] _bytes;
    private readonly int _value;
    private readonly int _domain;
    private readonly int _path;
    private readonly WallTime? _end;
    private readonly bool _isForSubdomains;

    private Cookie(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, in Attributes given, in CookieSite from)
    {
        var domain = given.Domain.IsEmpty ? from.Host : given.Domain;
        _bytes = [.. name, .. value, .. domain, .. given.Path.IsEmpty ? from.Folder : given.Path];
        (_value, _domain) = (name.Length, name.Length + value.Length);
        _path = _domain + domain.Length;
        _ = Ascii.ToLowerInPlace(_bytes.AsSpan(_domain.._path), out _);
        (_end, IsSecure) = (given.EndOfAge ?? given.Expires, given.IsSecure);
        // Nobody owns a domain such as "org", and an address has no subdomains.
        _isForSubdomains = !from.IsAddress && given.Domain.TrimEnd((byte)'.').Contains((byte)'.');
        IsRefused = !HasHost(from.Host) || (IsSecure && !from.IsSecure) || !KeepsPrefix(given);
    }

    public ReadOnlySpan<byte> Name => _bytes.AsSpan(0, _value);

    public ReadOnlySpan<byte> Value => _bytes.AsSpan(_value.._domain);

    public ReadOnlySpan<byte> Domain => _bytes.AsSpan(_domain.._path);

    public ReadOnlySpan<byte> Path => _bytes.AsSpan(_path);

    public bool IsSecure { get; }

    /// <summary>A browser would not take it from this server. It is never sent.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Counts up with each cookie that its jar takes.</summary>
    public long Number { get; set; }

    /// <summary>The <see cref="CookieJar.Step"/> that got it.</summary>
    public long Step { get; set; }

    /// <summary>Null if the text is no cookie. An attribute that cannot be read is ignored.</summary>
    public static Cookie? Read(ReadOnlySpan<byte> text, in CookieSite from, WallTime now)
    {
        if (text.ContainsAnyInRange((byte)0, (byte)8) || text.ContainsAnyInRange((byte)10, (byte)31)
            || text.Contains((byte)127))
            return null;
        if (!TakePair(ref text, out var name, out var value) || name.IsEmpty) return null;
        if (name.Length + value.Length > BytesMax) return null;
        var given = default(Attributes);
        while (!text.IsEmpty)
        {
            _ = TakePair(ref text, out var attribute, out var setting);
            if (setting.Length <= AttributeBytesMax) given.Take(attribute, setting, now);
        }

        return new Cookie(name, value, given, from);
    }

    /// <summary>Takes what stands before the next semicolon; false if it has no equals sign.</summary>
    public static bool TakePair(
        scoped ref ReadOnlySpan<byte> text, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        var end = text.IndexOf((byte)';');
        var pair = end < 0 ? text : text[..end];
        text = end < 0 ? default : text[(end + 1)..];
        var equals = pair.IndexOf((byte)'=');
        name = (equals < 0 ? pair : pair[..equals]).Trim(" \t"u8);
        value = equals < 0 ? default : pair[(equals + 1)..].Trim(" \t"u8);
        return equals >= 0;
    }

    public bool IsOver(WallTime now) => _end <= now;

    public bool HasHost(ReadOnlySpan<byte> host) =>
        _isForSubdomains ? CookieSite.IsWithin(host, Domain) : host.SequenceEqual(Domain);

    public bool GoesTo(in CookieSite site) =>
        !IsRefused && HasHost(site.Host) && CookieSite.IsBelow(site.Path, Path)
        && (!IsSecure || site.IsSecure);

    public bool Replaces(Cookie other) =>
        Name.SequenceEqual(other.Name) && Domain.SequenceEqual(other.Domain) && Path.SequenceEqual(other.Path)
        && _isForSubdomains == other._isForSubdomains && IsRefused == other.IsRefused;

    // Browsers hold a cookie to what its name promises.
    private bool KeepsPrefix(in Attributes given) =>
        HasPrefix("__Host-"u8) ? IsSecure && !_isForSubdomains && given.Path.SequenceEqual("/"u8)
        : IsSecure || !HasPrefix("__Secure-"u8);

    private bool HasPrefix(ReadOnlySpan<byte> prefix) =>
        Name.Length >= prefix.Length && Ascii.EqualsIgnoreCase(Name[..prefix.Length], prefix);

    // Of each kind, the last one that can be read counts.
    private ref struct Attributes
    {
        public ReadOnlySpan<byte> Domain { get; private set; }

        public ReadOnlySpan<byte> Path { get; private set; }

        public WallTime? Expires { get; private set; }

        public WallTime? EndOfAge { get; private set; }

        public bool IsSecure { get; private set; }

        public void Take(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, WallTime now)
        {
            if (Ascii.EqualsIgnoreCase(name, "path"u8)) Path = value.StartsWith((byte)'/') ? value : default;
            else if (Ascii.EqualsIgnoreCase(name, "secure"u8)) IsSecure = true;
            else if (Ascii.EqualsIgnoreCase(name, "expires"u8)) Expires = CookieDate.Read(value) ?? Expires;
            else if (Ascii.EqualsIgnoreCase(name, "max-age"u8)) EndOfAge = After(value, now) ?? EndOfAge;
            else if (Ascii.EqualsIgnoreCase(name, "domain"u8) && !value.IsEmpty)
                Domain = value[0] == '.' ? value[1..] : value;
        }

        private static WallTime? After(ReadOnlySpan<byte> age, WallTime now)
        {
            var digits = age.StartsWith((byte)'-') ? age[1..] : age;
            if (digits.IsEmpty || digits.ContainsAnyExceptInRange((byte)'0', (byte)'9')) return null;
            var seconds = 0L;
            foreach (var digit in digits) seconds = Math.Min((seconds * 10) + digit - '0', SecondsMax);
            // A clock that is set back must not bring a deleted cookie back.
            var isOver = seconds == 0 || age[0] == '-';
            return new WallTime(isOver ? long.MinValue : now.UnixMilliseconds + (seconds * 1000));
        }
    }
}
