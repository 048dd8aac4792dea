using System.Text;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results;

/// <summary>Masks the credentials and cookies of one request and its response.</summary>
/// <remarks>A value is secret if its name says so. Targets repeat what they get, so such a value is also
/// masked wherever else it stands.</remarks>
internal sealed class Secrets
{
    public const string Mask = "***";

    // A shorter value, such as that of the cookie "seen=1", would blot out harmless text.
    private const int LengthMin = 4;

    // A text can be cut in the middle of a secret, so its beginning is enough to find it.
    private const int StartLength = 12;

    // A name, and its value as JSON, a URL, a form, XML, a tag of HTML and a multipart form have it. The
    // password of a URL and the code of OAuth have no name that tells.
    private const string Pair = """
        (?<![\w-])(?<name>[\w-]{1,64})(?=
            \]?["']?\s{0,8}[:=]\s{0,8}(?:"(?<value>(?:[^"\\]|\\.)+)|'(?<value>[^']+))
          | \\"\s{0,8}:\s{0,8}\\"(?<value>[^\\]+)
          | "\s{0,8}:\s{0,8}(?:(?<value>[0-9]+)|\{(?<value>[^}]+)|\[(?<value>[^\]]+))
          | "\s{0,8},\s{0,8}"value"\s{0,8}:\s{0,8}"(?<value>(?:[^"\\]|\\.)+)
          | (?:\]|%5D)?=(?<value>[^&;\s"'<>]+)
          | (?<=<[\w:-]{1,80})(?:\s[^<>]{0,400})?>(?<value>[^<>]+)</
          | ["'][^<>]{0,200}?\s(?:value|content)=["'](?<value>[^"']+)
          | (?<=\svalue=["'](?<value>[^"'<>]{1,999})["'][^<>]{0,200}\sname=["'][\w-]{1,64})
          | "\r\n\r\n(?<value>[^\r\n]+))
        | ://[^/\s:@]*:(?<always>[^/\s@]+)@
        | [?&]code=(?<always>[^&\s"'<>]+)
        """;

    private readonly SortedKeys<string> _values = [];

    public void Learn(string value)
    {
        if (value.Length < LengthMin) return;
        foreach (var form in (string[])[value, PercentDecoded(value.Replace('+', ' '))])
        {
            if (form.Length < LengthMin) continue;
            // As it is, and as a URL, a form and JSON have it.
            _values.Add(form);
            _values.Add(PercentEncoded(form, "[^A-Za-z0-9._~-]+"));
            _values.Add(PercentEncoded(form, "[^A-Za-z0-9._!*() -]+").Replace(' ', '+'));
            _values.Add(JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(form));
        }
    }

    /// <summary>Learns the values that have secret names in a URL or a body.</summary>
    public void LearnFrom(string text)
    {
        foreach (var value in NamedIn(text)) Learn(value.Value);
    }

    /// <summary>The line of a header without its secrets, which it learns.</summary>
    public string Header(string line)
    {
        var colon = line.IndexOf(':', StringComparison.Ordinal);
        if (colon < 0 || !SecretNames.IsSecret(line[..colon])) return line;
        var (name, value) = (line[..colon], line[(colon + 1)..].Trim());
        if (name.Equals("Cookie", StringComparison.OrdinalIgnoreCase))
            return $"{name}: {string.Join("; ", value.Split(';').Select(Cookie))}";
        if (name.Equals("Set-Cookie", StringComparison.OrdinalIgnoreCase))
        {
            var parts = value.Split(';', 2);
            return $"{name}: {string.Join(';', [Cookie(parts[0]), .. parts[1..]])}";
        }

        var words = value.Split(' ', 2, StringSplitOptions.TrimEntries);
        var hasScheme = words.Length == 2 && name.EndsWith("zation", StringComparison.OrdinalIgnoreCase);
        Learn(hasScheme ? words[1] : value);
        if (hasScheme) LearnBasic(words[1]);
        return value == "" ? line : hasScheme ? $"{name}: {words[0]} {Mask}" : $"{name}: {Mask}";
    }

    /// <summary>The text without values that have secret names, and without those that it has
    /// learned.</summary>
    public string Masked(string text)
    {
        var isHidden = new bool[text.Length];
        foreach (var value in NamedIn(text)) isHidden.AsSpan(value.Index, value.Length).Fill(true);
        foreach (var value in _values)
        {
            var start = value[..Math.Min(value.Length, StartLength)];
            for (var at = 0; (at = text.IndexOf(start, at, StringComparison.Ordinal)) >= 0; at++)
                isHidden.AsSpan(at, text.AsSpan(at).CommonPrefixLength(value)).Fill(true);
        }

        return Without(text, isHidden);
    }

    /// <summary>The text with one mask for each run of hidden characters.</summary>
    public static string Without(string text, bool[] isHidden)
    {
        var masked = new StringBuilder();
        for (var i = 0; i < text.Length; i++)
        {
            if (!isHidden[i]) masked.Append(text[i]);
            else if (i == 0 || !isHidden[i - 1]) masked.Append(Mask);
        }

        return masked.ToString();
    }

    private static string PercentEncoded(string text, string pattern) => Regex.Replace(
        text, pattern, run => string.Concat(Encoding.UTF8.GetBytes(run.Value).Select(b => $"%{b:X2}")));

    private static string PercentDecoded(string text) => Regex.Replace(text, "(%[0-9A-Fa-f]{2})+", run =>
        Encoding.UTF8.GetString(Convert.FromHexString(string.Concat(run.Value.Split('%')))));

    private static IEnumerable<Group> NamedIn(string text) =>
        from match in Regex.Matches(text, Pair, RegexOptions.IgnorePatternWhitespace)
        where match.Groups["always"].Success || SecretNames.IsSecret(match.Groups["name"].Value)
        select match.Groups[match.Groups["always"].Success ? "always" : "value"];

    private string Cookie(string pair)
    {
        var parts = pair.Trim().Split('=', 2);
        Learn(parts[^1].Trim('"'));
        return parts.Length == 2 ? $"{parts[0]}={(parts[1] == "" ? "" : Mask)}" : Mask;
    }

    private void LearnBasic(string base64)
    {
        var bytes = new byte[base64.Length];
        if (Convert.TryFromBase64String(base64, bytes, out var length)
            && Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2) is [_, var password])
            Learn(password);
    }
}
