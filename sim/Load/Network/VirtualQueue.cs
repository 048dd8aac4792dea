using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>A socket or a timer, which a queue can watch.</summary>
internal abstract class Watchable
{
    public VirtualQueue? Queue { get; set; }

    public DescriptorEvents Watched { get; set; }

    public long Key { get; set; }

    /// <summary>What a wait would tell. Nobody needs to ask for errors.</summary>
    public DescriptorEvents Told => Ready & (Watched | DescriptorEvents.Failed | DescriptorEvents.HungUp);

    protected abstract DescriptorEvents Ready { get; }

    /// <summary>It may have become ready.</summary>
    protected void Notify() => Queue?.Notice(this);
}

/// <summary>Tells events as epoll does: in the order in which they came, and again until their reason is
/// gone.</summary>
/// <remarks>It never waits. The world gives a loop its turn when it <see cref="HasEvents"/>, or when the time
/// that the loop has named is over.</remarks>
internal sealed class VirtualQueue(VirtualSockets sockets, Processor processor) : IEventQueue
{
    private const int EventsMax = 256;

    private readonly List<Watchable> _ready = [];
    private readonly List<(long Key, DescriptorEvents Events)> _told = [];
    private bool _isWoken;

    public bool HasEvents
    {
        get
        {
            _ready.RemoveAll(static one => one.Queue is null || one.Told == DescriptorEvents.None);
            return _isWoken || _ready.Count > 0;
        }
    }

    public (long Key, DescriptorEvents Events) this[int index] => _told[index];

    public void Watch(int descriptor, DescriptorEvents events, long key)
    {
        Invariant.Holds(sockets[descriptor].Queue is null);
        sockets[descriptor].Queue = this;
        Change(descriptor, events, key);
    }

    public void Change(int descriptor, DescriptorEvents events, long key)
    {
        sockets.Call(usesSocket: false);
        var watched = sockets[descriptor];
        Invariant.Holds(watched.Queue == this);
        (watched.Watched, watched.Key) = (events, key);
        Notice(watched);
    }

    public void Forget(int descriptor)
    {
        Invariant.Holds(sockets[descriptor].Queue == this);
        sockets[descriptor].Queue = null;
        _ready.Remove(sockets[descriptor]);
    }

    public void Notice(Watchable watched)
    {
        if (watched.Told != DescriptorEvents.None && !_ready.Contains(watched)) _ready.Add(watched);
    }

    // A name has changed, for which requests may have waited. The turn under way may see that too.
    public void Wake()
    {
        _isWoken = true;
        processor.Turn?.ResumesRequests = true;
    }

    public int Wait(long until, long now)
    {
        sockets.Call(usesSocket: false);
        _told.Clear();
        if (!HasEvents) return 0;
        if (_isWoken)
        {
            _told.Add((-1, DescriptorEvents.Readable));
            processor.Turn?.ResumesRequests = true;
        }

        _isWoken = false;
        var told = _ready[..Math.Min(_ready.Count, EventsMax)];
        foreach (var one in told) _told.Add((one.Key, one.Told));
        // Those that were not told come first next time.
        _ready.RemoveRange(0, told.Count);
        _ready.AddRange(told);
        return _told.Count;
    }

    public void Dispose() => _ready.Clear();
}
