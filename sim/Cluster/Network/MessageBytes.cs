using System.Buffers.Binary;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>An encoded message in its frame, with a checksum.</summary>
public readonly struct MessageBytes
{
    private const int CrcAt = 4;

    private readonly byte[] _frame;

    private MessageBytes(byte[] frame) => _frame = frame;

    public int Length => _frame.Length;

    internal ReadOnlySpan<byte> Span => _frame;

    public uint Checksum => BinaryPrimitives.ReadUInt32LittleEndian(_frame.AsSpan(CrcAt));

    /// <param name="writer">Reused for all messages.</param>
    public static MessageBytes Of(Message message, FieldWriter writer)
    {
        writer.Clear();
        MessageCodec.Encode(message, writer);
        var frame = new byte[Frame.HeaderBytes + writer.Length];
        Frame.Write(writer.Written, frame);
        return new MessageBytes(frame);
    }

    /// <summary>A copy with one changed bit.</summary>
    public MessageBytes Corrupted(ulong draw)
    {
        var frame = _frame.AsSpan().ToArray();
        var bit = (int)(draw % (ulong)(frame.Length * 8));
        frame[bit / 8] ^= (byte)(1 << (bit % 8));
        return new MessageBytes(frame);
    }

    /// <summary>Decodes the message; false if the frame is damaged.</summary>
    /// <exception cref="InvariantViolationException">The frame is intact but its message cannot be decoded,
    /// which is a bug.</exception>
    public bool TryDecode(out Message message, WireCache? cache = null)
    {
        message = null!;
        var frame = Frame.Read(_frame);
        if (frame.Verdict != FrameVerdict.Complete) return false;
        var reader = new FieldReader(frame.Payload) { Cache = cache };
        var isReadable = MessageCodec.TryRead(reader, out var read, out var fault);
        if (!isReadable) throw new InvariantViolationException(fault, nameof(MessageCodec), 0);
        message = read!;
        return true;
    }
}
