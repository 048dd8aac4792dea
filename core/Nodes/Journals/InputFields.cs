using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;

namespace Hyperscale.Det.Nodes.Journals;

/// <summary>Encodes every input of a node: its kind, then the fields that it declares.</summary>
internal static class InputFields
{
    public static void Write(FieldWriter writer, NodeInput input)
    {
        switch (input)
        {
            case NodeInput.FileUsed { Told: FileInput.Stored stored }:
                FileInput.Stored.Write(As(InputKind.FileStored), stored);
                break;
            case NodeInput.FileUsed { Told: FileInput.Lost lost }:
                FileInput.Lost.Write(As(InputKind.FileLost), lost);
                break;
            case NodeInput.FileUsed { Told: FileInput.PieceRead read }:
                FileInput.PieceRead.Write(As(InputKind.PieceRead), read);
                break;
            case NodeInput.ClientRequested asked:
                var call = new Message.ClientCall(asked.RequestId, 0, asked.Request);
                MessageCodec.WriteField(As(InputKind.ClientRequested), 1, call);
                break;
            default:
                var declared = NodeInput.KindOf(input);
                NodeInput.WriteFields(As(declared), declared, input);
                break;
        }

        FieldWriter As(InputKind kind)
        {
            writer.Packed((ulong)kind);
            return writer;
        }
    }

    public static NodeInput? Read(ref FieldReader reader)
    {
        var kind = (InputKind)reader.Leading("kind of input");
        var input = kind switch
        {
            InputKind.FileStored => Wrap(FileInput.Stored.Read(ref reader)),
            InputKind.FileLost => Wrap(FileInput.Lost.Read(ref reader)),
            InputKind.PieceRead => Wrap(FileInput.PieceRead.Read(ref reader)),
            InputKind.ClientRequested
                when MessageCodec.ReadField(ref reader.At(1), "message") is Message.ClientCall call =>
                new NodeInput.ClientRequested(call.CallId, call.Request),
            _ => NodeInput.ReadFields(ref reader, kind),
        };
        if (input is null) reader.Fail($"is of unknown kind {(int)kind}");
        return input;

        static NodeInput? Wrap(FileInput? file) => file is null ? null : new NodeInput.FileUsed(file);
    }
}
