using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>What a <see cref="PortableQueue"/> can watch.</summary>
internal abstract class Watchable : IDisposable
{
    private PortableQueue? _queue;

    public PortableQueue? Queue => Volatile.Read(ref _queue);

    public long Key { get; private set; }

    /// <summary>Whether its queue looks at it in the next wait.</summary>
    public bool IsListed { get; set; }

    /// <summary>The instant at which it has events without telling of them.</summary>
    public virtual long Due => long.MaxValue;

    protected DescriptorEvents Watched { get; private set; }

    public void WatchBy(PortableQueue? queue, DescriptorEvents events, long key)
    {
        (Watched, Key) = (events, key);
        // Either the queue's next look sees a change, or the thread that made it sees the queue.
        Interlocked.Exchange(ref _queue, queue);
    }

    /// <summary>Its watched events. If it has none, it tells its queue when that may have changed.</summary>
    public abstract DescriptorEvents Look();

    public abstract void Dispose();

    /// <summary>From any thread, after the change.</summary>
    protected void TellQueue()
    {
        Interlocked.MemoryBarrier();
        Queue?.Tell(this);
    }
}
