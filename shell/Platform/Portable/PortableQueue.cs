using System.Collections.Concurrent;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.Platform.Windows;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>An event queue that .NET's threads tell of sockets whose calls have ended.</summary>
/// <remarks>A wait looks only at those that have told, had events, or have a time. So idle connections cost
/// nothing.</remarks>
internal sealed class PortableQueue(Descriptors<Watchable> open) : IEventQueue
{
    private const long Millisecond = 1_000_000;

    // Each socket has at most two calls under way, which bounds it.
    private readonly ConcurrentQueue<Watchable> _told = new();

    // Calls can end after the queue, so it is never disposed.
    private readonly ManualResetEventSlim _signal = new(false, spinCount: 0);
    private readonly FineTimer? _timer = OperatingSystem.IsWindows() ? FineTimer.TryCreate() : null;
    private readonly List<Watchable> _listed = [];
    private readonly List<(long Key, DescriptorEvents Events)> _events = [];
    private int _isWoken;

    public (long Key, DescriptorEvents Events) this[int index] => _events[index];

    public void Watch(int descriptor, DescriptorEvents events, long key)
    {
        var item = open[descriptor];
        item.WatchBy(this, events, key);
        List(item);
    }

    public void Change(int descriptor, DescriptorEvents events, long key) => Watch(descriptor, events, key);

    public void Forget(int descriptor)
    {
        var item = open[descriptor];
        item.WatchBy(null, DescriptorEvents.None, -1);
        if (item.IsListed) _listed.Remove(item);
        item.IsListed = false;
    }

    public void Wake()
    {
        Interlocked.Exchange(ref _isWoken, 1);
        _signal.Set();
    }

    public void Tell(Watchable item)
    {
        _told.Enqueue(item);
        _signal.Set();
    }

    public int Wait(long until, long now)
    {
        _signal.Reset();
        var left = Math.Min(until, Look()) - now;
        if (Interlocked.Exchange(ref _isWoken, 0) == 1 || _events.Count > 0 || left <= 0)
            return _events.Count;
        var milliseconds = (int)Math.Min(((left - 1) / Millisecond) + 1, int.MaxValue);
        if (OperatingSystem.IsWindows() && _timer is not null) _timer.Wait(_signal.WaitHandle, milliseconds);
        else _signal.Wait(milliseconds);
        Look();
        return _events.Count;
    }

    public void Dispose()
    {
        _listed.Clear();
        _timer?.Dispose();
    }

    /// <summary>Collects the events; returns when the first timer is due.</summary>
    private long Look()
    {
        while (_told.TryDequeue(out var told))
            if (told.Queue == this) List(told);
        _events.Clear();
        var (kept, due) = (0, long.MaxValue);
        for (var i = 0; i < _listed.Count; i++)
        {
            var item = _listed[i];
            var events = item.Look();
            if (events != DescriptorEvents.None) _events.Add((item.Key, events));
            due = Math.Min(due, item.Due);
            item.IsListed = events != DescriptorEvents.None || item.Due != long.MaxValue;
            if (item.IsListed) _listed[kept++] = item;
        }

        _listed.RemoveRange(kept, _listed.Count - kept);
        return due;
    }

    private void List(Watchable item)
    {
        if (item.IsListed) return;
        item.IsListed = true;
        _listed.Add(item);
    }
}
