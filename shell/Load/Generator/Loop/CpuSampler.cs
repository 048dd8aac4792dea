using Hyperscale.Det.Load;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Measures how busy the threads of a load and their machine are.</summary>
internal sealed class CpuSampler(ILoadHost host, IReadOnlyList<LoopGroup> groups)
{
    private CpuTimes _times = Os.Process.CpuTimes();
    private long _at = host.Nanoseconds;
    private long[] _busy = new long[groups.Count];

    /// <summary>Since the last sample.</summary>
    public CpuSample Take()
    {
        var (times, at, busy) = (_times, _at, _busy);
        (_times, _at, _busy) = (Os.Process.CpuTimes(), host.Nanoseconds, [.. groups.Select(one => one.Busy)]);
        var (own, idle, others) = _times.CoresSince(times, _at - at);
        var busiest = _busy.Zip(busy, (now, before) => now - before).Max();
        return new(own, idle, others, (double)busiest / (_at - at));
    }
}
