namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>A connection that a peer opened, as the way to send to that peer.</summary>
/// <remarks>It carries at most one queue, until it ends.</remarks>
internal sealed class InboundConnection(PeerSession session)
{
    private readonly TaskCompletionSource<SendQueue?> _queue =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public PeerSession Session => session;

    /// <summary>The queue to send from, once there is one; null if none will come.</summary>
    public Task<SendQueue?> Queue => _queue.Task;

    /// <summary>Ends when the connection has ended and no longer uses the queue.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Whether it can still take a queue.</summary>
    public bool IsFree => !_queue.Task.IsCompleted;

    /// <summary>Has the connection send from a queue; false if it is too late for that.</summary>
    public bool TryUse(SendQueue queue) => _queue.TrySetResult(queue);

    /// <summary>Takes no queue from now on; false if it has one.</summary>
    public bool TryWithdraw() => _queue.TrySetResult(null);

    public void End()
    {
        TryWithdraw();
        _ended.SetResult();
    }
}
