using System.Buffers;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>A body that outlasts its connection's buffer. A new array for each would cost more than most
/// queries.</summary>
internal readonly struct BodyCopy
{
    private readonly byte[] _buffer;

    public BodyCopy(ReadOnlySpan<byte> body)
    {
        _buffer = ArrayPool<byte>.Shared.Rent(body.Length);
        body.CopyTo(_buffer);
        Bytes = new ArraySegment<byte>(_buffer, 0, body.Length);
    }

    public ArraySegment<byte> Bytes { get; }

    public void Release() => ArrayPool<byte>.Shared.Return(_buffer);
}
