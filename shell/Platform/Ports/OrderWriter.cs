namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>Writes a worker's orders to a workload's process, so that the worker never waits for it.
/// </summary>
/// <remarks>A process that stands still reads nothing. So an order replaces a waiting one with the same first
/// byte: only a few orders wait, and the latest of each kind arrives.</remarks>
internal sealed class OrderWriter : IDisposable
{
    private readonly Stream _pipe;
    private readonly List<byte[]> _waiting = [];
    private bool _isDisposed;

    /// <param name="pipe">This closes it.</param>
    public OrderWriter(Stream pipe)
    {
        _pipe = pipe;
        new Thread(WriteWaiting) { IsBackground = true, Name = "orders" }.Start();
    }

    /// <summary>Waits until the pipe has taken the order. Call it before <see cref="Add"/>.</summary>
    public void WriteFirst(byte[] order) => UnlessEnded(() => Write(order));

    public void Add(byte[] order)
    {
        lock (_waiting)
        {
            _waiting.RemoveAll(earlier => earlier[0] == order[0]);
            _waiting.Add(order);
            Monitor.Pulse(_waiting);
        }
    }

    public void Dispose()
    {
        lock (_waiting)
        {
            _isDisposed = true;
            Monitor.Pulse(_waiting);
        }
    }

    private void WriteWaiting() => UnlessEnded(() =>
    {
        using (_pipe)
        {
            while (Next() is { } order) Write(order);
        }
    });

    private byte[]? Next()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && !_isDisposed) Monitor.Wait(_waiting);
            if (_waiting.Count == 0) return null;
            var order = _waiting[0];
            _waiting.RemoveAt(0);
            return order;
        }
    }

    private void Write(byte[] order)
    {
        _pipe.Write(order);
        _pipe.Flush();
    }

    private static void UnlessEnded(Action write)
    {
        try
        {
            write();
        }
        // The process has ended, and the thread that reads its reports is about to learn so.
        catch (IOException)
        {
        }
    }
}
