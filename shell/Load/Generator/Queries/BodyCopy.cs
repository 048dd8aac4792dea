using System.Buffers;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>A body that outlasts its connection's buffer. A new array for each would cost more than most
/// queries.</summary>
internal readonly struct BodyCopy
{
    public BodyCopy(ReadOnlySpan<byte> body)
    {
        Bytes = new ArraySegment<byte>(ArrayPool<byte>.Shared.Rent(body.Length), 0, body.Length);
        body.CopyTo(Bytes);
    }

    public ArraySegment<byte> Bytes { get; }

    public void Release() => ArrayPool<byte>.Shared.Return(Bytes.Array!);
}
