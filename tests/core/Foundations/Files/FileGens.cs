using CsCheck;
using Hyperscale.Det.Foundations.Files;

namespace Hyperscale.Det.Tests.Core.Foundations.Files;

/// <summary>Arbitrary files and messages about them.</summary>
internal static class FileGens
{
    public static readonly Gen<long> Offset = Gen.Long[0, FileLimits.BytesMax];

    public static readonly Gen<FileId> Id = Gen.Select(
        Gen.OneOf(Gen.Char['0', '9'], Gen.Char['a', 'f']).Array[64], Offset,
        (digits, bytes) => new FileId(new string(digits), bytes));

    public static readonly Gen<ReadOnlyMemory<byte>> Piece =
        Gen.Byte.Array[0, 100].Select(bytes => (ReadOnlyMemory<byte>)bytes);

    public static readonly Gen<FileMessage> Message = Gen.Select(
        Gen.Enum<FileWord>(), Id, Offset, Piece,
        (word, file, offset, piece) => new FileMessage(word, file, offset, piece));
}
