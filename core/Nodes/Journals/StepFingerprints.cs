using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Nodes.Journals;

/// <summary>Takes the fingerprints that tell whether two steps were the same.</summary>
public sealed class StepFingerprints
{
    private readonly FieldWriter _writer = new();

    /// <summary>Takes time in proportion to the whole state.</summary>
    public static ulong OfState(INode node)
    {
        var fingerprint = new Fingerprint();
        node.AddTo(ref fingerprint);
        return fingerprint.Value;
    }

    public ulong OfInput(NodeInput input)
    {
        var fingerprint = new Fingerprint();
        _writer.Clear();
        InputFields.Write(_writer, input);
        fingerprint.Add(_writer.Written);
        return fingerprint.Value;
    }

    /// <summary>Covers the order and every byte of the effects. Telemetry counts only by its kind.</summary>
    public ulong OfEffects(Outbox<NodeEffect> effects)
    {
        var fingerprint = new Fingerprint();
        for (var i = 0; i < effects.Count; i++)
        {
            _writer.Clear();
            Add(effects[i], ref fingerprint);
            fingerprint.Add(_writer.Written);
        }

        return fingerprint.Value;
    }

    private void Add(NodeId peer, Message message)
    {
        _writer.Text(1, peer.Name);
        MessageCodec.WriteField(_writer, 2, message);
    }

    private void Add(NodeEffect effect, ref Fingerprint fingerprint)
    {
        _writer.Text(1, effect.GetType().Name);
        switch (effect)
        {
            case NodeEffect.Send send:
                fingerprint.Add((long)send.Barrier);
                Add(send.To, send.Message);
                break;
            case NodeEffect.SendDatagram datagram:
                Add(datagram.To, datagram.Message);
                break;
            case NodeEffect.Reply reply:
                fingerprint.Add((long)reply.Barrier);
                MessageCodec.Encode(new Message.ClientAnswer(reply.RequestId, reply.Response), _writer);
                break;
            case NodeEffect.Append append:
                fingerprint.Add(append.Record.Payload.Span);
                break;
            case NodeEffect.Snapshot snapshot:
                fingerprint.Add(snapshot.Lsn);
                fingerprint.Add(snapshot.State.Span);
                break;
            case NodeEffect.UseFile { Order: FileEffect.WritePiece write }:
                write.File.AddTo(ref fingerprint);
                fingerprint.Add(write.Offset);
                fingerprint.Add(write.Piece.Span);
                break;
            case NodeEffect.StartWorkload start:
                fingerprint.Add(start.MemoryLimit ?? -1);
                AttemptKey.Write(_writer, start.Attempt);
                WorkflowSpecFields.Write(_writer, start.Workflow);
                break;
            case NodeEffect.Emit emit:
                _writer.Text(2, emit.Event.GetType().Name);
                break;
            default:
                // The others have no lists or bytes, so their text is complete.
                _writer.Text(2, effect.ToString());
                break;
        }
    }
}
