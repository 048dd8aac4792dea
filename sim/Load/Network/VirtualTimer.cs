using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>Rings as a timerfd does: it counts its rings until they are read.</summary>
internal sealed class VirtualTimer(VirtualSockets sockets, Agenda agenda, int descriptor)
    : Watchable, IEventTimer
{
    private long _rings;

    // Rings of an earlier setting are still in the agenda.
    private int _setting;

    public int Descriptor => descriptor;

    protected override DescriptorEvents Ready =>
        _rings > 0 ? DescriptorEvents.Readable : DescriptorEvents.None;

    public void Set(long at, long interval = 0)
    {
        sockets.Call(usesSocket: false);
        var setting = ++_setting;
        _rings = 0;
        agenda.At(new Instant(at), Ring);

        void Ring()
        {
            if (setting != _setting) return;
            _rings++;
            Notify();
            if (interval > 0) agenda.At(new Instant(at += interval), Ring);
        }
    }

    public long ReadRings()
    {
        sockets.Call(usesSocket: false);
        var rings = _rings;
        _rings = 0;
        return rings;
    }

    public void Dispose()
    {
        _setting++;
        sockets.Free(descriptor);
    }
}
