using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.WebSockets;

/// <summary>What came over a connection, as the stream from which frames are read.</summary>
/// <param name="send">Takes all bytes of a frame at once.</param>
internal sealed class FrameStream(Action<ReadOnlyMemory<byte>> send) : LoopStream
{
    private ReadOnlyMemory<byte> _received;

    /// <summary>Gives it bytes, which stay as they are until all of them are read.</summary>
    public void Feed(ReadOnlyMemory<byte> bytes)
    {
        Invariant.Holds(_received.IsEmpty);
        _received = bytes;
        if (IsReading && !bytes.IsEmpty) EndRead(Take(Target.Span));
    }

    public override ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        // An empty read asks whether there is something; the read that follows waits for it.
        buffer.IsEmpty || !_received.IsEmpty ? new ValueTask<int>(Take(buffer.Span)) : WaitFor(buffer);

    public override ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        send(buffer);
        return ValueTask.CompletedTask;
    }

    private int Take(Span<byte> target)
    {
        var taken = _received.Span[..Math.Min(target.Length, _received.Length)];
        taken.CopyTo(target);
        _received = _received[taken.Length..];
        return taken.Length;
    }
}
