using System.Diagnostics;
using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Disk;

/// <summary>The files of jobs on a node's disk.</summary>
public sealed class SimJobFiles
{
    private readonly SortedMap<FileId, byte[]> _kept = [];
    private readonly SortedMap<FileId, List<byte>> _partial = [];

    public IReadOnlyList<FileId> Kept => [.. _kept.Keys];

    /// <summary>Whether the whole file is there, undamaged.</summary>
    public bool IsWhole(FileId file) =>
        _kept.TryGetValue(file, out var bytes) && HashOf(bytes) == file.Sha256;

    /// <summary>Null if the file is not there.</summary>
    public byte[]? ContentOf(FileId file) => _kept.GetValueOrDefault(file);

    /// <summary>Carries out an order. Null if it needs no answer.</summary>
    public FileInput? Execute(FileEffect order, bool isDiskFull)
    {
        switch (order)
        {
            case FileEffect.WritePiece write:
                return Write(write, isDiskFull);
            case FileEffect.ReadPiece read:
                return new FileInput.PieceRead(read.Reader, read.File, read.Offset, Read(read));
            case FileEffect.Check check:
                return IsWhole(check.File)
                    ? new FileInput.Stored(check.File)
                    : new FileInput.Lost(check.File, "it is gone or damaged");
            case FileEffect.Delete delete:
                _kept.Remove(delete.File);
                _partial.Remove(delete.File);
                return null;
            default:
                throw new UnreachableException($"unhandled {order}");
        }
    }

    /// <summary>The process has ended.</summary>
    public void OnEnded() => _partial.Clear();

    /// <summary>All files are lost.</summary>
    public void Clear()
    {
        _kept.Clear();
        _partial.Clear();
    }

    /// <summary>Damages one of the files.</summary>
    public void Damage(Rng rng)
    {
        var filled = _kept.Where(file => file.Value.Length > 0).Select(file => file.Key).ToList();
        if (filled.Count > 0) _kept[rng.Pick(filled)][0] ^= 1;
    }

    private FileInput? Write(FileEffect.WritePiece write, bool isDiskFull)
    {
        var file = write.File;
        if (isDiskFull)
        {
            _partial.Remove(file);
            return new FileInput.Lost(file, "the disk is full") { IsDiskFault = true };
        }

        if (write.Offset == 0) _partial[file] = [];
        if (!_partial.TryGetValue(file, out var bytes)) return null;
        Invariant.Holds(bytes.Count == write.Offset);
        bytes.AddRange(write.Piece.Span);
        if (bytes.Count < file.Bytes) return null;
        _partial.Remove(file);
        if (HashOf([.. bytes]) != file.Sha256) return new FileInput.Lost(file, "its content is wrong");
        _kept[file] = [.. bytes];
        return new FileInput.Stored(file);
    }

    private ReadOnlyMemory<byte>? Read(FileEffect.ReadPiece read)
    {
        if (!_kept.TryGetValue(read.File, out var bytes)) return null;
        return bytes.Skip((int)read.Offset).Take(FileLimits.PieceBytes).ToArray();
    }

    private static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>A repair has written the file.</summary>
    internal void Put(FileId file, byte[] bytes) => _kept[file] = [.. bytes];

    /// <summary>Some disks report a read error, and others return wrong bytes.</summary>
    internal static FileInput Spoil(FileInput.PieceRead read, bool isReported) =>
        isReported || read.Piece is not { Length: > 0 } piece
            ? read with { Piece = null }
            : read with { Piece = new byte[piece.Length] };
}
