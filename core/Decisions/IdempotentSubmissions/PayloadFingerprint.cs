using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Identifies the payload of a submission: the first 16 bytes of the SHA-256 of its
/// encoding.</summary>
/// <remarks>A cryptographic hash, unlike <c>Kernel.Fingerprint</c>, because a client must not be able to make
/// two payloads with the same fingerprint.</remarks>
[Encoded]
public readonly partial record struct PayloadFingerprint([Field(1)] ulong High, [Field(2)] ulong Low)
{
    public static PayloadFingerprint Of(ReadOnlySpan<byte> canonical)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(canonical, digest);
        return new PayloadFingerprint(
            BinaryPrimitives.ReadUInt64BigEndian(digest), BinaryPrimitives.ReadUInt64BigEndian(digest[8..]));
    }

    /// <summary>The fingerprint of a value as encoded by <paramref name="write"/>. Equal values must give
    /// equal bytes.</summary>
    public static PayloadFingerprint Of<T>(T value, Action<FieldWriter, T> write)
    {
        var writer = new FieldWriter();
        write(writer, value);
        return Of(writer.Written);
    }

    /// <summary>32 hexadecimal digits.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{High:x16}{Low:x16}");
}
