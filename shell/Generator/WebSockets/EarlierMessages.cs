using System.Diagnostics.CodeAnalysis;

namespace Hyperscale.Det.Shell.Generator.WebSockets;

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
        while (_bytes > BytesMax && _messages.Count > 1) TryTake(out _);
    }

    public bool TryTake([NotNullWhen(true)] out byte[]? message)
    {
        if (!_messages.TryDequeue(out message)) return false;
        _bytes -= message.Length;
        return true;
    }

    public void Clear()
    {
        _messages.Clear();
        _bytes = 0;
    }
}
