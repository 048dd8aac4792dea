using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>What every part of a node's transport shares.</summary>
internal sealed record TransportContext(
    NodeId Self,
    TransportOptions Options,
    IMailbox<NodeInput> Mailbox,
    OpenSockets Sockets,
    TransportMetrics Metrics,
    TimeProvider Time,
    ILogger Logger)
{
    private readonly TaskCompletionSource _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Fails with the first fault of ours, or an <see cref="IdTakenException"/>; ends with nothing
    /// else.</summary>
    public Task Failure => _failure.Task;

    public PeerIds Ids => LazyInitializer.EnsureInitialized(ref field, () => new PeerIds(this));

    public void Fail(Exception failure) => _failure.TrySetException(failure);

    /// <summary>Does work that expects every fault of the network, and reports any other.</summary>
    public async Task GuardAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception e)
        {
            Fail(e);
        }
    }

    /// <summary>Empties a queue, and tells the node of each call in it that it never left.</summary>
    /// <returns>Whether other messages were lost.</returns>
    public bool DropQueue(NodeId peer, SendQueue queue)
    {
        var batch = queue.Take();
        foreach (var call in batch.Calls) Mailbox.Signal(new NodeInput.SendFailed(peer, call));
        var hasOthers = batch.Messages > batch.Calls.Count;
        queue.Return(batch);
        return LogDrops(peer, queue) || hasOthers;
    }

    /// <summary>Tells the node that a peer may have missed messages.</summary>
    public void ReportLoss(NodeId peer) => Mailbox.Signal(new NodeInput.PeerLost(peer));

    /// <summary>Tells the node that its peer was too slow for it, when it was.</summary>
    public void TellDrops(NodeId peer, SendQueue queue)
    {
        if (LogDrops(peer, queue)) ReportLoss(peer);
    }

    private bool LogDrops(NodeId peer, SendQueue queue)
    {
        var drops = queue.TakeDrops();
        if (drops.Messages == 0) return false;
        ShellLog.PeerTooSlow(Logger, Self, peer, drops.Messages, drops.Bytes);
        Metrics.Dropped(drops.Messages);
        return true;
    }
}
