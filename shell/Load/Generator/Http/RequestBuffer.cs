namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>Where a user writes its requests. It refers to long parts of a body, and copies only the rest.
/// </summary>
internal sealed class RequestBuffer
{
    // For less, a copy is cheaper than one more system call.
    private const int SharedBytesMin = 16 * 1024;

    private SharedPart[] _shared = [];
    private int _count;

    public ByteBuffer Own { get; } = new();

    public RequestBytes Written => new(Own.Written, _shared.AsMemory(0, _count));

    public void Clear()
    {
        Own.Clear();
        _count = 0;
    }

    /// <summary>Adds bytes that never change.</summary>
    public void Share(byte[] bytes)
    {
        if (bytes.Length < SharedBytesMin) Own.Add(bytes);
        else Add(new SharedPart(bytes, Own.Length));
    }

    /// <param name="skipped">So many of the first bytes are left out. They must be its own.</param>
    public void Add(RequestBytes bytes, int skipped = 0)
    {
        foreach (var part in bytes.Shared.Span) Add(part with { At = Own.Length + part.At - skipped });
        Own.Add(bytes.Own.Span[skipped..]);
    }

    private void Add(SharedPart part)
    {
        if (_count == _shared.Length) Array.Resize(ref _shared, (2 * _count) + 1);
        _shared[_count++] = part;
    }
}
