using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>The loops of one thread. They share its event queue, so one wait serves them all.</summary>
/// <param name="all">The loops of the whole load, by their index.</param>
internal sealed class LoopGroup(ILoadHost host, LoadLoop[] all, bool mayPoll) : IDisposable
{
    private readonly List<LoadLoop> _loops = [];

    // All that had come by then is read, so only earlier deadlines have passed.
    private long _polled;

    // When the current round through all sockets began, and how many events it can still take.
    private long _roundBegan;
    private int _roundLeft;

    // During a turn it is negative: the start of that turn is subtracted, so one read gets both.
    private long _busy;

    public IEventQueue Queue { get; } = host.Sockets.NewQueue(mayPoll);

    /// <summary>A loop leaves its group when it ends.</summary>
    public bool IsEmpty => _loops.Count == 0;

    /// <summary>How long it has had work, in nanoseconds. Any thread can read it.</summary>
    public long Busy => Volatile.Read(ref _busy) is var busy && busy >= 0 ? busy : busy + host.Nanoseconds;

    public void Add(LoadLoop loop)
    {
        _loops.Add(loop);
        loop.MoveTo(Queue);
        // No wait of this group has looked at the new sockets.
        (_polled, _roundLeft) = (0, 0);
    }

    /// <returns>False if the loop has ended.</returns>
    public bool Remove(LoadLoop loop)
    {
        if (!_loops.Remove(loop)) return false;
        loop.MoveTo(null);
        return true;
    }

    /// <summary>Does what is due. Returns until when it wants to <see cref="Wait"/>; null once it has no
    /// loop left.</summary>
    public long? Prepare()
    {
        var first = long.MaxValue;
        for (var i = _loops.Count - 1; i >= 0; i--)
        {
            if (_loops[i].Prepare(_polled) is { } until) first = Math.Min(first, until);
            else Remove(_loops[i]);
        }

        if (!IsEmpty) return first;
        Rest(host.Nanoseconds);
        return null;
    }

    /// <summary>Waits for events, at most until an instant, and handles them.</summary>
    public void Wait(long until)
    {
        var began = host.Nanoseconds;
        Rest(began);
        var count = Queue.Wait(until, began);
        NotePoll(began, count);
        // Whatever the events tell of had happened by now, however long it takes to read it all.
        var now = host.Nanoseconds;
        Volatile.Write(ref _busy, _busy - now);
        // Nothing goes on that slept past its lease; the probe ends each wait soon enough to see it end.
        if (all[0].IsOutOfLease) return;
        for (var i = 0; i < count; i++)
        {
            var (key, events) = Queue[i];
            if (key >= 0) all[LoadLoop.IndexIn(key)].Handle(key, events, now);
        }
    }

    public void Dispose() => Queue.Dispose();

    private void Rest(long now)
    {
        if (_busy < 0) Volatile.Write(ref _busy, _busy + now);
    }

    // One wait tells only so many events, in turn. So a socket is read after as many as there are sockets.
    private void NotePoll(long began, int count)
    {
        if (_roundLeft <= 0)
        {
            (_roundBegan, _roundLeft) = (began, 0);
            foreach (var loop in _loops) _roundLeft += loop.DescriptorsMax;
        }

        _roundLeft = count == 0 ? 0 : _roundLeft - count;
        if (_roundLeft <= 0) _polled = count == 0 ? began : _roundBegan;
    }
}
