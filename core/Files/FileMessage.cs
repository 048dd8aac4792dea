using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Files;

public enum FileWord : byte
{
    /// <summary>Send me the piece at this offset.</summary>
    Asked,

    /// <summary>Here is a piece.</summary>
    Sent,

    /// <summary>I do not have this file.</summary>
    Missing,

    /// <summary>Please keep a copy of this file; I have it.</summary>
    Offered,

    /// <summary>I have this file on disk.</summary>
    Kept,
}

/// <summary>What nodes tell each other about a file.</summary>
public sealed record FileMessage(
    FileWord Word, FileId File, long Offset = 0, ReadOnlyMemory<byte> Piece = default)
{
    public override string ToString() => $"{Word} {File.Sha256[..8]} at {Offset}";

    public static void Write(FieldWriter writer, FileMessage message)
    {
        writer.Number(1, (long)message.Word);
        writer.Nested(2, message.File, WriteId);
        writer.Number(3, message.Offset);
        if (!message.Piece.IsEmpty) writer.Bytes(4, message.Piece.Span);
    }

    public static FileMessage? Read(ref FieldReader reader)
    {
        var word = FileWord.Asked;
        var file = default(FileId);
        var offset = 0L;
        byte[] piece = [];
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: word = reader.Choice("word", FileWord.Kept); break;
                case 2: file = reader.Nested("file", ReadId); break;
                case 3: offset = reader.Number("offset", 0, FileLimits.BytesMax); break;
                case 4: piece = reader.Bytes("piece", FileLimits.PieceBytes).ToArray(); break;
                default: break;
            }
        }

        reader.Require(1, "word");
        reader.Require(2, "file");
        reader.Require(3, "offset");
        return reader.Fault is null ? new FileMessage(word, file, offset, piece) : null;
    }

    public static void WriteId(FieldWriter writer, FileId file)
    {
        writer.Text(1, file.Sha256);
        writer.Number(2, file.Bytes);
        if (!file.IsArchive) return;
        writer.Number(3, file.Group);
        writer.Number(4, file.SealedOp);
    }

    public static FileId ReadId(ref FieldReader reader)
    {
        var (sha256, bytes, group, sealedOp) = ("", 0L, 0, 0L);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: sha256 = ReadSha256(ref reader); break;
                case 2: bytes = reader.Number("bytes", 0, FileLimits.BytesMax); break;
                case 3: group = reader.Integer("group", 0, JobId.GroupMax); break;
                case 4: sealedOp = reader.Number("sealedOp", 1); break;
                default: break;
            }
        }

        reader.Require(1, "sha256");
        reader.Require(2, "bytes");
        if (group > 0) reader.Require(4, "sealedOp");
        return new FileId(sha256, bytes) { Group = group, SealedOp = sealedOp };
    }

    public static string ReadSha256(ref FieldReader reader)
    {
        var text = reader.Text("sha256", 64);
        if (reader.Fault is null && !FileId.IsSha256(text))
            reader.Fail("sha256 is not 64 hexadecimal digits");
        return text;
    }
}
