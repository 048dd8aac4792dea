using System.Buffers.Text;
using System.Data;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Computes a placeholder with the runtime's own encoders and arithmetic.</summary>
internal sealed partial class Computing(UserValues values)
{
    /// <summary>The names in a formula, without those of its functions.</summary>
    [GeneratedRegex(@"(?<!['\w])[a-z](?>[\w.\[\]]*)(?!\()")]
    public static partial Regex Name();

    public string Text(string formula)
    {
        if (formula is ['\'', .. var text, '\'']) return text;
        if (Name().Match(formula).Length == formula.Length) return values.Find(formula)!;
        var (function, a) = CallOf(formula);
        return function switch
        {
            "base64" => Convert.ToBase64String(Bytes(a[0])),
            "base64url" => Base64Url.EncodeToString(Bytes(a[0])),
            "hex" => Convert.ToHexStringLower(Bytes(a[0])),
            "replace" => string.Join(Text(a[2]), Text(a[0]).Split(Text(a[1]))),
            "sha256" or "hmacSha256" or "hmacSha512" or "sha1" or "md5" =>
                Convert.ToHexStringLower(Bytes(formula)),
            "fromBase64" or "fromHex" => Encoding.UTF8.GetString(Bytes(formula)),
            "urlDecode" => WebUtility.UrlDecode(Text(a[0])),
            "json" => IsString(a[0]) ? JsonValue.Create(Text(a[0])).ToJsonString() : Text(a[0]),
            "urlEncode" => Uri.EscapeDataString(Text(a[0])),
            "upper" => Text(a[0]).ToUpperInvariant(),
            "concat" => string.Concat(a.Select(Text)),
            "slice" => Text(a[0])[^(int)-Texts.Number(a[1])!..],
            _ => Calculated(Name().Replace(formula, name => $"({values.Find(name.Value)})")),
        };
    }

    private static string Calculated(string sum)
    {
        using var table = new DataTable();
        return Convert.ToString(table.Compute(sum, ""), CultureInfo.InvariantCulture)!;
    }

    private static (string Function, string[] Arguments) CallOf(string formula) =>
        formula.Split('(', 2) is [var function, [.. var inner, ')']]
            ? (function, Comma().Split(inner))
            : ("", []);

    private bool IsString(string formula) => CallOf(formula) switch
    {
        ("", _) => values.IsString(formula),
        ("slice" or "upper" or "replace" or "urlEncode" or "urlDecode", var a) => IsString(a[0])
            && !(Text(formula) is ['[' or '{' or '"', ..] text && Texts.Json(text) is not null),
        ("fromHex" or "fromBase64", _) => false,
        _ => true,
    };

    private byte[] Bytes(string formula) => CallOf(formula) switch
    {
        ("body", _) => values.Body,
        ("fromHex", var a) => Convert.FromHexString(Text(a[0])),
        ("fromBase64", var a) => Base64Url.DecodeFromChars(Text(a[0])),
        ("concat", var a) => [.. a.SelectMany(Bytes)],
        ("sha256", var a) => SHA256.HashData(Bytes(a[0])),
        ("hmacSha256", var a) => HMACSHA256.HashData(Bytes(a[0]), Bytes(a[1])),
        ("hmacSha512", var a) => HMACSHA512.HashData(Bytes(a[0]), Bytes(a[1])),
        ("sha1", var a) => CryptographicOperations.HashData(HashAlgorithmName.SHA1, Bytes(a[0])),
        ("md5", var a) => CryptographicOperations.HashData(HashAlgorithmName.MD5, Bytes(a[0])),
        _ => Encoding.UTF8.GetBytes(Text(formula)),
    };

    // One with no open bracket before it.
    [GeneratedRegex(@"(?<=^[^()]*(?:\([^()]*\)[^()]*)*), ")]
    private static partial Regex Comma();
}
