namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>A long part of a body, such as a file, that all users send from the same memory.</summary>
/// <param name="At">How many of a request's own bytes come before it.</param>
internal readonly record struct SharedPart(byte[] Bytes, int At);

/// <summary>All bytes of a request: those that its user has written, and shared parts between them.</summary>
/// <param name="Own">Begins with the whole head.</param>
/// <param name="Shared">In their order.</param>
internal readonly record struct RequestBytes(ReadOnlyMemory<byte> Own, ReadOnlyMemory<SharedPart> Shared)
{
    public long Length
    {
        get
        {
            long length = Own.Length;
            foreach (var part in Shared.Span) length += part.Bytes.Length;
            return length;
        }
    }

    /// <summary>The bytes from a position on, as far as they lie together; empty at the end.</summary>
    public ReadOnlyMemory<byte> From(long position)
    {
        foreach (var (bytes, start) in Shared.Span)
        {
            if (position < start) return Own[(int)position..start];
            if (position < start + bytes.Length) return bytes.AsMemory((int)(position - start));
            position -= bytes.Length;
        }

        return Own[(int)position..];
    }

    /// <summary>A copy of the first bytes.</summary>
    public byte[] Start(long lengthMax)
    {
        var copy = new byte[Math.Min(Length, lengthMax)];
        for (var length = 0; length < copy.Length;)
        {
            var piece = From(length).Span;
            piece = piece[..Math.Min(piece.Length, copy.Length - length)];
            piece.CopyTo(copy.AsSpan(length));
            length += piece.Length;
        }

        return copy;
    }
}
