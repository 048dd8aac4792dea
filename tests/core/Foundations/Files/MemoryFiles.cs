using System.Diagnostics;
using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Files;

namespace Hyperscale.Det.Tests.Core.Foundations.Files;

/// <summary>A node's files of jobs in memory.</summary>
internal sealed class MemoryFiles
{
    private readonly SortedDictionary<FileId, List<byte>> _partial = [];

    public SortedDictionary<FileId, byte[]> Kept { get; } = [];

    public static FileId IdOf(byte[] content) =>
        new(Convert.ToHexStringLower(SHA256.HashData(content)), content.Length);

    /// <summary>Carries out an order; null if it needs no answer.</summary>
    public FileInput? Execute(FileEffect order)
    {
        switch (order)
        {
            case FileEffect.WritePiece write:
                return Write(write);
            case FileEffect.ReadPiece read:
                ReadOnlyMemory<byte>? piece = Kept.TryGetValue(read.File, out var content)
                    ? content.Skip((int)read.Offset).Take(FileLimits.PieceBytes).ToArray()
                    : null;
                return new FileInput.PieceRead(read.Reader, read.File, read.Offset, piece);
            case FileEffect.Check check:
                return Kept.TryGetValue(check.File, out var kept) && check.File.Matches(kept)
                    ? new FileInput.Stored(check.File)
                    : new FileInput.Lost(check.File, "it is gone or damaged");
            case FileEffect.Delete delete:
                Kept.Remove(delete.File);
                _partial.Remove(delete.File);
                return null;
            default:
                throw new UnreachableException($"unhandled {order}");
        }
    }

    private FileInput? Write(FileEffect.WritePiece write)
    {
        if (write.Offset == 0) _partial[write.File] = [];
        var bytes = _partial[write.File];
        Assert.Equal(write.Offset, bytes.Count);
        bytes.AddRange(write.Piece.Span);
        if (bytes.Count < write.File.Bytes) return null;
        _partial.Remove(write.File);
        if (!write.File.Matches([.. bytes])) return new FileInput.Lost(write.File, "its content is wrong");
        Kept[write.File] = [.. bytes];
        return new FileInput.Stored(write.File);
    }
}
