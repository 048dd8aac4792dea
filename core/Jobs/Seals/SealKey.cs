using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs.Seals;

/// <summary>Encrypts the secrets of one job. It is in no log: gates keep it in a file until the job ends.
/// </summary>
/// <remarks>AES-256-GCM, with a nonce that an HMAC derives from the text. So sealing needs no randomness, and
/// equal texts give equal bytes.</remarks>
/// <param name="Material">Half of it is for AES, and half for the nonces.</param>
[Encoded]
public sealed partial record SealKey([Field(1, Max = SealKey.MaterialBytes)] ReadOnlyMemory<byte> Material)
{
    private const int MaterialBytes = 64;
    private const int HalfBytes = MaterialBytes / 2;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>The content of its file.</summary>
    public byte[] ToContent() => [.. JobSecrets.Mark, .. Material.Span];

    public FileId ToFile()
    {
        var content = ToContent();
        return new FileId(FileId.HashOf(content), content.Length);
    }

    /// <summary>A key that nobody can find without the entropy.</summary>
    /// <param name="label">Differs for each key.</param>
    public static SealKey Derive(ReadOnlySpan<byte> entropy, ReadOnlySpan<byte> label) =>
        new(HMACSHA512.HashData(entropy, label));

    /// <summary>Null unless the content is that of the file.</summary>
    public static SealKey? FromContent(FileId file, ReadOnlyMemory<byte> content) =>
        content.Length == JobSecrets.Mark.Length + MaterialBytes && file.Matches(content.Span)
            ? new SealKey(content[^MaterialBytes..].ToArray())
            : null;

    // Readers skip the mark. It tells a journal that the bytes have a secret.
    public static void Write(FieldWriter writer, SealKey key)
    {
        writer.Bytes(2, JobSecrets.Mark);
        writer.Bytes(1, key.Material.Span);
    }

    /// <returns>In Base64.</returns>
    public string Seal(ReadOnlySpan<byte> text)
    {
        var box = new byte[NonceBytes + TagBytes + text.Length];
        HMACSHA256.HashData(Material.Span[HalfBytes..], text).AsSpan(0, NonceBytes).CopyTo(box);
        using var cipher = new AesGcm(Material.Span[..HalfBytes], TagBytes);
        cipher.Encrypt(
            box.AsSpan(0, NonceBytes), text, box.AsSpan(NonceBytes + TagBytes),
            box.AsSpan(NonceBytes, TagBytes));
        return Convert.ToBase64String(box);
    }

    /// <summary>Null if this key has not sealed it.</summary>
    public byte[]? Open(string base64)
    {
        var box = new byte[base64.Length];
        if (!Convert.TryFromBase64String(base64, box, out var length) || length < NonceBytes + TagBytes)
            return null;

        var text = new byte[length - NonceBytes - TagBytes];
        using var cipher = new AesGcm(Material.Span[..HalfBytes], TagBytes);
        try
        {
            cipher.Decrypt(
                box.AsSpan(0, NonceBytes), box.AsSpan(NonceBytes + TagBytes, text.Length),
                box.AsSpan(NonceBytes, TagBytes), text);
            return text;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    // A record prints its fields, and messages are printed in logs and traces.
    public override string ToString() => nameof(SealKey);

    private void AfterRead(ref FieldReader reader) =>
        reader.Require(Material.Length == MaterialBytes, "material");
}
