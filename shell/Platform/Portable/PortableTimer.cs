using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>A timer that is only arithmetic: its queue ends the wait when it is due.</summary>
internal sealed class PortableTimer : Watchable, IEventTimer
{
    private readonly Descriptors<Watchable> _open;
    private long _next = long.MaxValue;
    private long _interval;

    public PortableTimer(Descriptors<Watchable> open) => (_open, Descriptor) = (open, open.Add(this));

    public int Descriptor { get; }

    public override long Due => _next;

    public void Set(long at, long interval = 0)
    {
        (_next, _interval) = (at, interval);
        TellQueue();
    }

    public long ReadRings()
    {
        var late = StopwatchClock.Nanoseconds - _next;
        if (late < 0) return 0;
        var rings = _interval == 0 ? 1 : 1 + (late / _interval);
        _next = _interval == 0 ? long.MaxValue : _next + (rings * _interval);
        return rings;
    }

    public override DescriptorEvents Look() =>
        StopwatchClock.Nanoseconds >= _next ? Watched & DescriptorEvents.Readable : DescriptorEvents.None;

    public override void Dispose()
    {
        _next = long.MaxValue;
        _open.Remove(Descriptor);
    }
}
