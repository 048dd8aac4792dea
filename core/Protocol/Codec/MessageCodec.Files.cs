using System.Diagnostics;
using Hyperscale.Det.Files;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Protocol.Codec;

public static partial class MessageCodec
{
    private static void WriteOfFile(FieldWriter writer, ClientRequest request)
    {
        switch (request)
        {
            case ClientRequest.KeepFile keep:
                writer.Packed((ulong)RequestKind.KeepFile);
                writer.Nested(1, keep.File, FileMessage.WriteId);
                writer.Number(2, keep.Offset);
                writer.Bytes(3, keep.Piece.Span);
                break;
            case ClientRequest.FindFile find:
                writer.Packed((ulong)RequestKind.FindFile);
                writer.Text(1, find.Sha256);
                break;
            default:
                throw new UnreachableException($"unhandled {request}");
        }
    }

    private static ClientRequest.KeepFile? ReadKeepFile(ref FieldReader reader)
    {
        var file = default(FileId);
        var offset = 0L;
        byte[] piece = [];
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: file = reader.Nested("file", FileMessage.ReadId); break;
                case 2: offset = reader.Number("offset", 0, FileLimits.BytesMax); break;
                case 3: piece = reader.Bytes("piece", FileLimits.PieceBytes).ToArray(); break;
                default: break;
            }
        }

        reader.Require(1, "file");
        reader.Require(2, "offset");
        reader.Require(3, "piece");
        if (file.IsArchive) reader.Fail("file is an archive file; only files of jobs are allowed");
        return reader.Fault is null ? new ClientRequest.KeepFile(file, offset, piece) : null;
    }

    private static ClientRequest.FindFile? ReadFindFile(ref FieldReader reader)
    {
        var sha256 = "";
        while (reader.Next(out var field))
            if (field == 1) sha256 = FileMessage.ReadSha256(ref reader);

        reader.Require(1, "sha256");
        return reader.Fault is null ? new ClientRequest.FindFile(sha256) : null;
    }

    private static void Write(FieldWriter writer, ClientResponse.FileHeld held)
    {
        writer.Packed((ulong)ResponseKind.FileHeld);
        writer.Number(1, held.Bytes);
        writer.Flag(2, held.IsKept);
    }

    private static ClientResponse.FileHeld? ReadFileHeld(ref FieldReader reader)
    {
        var (bytes, isKept) = (0L, false);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: bytes = reader.Number("bytes", 0, FileLimits.BytesMax); break;
                case 2: isKept = reader.Flag("isKept"); break;
                default: break;
            }
        }

        reader.Require(1, "bytes");
        reader.Require(2, "isKept");
        return reader.Fault is null ? new ClientResponse.FileHeld(bytes, isKept) : null;
    }
}
