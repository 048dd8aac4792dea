using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>Collects what the groups of a node send within a step.</summary>
internal sealed class ReplicaSends
{
    private readonly SortedMap<(NodeId To, bool AfterPersist), List<GroupMessage>> _sends = [];

    public void Add(int group, VsrEffect.Send send)
    {
        var key = (send.To, send.AfterPersist);
        if (!_sends.TryGetValue(key, out var messages)) _sends.Add(key, messages = []);
        messages.Add(new GroupMessage(group, send.Message));
    }

    /// <summary>Sends all messages of a step to a node together, or in several parts if they are large. Drops
    /// messages that would wait for a full disk; they are sent again later.</summary>
    public void Flush(int bytesMax, bool isDiskFull, Outbox<ReplicaEffect> outbox)
    {
        foreach (var ((to, afterPersist), messages) in _sends)
        {
            if (afterPersist && isDiskFull) continue;
            var (first, bytes) = (0, 0L);
            for (var i = 0; i < messages.Count; i++)
            {
                var more = messages[i].CommandBytes;
                if (bytes > 0 && bytes + more > bytesMax)
                {
                    outbox.Emit(new ReplicaEffect.Send(to, messages[first..i], afterPersist));
                    (first, bytes) = (i, 0);
                }

                bytes += more;
            }

            outbox.Emit(new ReplicaEffect.Send(to, first == 0 ? messages : messages[first..], afterPersist));
        }

        _sends.Clear();
    }
}
