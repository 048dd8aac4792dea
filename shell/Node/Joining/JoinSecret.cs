using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Node.Joining;

/// <summary>The text of a join token, <c>hsj_PIN_SECRET</c>. The pin lets a worker check the cluster, and the
/// secret lets the cluster check the worker.</summary>
/// <param name="Pin">SHA-256 of the certificate of the cluster's authority. While that is replaced, the old
/// and the new one, with an underscore between them.</param>
internal sealed partial record JoinSecret(string Pin, string Secret)
{
    private const int SecretBytes = 16;

    public string Text => $"hsj_{Pin}_{Secret}";

    public static string NewSecret() => RandomNumberGenerator.GetHexString(2 * SecretBytes, lowercase: true);

    public static string PinOf(X509Certificate2 authority) =>
        Convert.ToHexStringLower(SHA256.HashData(authority.RawDataMemory.Span));

    /// <summary>The pin for a file of authorities.</summary>
    public static string PinOf(X509Certificate2Collection trusted) =>
        string.Join('_', trusted.Take(2).Select(PinOf));

    public bool Pins(X509Certificate2 authority) => Pin.Split('_').Contains(PinOf(authority));

    /// <summary>Null if the text is not a join token.</summary>
    public static JoinSecret? Parse(string text) => Form().Match(text.Trim()) is { Success: true } found
        ? new JoinSecret(found.Groups[1].Value, found.Groups[2].Value)
        : null;

    // Keeps the secret out of logs.
    public override string ToString() => $"join token for the CA {Pin}";

    [GeneratedRegex(@"\Ahsj_([0-9a-f]{64}(?:_[0-9a-f]{64})?)_([0-9a-f]{32})\z")]
    private static partial Regex Form();
}
