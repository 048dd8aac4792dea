namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>Gives a body to one of the runtime's unpackers, and notices if that wants more than there is. The
/// unpackers themselves take a cut body for a whole one.</summary>
/// <param name="isGzip">After a whole body, the unpacker of gzip asks for a second one. It then gets bytes
/// that begin none.</param>
internal sealed class EncodedStream(ReadOnlyMemory<byte> body, bool isGzip) : Stream
{
    private ReadOnlyMemory<byte> _rest = body;

    /// <summary>Whether the unpacker has asked for bytes after the last one.</summary>
    public bool HasEnded { get; private set; }

    public bool IsCut { get; private set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        if (_rest.IsEmpty)
        {
            IsCut = HasEnded || !isGzip;
            HasEnded = true;
            if (IsCut) return 0;
            buffer[offset] = 0xFF;
            return 1;
        }

        count = Math.Min(count, _rest.Length);
        _rest.Span[..count].CopyTo(buffer.AsSpan(offset));
        _rest = _rest[count..];
        return count;
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
