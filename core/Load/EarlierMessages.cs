namespace Hyperscale.Det.Load;

/// <summary>Messages that came while no step waited for one. If they are too long together, the oldest are
/// forgotten.</summary>
internal sealed class EarlierMessages
{
    private const int BytesMax = 64 * 1024;

    private readonly Queue<byte[]> _messages = new();
    private int _bytes;

    public void Add(ReadOnlySpan<byte> message)
    {
        _messages.Enqueue(message.ToArray());
        _bytes += message.Length;
        while (_bytes > BytesMax && _messages.Count > 1) Take();
    }

    /// <summary>The oldest; null if there is none.</summary>
    public byte[]? Take()
    {
        if (_messages.TryDequeue(out var message)) _bytes -= message.Length;
        return message;
    }

    public void Clear()
    {
        _messages.Clear();
        _bytes = 0;
    }
}
