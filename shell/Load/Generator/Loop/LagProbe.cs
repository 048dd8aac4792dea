using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Measures how long a response that is already there waits to be read.</summary>
/// <remarks>The kernel makes this timer readable every 10 ms, also while the processors are busy, and it
/// queues behind the responses that came before. What it waits for is what they wait for.</remarks>
internal sealed class LagProbe(ILoadHost host) : IDisposable
{
    private const long IntervalNanoseconds = 10_000_000;

    // Of a stop longer than this, the rest tells nothing new.
    private const long SamplesMax = 10_000;

    private readonly IEventTimer _timer = host.Sockets.NewTimer();
    private long _due;

    public int Descriptor => _timer.Descriptor;

    /// <summary>Rings from now on, as there is somebody to hear it.</summary>
    public void Begin()
    {
        _due = host.Nanoseconds + IntervalNanoseconds;
        _timer.Set(_due, IntervalNanoseconds);
    }

    /// <summary>Records how late each ring is heard.</summary>
    public void Read(LoadMachine machine, long now)
    {
        var rings = _timer.ReadRings();
        for (var i = 0L; i < Math.Min(rings, SamplesMax); i++)
            machine.OnLag(new Duration(now - _due - (i * IntervalNanoseconds)));
        _due += rings * IntervalNanoseconds;
    }

    public void Dispose() => _timer.Dispose();
}
