using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Files;

/// <summary>What a <see cref="FileStore"/> learns.</summary>
public abstract partial record FileInput
{
    private FileInput() { }

    public sealed record Tick : FileInput;

    /// <summary>These files were on disk when the node started.</summary>
    public sealed record Found(IReadOnlyList<FileId> Files) : FileInput;

    /// <summary>The node needs a file.</summary>
    public sealed record Wanted(FileId File) : FileInput;

    /// <summary>The node is about to use a file. Others may have deleted or damaged its copy.</summary>
    /// <param name="First">Who is asked first if they have.</param>
    public sealed record Doubted(FileId File, NodeId First = default) : FileInput;

    /// <summary>A client has learned that the file is here, and may submit a job with it.</summary>
    public sealed record Promised(FileId File) : FileInput;

    /// <summary>A job with these files was submitted, so they need not wait for one any more.</summary>
    public sealed record Submitted(IReadOnlyList<FileId> Files) : FileInput;

    /// <summary>A client brought a piece of a file.</summary>
    public sealed record Brought(FileId File, long Offset, ReadOnlyMemory<byte> Piece) : FileInput;

    public sealed record Received(NodeId From, FileMessage Message) : FileInput;

    /// <summary>The disk has the whole file, and its content is right.</summary>
    [Encoded(IsUnbounded = true)]
    public sealed partial record Stored([Field(1)] FileId File) : FileInput;

    /// <summary>The file is not on disk: its content was wrong, or it could not be written.</summary>
    [Encoded(IsUnbounded = true)]
    public sealed partial record Lost([Field(1)] FileId File, [Field(2)] string Reason) : FileInput
    {
        [Field(3)]
        public bool IsDiskFault { get; init; }
    }

    /// <summary>The disk read a piece for another node.</summary>
    /// <param name="Piece">Null if the file cannot be read.</param>
    [Encoded(IsUnbounded = true)]
    public sealed partial record PieceRead(
        [Field(1)] NodeId Reader,
        [Field(2)] FileId File,
        [Field(3)] long Offset,
        [Field(4)] ReadOnlyMemory<byte>? Piece)
        : FileInput;
}

/// <summary>What a <see cref="FileStore"/> wants done.</summary>
public abstract record FileEffect
{
    private FileEffect() { }

    public sealed record Send(NodeId To, FileMessage Message) : FileEffect;

    /// <summary>Writes a piece. Pieces come in order. After the last one the disk checks the content, and
    /// answers with <see cref="FileInput.Stored"/> or <see cref="FileInput.Lost"/>.</summary>
    public sealed record WritePiece(FileId File, long Offset, ReadOnlyMemory<byte> Piece) : FileEffect;

    /// <summary><see cref="FileInput.PieceRead"/> answers.</summary>
    public sealed record ReadPiece(NodeId Reader, FileId File, long Offset) : FileEffect;

    /// <summary>Compares a file with its SHA-256. The disk answers with <see cref="FileInput.Stored"/> or
    /// <see cref="FileInput.Lost"/>.</summary>
    public sealed record Check(FileId File) : FileEffect;

    /// <summary>Deletes a file, also an incomplete one.</summary>
    public sealed record Delete(FileId File) : FileEffect;

    /// <summary>Tells the node that a file is there, or why it is not.</summary>
    public sealed record Settle(FileId File, string? Fault) : FileEffect
    {
        public FileLack Lack { get; init; }
    }
}

/// <summary>Why a file has not come.</summary>
public enum FileLack : byte
{
    /// <summary>Nobody has sent it.</summary>
    NotFound,

    /// <summary>The store is at its limit, so nobody was asked.</summary>
    NoRoom,

    /// <summary>Another node has sent it, and this node's disk has not taken it.</summary>
    NotStored,
}

public enum FileVerdict : byte
{
    Accepted,

    /// <summary>The file is there.</summary>
    Kept,

    /// <summary>Not the next piece, or nothing that is waited for.</summary>
    Stale,

    /// <summary>There is no room.</summary>
    Full,

    /// <summary>The file is not there and does not come.</summary>
    Unknown,
}
