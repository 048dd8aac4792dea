namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>Reads another stream, and says whenever bytes arrive.</summary>
/// <remarks>The parser of events drops the comments by which a gate shows that it lives.</remarks>
internal sealed class HeardStream(Stream source, Action onHeard) : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        Heard(await source.ReadAsync(buffer, cancellationToken));

    public override int Read(byte[] buffer, int offset, int count) =>
        Heard(source.Read(buffer, offset, count));

    public override void Flush() => source.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private int Heard(int bytes)
    {
        if (bytes > 0) onHeard();
        return bytes;
    }
}
