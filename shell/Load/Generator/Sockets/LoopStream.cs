using System.Threading.Tasks.Sources;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>A stream for libraries that run on an event loop: a read that has to wait goes on within the call
/// in which the loop ends it. Writes never wait.</summary>
internal abstract class LoopStream : Stream, IValueTaskSource<int>
{
    private ManualResetValueTaskSourceCore<int> _read;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    protected bool IsReading { get; private set; }

    /// <summary>Where a read that waits wants its bytes.</summary>
    protected Memory<byte> Target { get; private set; }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _read.OnCompleted(continuation, state, token, flags);

    /// <summary>Begins a read that waits.</summary>
    protected ValueTask<int> WaitFor(Memory<byte> target)
    {
        _read.Reset();
        (Target, IsReading) = (target, true);
        return new ValueTask<int>(this, _read.Version);
    }

    /// <param name="received">How many bytes came; 0 ends the stream.</param>
    protected void EndRead(int received)
    {
        (Target, IsReading) = (default, false);
        _read.SetResult(received);
    }

    /// <summary>Ends a read that waits, so that nobody holds on to it.</summary>
    protected override void Dispose(bool disposing)
    {
        if (disposing && IsReading) EndRead(0);
        base.Dispose(disposing);
    }
}
