using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Hyperscale.Det.Shell.Node.Access;

/// <summary>What a gate knows of a token: its owner, what the owner may do, and a hash of its text.</summary>
/// <remarks>The text is random and long, so nobody can find it from a plain SHA-256.</remarks>
/// <param name="Sha256">Of the text; 64 hexadecimal digits in lower case.</param>
public sealed record AccessToken(string Name, AccessRole Role, string Sha256)
{
    private const string Prefix = "hs_";
    private const int RandomBytes = 32;

    /// <summary>Submissions in a minute; null for any number.</summary>
    public int? JobsPerMinute { get; init; }

    /// <summary>Jobs that have not ended; null for any number.</summary>
    public int? OpenJobs { get; init; }

    /// <summary>Longest job file; null for the limit of the gate.</summary>
    public int? JobFileBytes { get; init; }

    /// <summary>Whether it may cancel only the jobs that it has submitted.</summary>
    public bool CancelsOwnOnly { get; init; }

    /// <summary>A new text for a token.</summary>
    public static string NewText() =>
        Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(RandomBytes));

    public static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <summary>Whether a text with this hash is the token. It takes equally long for each hash.</summary>
    public bool Has(string sha256) => CryptographicOperations.FixedTimeEquals(
        Encoding.ASCII.GetBytes(Sha256), Encoding.ASCII.GetBytes(sha256));
}
