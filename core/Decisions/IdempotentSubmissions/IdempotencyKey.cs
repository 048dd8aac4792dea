using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Identifies a submission, so that repeats are recognized: 1 to 255 printable ASCII characters
/// without a blank at either end.</summary>
/// <remarks>Hyperscale's own clients write <c>client_id:sequence:nonce</c>. The sequence is a 64-bit number
/// that rises with each submission. The nonce has 16 hexadecimal digits and is drawn when the client starts.
/// The key is parsed from the right, because the client id may contain colons.</remarks>
[Fingerprinted]
public readonly partial record struct IdempotencyKey : IComparable<IdempotencyKey>, IHashed
{
    public const int LengthMax = 255;

    /// <summary>What <see cref="TryParse"/> accepts, for error messages.</summary>
    public const string Grammar =
        "1 to 255 printable ASCII characters, with no space at the start or end";

    private const int NonceDigits = 16;

    private readonly string? _text;

    internal static void Write(FieldWriter writer, int field, IdempotencyKey key) =>
        writer.Text(field, key.Text);

    internal static IdempotencyKey Read(ref FieldReader reader, string name)
    {
        if (!TryParse(reader.Text(name, LengthMax), out var key)) reader.Fail($"{name} has to be {Grammar}");
        return key;
    }

    private IdempotencyKey(string text)
    {
        _text = text;
        Hash = Rng.Mix(Rng.HashText(text));
    }

    public string Text => _text ?? "";

    /// <inheritdoc/>
    public ulong Hash { get; }

    /// <summary>Creates a structured key. The client id must leave room for the rest.</summary>
    /// <exception cref="ArgumentException">The client id is invalid. Check outside input with
    /// <see cref="IsClientId"/> first.</exception>
    public static IdempotencyKey Of(string clientId, long sequence, ulong nonce) =>
        IsClientId(clientId) && sequence >= 0
            ? new IdempotencyKey(
                string.Create(CultureInfo.InvariantCulture, $"{clientId}:{sequence}:{nonce:x16}"))
            : throw new ArgumentException(
                $"'{clientId}', {sequence}: a name of 1 to {ClientIdLengthMax} printable characters and a "
                + "number from 0 are needed", nameof(clientId));

    /// <summary>Leaves room for two colons, 19 digits and the nonce.</summary>
    public const int ClientIdLengthMax = LengthMax - 1 - 19 - 1 - NonceDigits;

    public static bool IsClientId(string? text) =>
        text is { Length: > 0 and <= ClientIdLengthMax } && IsPrintable(text) && text[0] != ' ';

    public static bool TryParse(string? text, out IdempotencyKey key)
    {
        key = default;
        if (text is not { Length: > 0 and <= LengthMax }) return false;
        if (!IsPrintable(text) || text[0] == ' ' || text[^1] == ' ') return false;
        key = new IdempotencyKey(text);
        return true;
    }

    /// <summary>The text inside the quotes if all of it is one string of RFC 8941, as the standard for the
    /// header wants. Any other text stays as it is.</summary>
    public static string Unquote(string text)
    {
        if (text is not ['"', _, .., '"']) return text;
        var inside = new StringBuilder();
        for (var at = 1; at < text.Length - 1; at++)
        {
            if (text[at] == '"') return text;
            if (text[at] == '\\' && (++at == text.Length - 1 || text[at] is not ('"' or '\\'))) return text;
            inside.Append(text[at]);
        }

        return inside.ToString();
    }

    /// <summary>Splits a structured key. False for any key that <see cref="Of"/> would write in another
    /// way.</summary>
    public bool TryGetSequence(out KeySeries series, out long sequence)
    {
        series = default;
        sequence = 0;
        var text = Text;
        var second = text.Length - NonceDigits - 1;
        if (second < 1 || text[second] != ':') return false;
        var first = text.LastIndexOf(':', second - 1);
        if (first < 1) return false;
        var digits = text.AsSpan(first + 1, second - first - 1);
        if (digits.IsEmpty || (digits[0] == '0' && digits.Length > 1)) return false;
        if (!long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out sequence))
            return false;
        var hex = text.AsSpan(second + 1);
        foreach (var c in hex) if (!char.IsAsciiHexDigitLower(c)) return false;
        var nonce = ulong.Parse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        series = new KeySeries(text[..first], nonce);
        return true;
    }

    public bool Equals(IdempotencyKey other) => string.Equals(Text, other.Text, StringComparison.Ordinal);

    public override int GetHashCode() => unchecked((int)Hash);

    public int CompareTo(IdempotencyKey other) => string.CompareOrdinal(Text, other.Text);

    public static bool operator <(IdempotencyKey a, IdempotencyKey b) => a.CompareTo(b) < 0;

    public static bool operator >(IdempotencyKey a, IdempotencyKey b) => a.CompareTo(b) > 0;

    public static bool operator <=(IdempotencyKey a, IdempotencyKey b) => a.CompareTo(b) <= 0;

    public static bool operator >=(IdempotencyKey a, IdempotencyKey b) => a.CompareTo(b) >= 0;

    public override string ToString() => Text;

    private static bool IsPrintable(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');
}

/// <summary>One start of a client. Its structured keys differ only in the sequence.</summary>
public readonly record struct KeySeries(string ClientId, ulong Nonce) : IHashed
{
    /// <inheritdoc/>
    public ulong Hash => Rng.Mix(Rng.HashText(ClientId) ^ Rng.Mix(Nonce));

    public bool Equals(KeySeries other) =>
        Nonce == other.Nonce && string.Equals(ClientId, other.ClientId, StringComparison.Ordinal);

    public override int GetHashCode() => unchecked((int)Hash);
}
