using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>Bytes that grow, and are used again.</summary>
internal sealed class ByteBuffer : IBufferWriter<byte>
{
    private const int BytesMin = 256;

    private byte[] _bytes = [];

    public int Length { get; private set; }

    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, Length);

    public void Clear() => Length = 0;

    /// <summary>Forgets what comes after a length.</summary>
    public void CutTo(int length) => Length = length;

    public void Add(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Room(bytes.Length));
        Length += bytes.Length;
    }

    public void Add(string text)
    {
        var room = Room(Encoding.UTF8.GetMaxByteCount(text.Length));
        Length += Encoding.UTF8.GetBytes(text, room);
    }

    public void Add(long number)
    {
        _ = number.TryFormat(
            Room(20), out var written, provider: System.Globalization.CultureInfo.InvariantCulture);
        Length += written;
    }

    public void Advance(int count) => Length += count;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        _ = Room(Math.Max(sizeHint, 1));
        return _bytes.AsMemory(Length);
    }

    private Span<byte> Room(int bytes)
    {
        if (_bytes.Length - Length < bytes)
            Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, Math.Max(BytesMin, Length + bytes)));
        return _bytes.AsSpan(Length);
    }
}
