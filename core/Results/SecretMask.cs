using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Results;

/// <summary>Masks the values of a job's secret variables in a text, however the text has encoded them.
/// </summary>
/// <remarks>Every library escapes other characters, so this decodes the text instead of guessing the encoded
/// forms of a secret. <see cref="Secrets"/> finds the values that nobody has marked as secret.</remarks>
public sealed class SecretMask
{
    // A URL in a URL in JSON has three layers of escapes.
    private const int LayersMax = 3;

    // A beginning of this length counts anywhere. A shorter one counts where a text was cut.
    private const int StartLength = 12;
    private const int CutStartLengthMin = 3;

    private const int EncodedLengthMin = 4;

    private readonly List<string> _forms;

    public SecretMask(IEnumerable<string> values) => _forms =
    [
        .. values.Select(value => value.Trim()).Where(value => value != "")
            // Many servers read the bytes of a header as Latin-1.
            .SelectMany(value => (string[])[value, Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(value))])
            .SelectMany(LayersOf).Select(layer => layer.Text).Distinct(StringComparer.Ordinal),
    ];

    private bool IsEmpty => _forms.Count == 0;

    public string Of(string text)
    {
        if (IsEmpty) return text;
        var isHidden = new bool[text.Length];
        foreach (var layer in LayersOf(text))
        {
            foreach (var (from, to) in FoundIn(layer.Text, 1).Concat(FoundInBase64(layer.Text)))
                isHidden.AsSpan(layer.Places[from]..layer.Places[to]).Fill(true);
        }

        return Secrets.Without(text, isHidden);
    }

    /// <summary>The request and its response without the secrets.</summary>
    /// <param name="bodyBytesMax">How much of the request's body is needed.</param>
    public SeenRequest Of(SeenRequest seen, int bodyBytesMax) => IsEmpty ? seen : seen with
    {
        Url = Of(seen.Url),
        Server = Of(seen.Server),
        RequestHeaders = [.. seen.RequestHeaders.Select(Of)],
        RequestBody = OfBytes(seen.RequestBody.Span[..Math.Min(seen.RequestBody.Length, bodyBytesMax)]),
        Messages = [.. seen.Messages.Select(Of)],
        Headers = [.. seen.Headers.Select(Of)],
        Body = Of(seen.Body),
        Rules =
            [.. seen.Rules.Select(one => one with { Expected = Of(one.Expected), Actual = Of(one.Actual) })],
    };

    // Latin-1 keeps bytes that are no text as they are.
    private byte[] OfBytes(ReadOnlySpan<byte> bytes)
    {
        var isText = bytes.SequenceEqual(Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(bytes)));
        var encoding = isText ? Encoding.UTF8 : Encoding.Latin1;
        return encoding.GetBytes(Of(encoding.GetString(bytes)));
    }

    private static IEnumerable<UnescapedText> LayersOf(string text)
    {
        var layer = UnescapedText.Of(text);
        for (var i = 0; i <= LayersMax && layer is not null; i++, layer = layer.Next()) yield return layer;
    }

    // Forms write a blank as +, and host names lose their case.
    private static string Comparable(string text) => text.Replace('+', ' ').ToLowerInvariant();

    private IEnumerable<(int From, int To)> FoundIn(string written, int lengthMin)
    {
        var text = Comparable(written);
        foreach (var form in _forms.Where(form => form.Length >= lengthMin).Select(Comparable))
        {
            var start = form[..Math.Min(form.Length, CutStartLengthMin)];
            for (var at = 0; (at = text.IndexOf(start, at, StringComparison.Ordinal)) >= 0; at++)
            {
                var length = text.AsSpan(at).CommonPrefixLength(form);
                if (length == form.Length || length >= StartLength || IsCutAt(text, at + length))
                    yield return (at, at + length);
            }
        }
    }

    // The failed rule of a step quotes the beginning of a long value as "abc"...
    private static bool IsCutAt(string text, int at) =>
        text.AsSpan(at) is [] or ['"', '.', '.', '.', ..] or ['%'] or ['%', _] or ['\\'];

    // A secret can begin anywhere in a word of Base64, as the password does in Basic authentication.
    private IEnumerable<(int From, int To)> FoundInBase64(string text)
    {
        for (int from = 0, to; from < text.Length; from = to + 1)
        {
            to = from;
            while (to < text.Length && DigitOf(text[to]) >= 0) to++;
            for (var skipped = 0; skipped < 4 && from + skipped + 1 < to; skipped++)
            {
                if (!HasSecret(FromBase64(text.AsSpan((from + skipped)..to)), to == text.Length)) continue;
                yield return (from, to);
                break;
            }
        }
    }

    // Any word is Base64 of something, so a short secret counts only alone or as a password.
    private bool HasSecret(string decoded, bool mayBeCut) =>
        _forms.Exists(form => $":{decoded}".EndsWith($":{form}", StringComparison.Ordinal))
        || LayersOf(mayBeCut ? decoded : $"{decoded}\0")
            .Any(layer => FoundIn(layer.Text, EncodedLengthMin).Any());

    private static string FromBase64(ReadOnlySpan<char> word)
    {
        var (bytes, bits, count) = (new StringBuilder(), 0, 0);
        foreach (var c in word)
        {
            (bits, count) = (((bits & 0xFF) << 6) | DigitOf(c), count + 6);
            if (count < 8) continue;
            count -= 8;
            bytes.Append((char)((bits >> count) & 0xFF));
        }

        return bytes.ToString();
    }

    private static int DigitOf(char c) => c switch
    {
        >= 'A' and <= 'Z' => c - 'A',
        >= 'a' and <= 'z' => c - 'a' + 26,
        >= '0' and <= '9' => c - '0' + 52,
        '+' or '-' => 62,
        '/' or '_' => 63,
        _ => -1,
    };
}
