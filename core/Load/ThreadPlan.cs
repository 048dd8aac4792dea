using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load;

/// <summary>How the processors were used since the last sample, in cores.</summary>
/// <param name="Own">By this load.</param>
/// <param name="Idle">What it could have had too.</param>
/// <param name="Others">By other processes.</param>
/// <param name="Busiest">The share of the time in which its busiest thread had work.</param>
/// <param name="IsTargetLocal">Whether one of the other processes serves this load.</param>
public readonly record struct CpuSample(
    double Own, double Idle, double Others, double Busiest, bool IsTargetLocal = false);

/// <summary>Decides how many threads run the loops of a load: one for each of its <c>cores</c>, and more only
/// while the load needs them and processors are free.</summary>
/// <param name="threadsMax">Its loops or the processors, whichever are fewer.</param>
/// <param name="hasRate">A rate is known in advance and must not wait for a sample, so it begins with all
/// threads. Users need more threads when one is busy.</param>
public sealed class ThreadPlan(int cores, int threadsMax, bool hasRate, bool hasBudget = false)
{
    public static readonly Duration Interval = Duration.FromMilliseconds(100);

    private const double BusyMin = 0.7;

    // Less than this is the worker itself, and the system.
    private const double OthersMin = 0.5;

    // To move a loop costs two system calls for each connection, so a brief crowd moves none.
    private const int SamplesToShrink = 5;

    private readonly int _least = Math.Min(cores, threadsMax);

    // Users only get faster with most of a core. A rate takes any rest, because it drops load otherwise.
    private readonly double _idleMin = hasRate ? 0.1 : 0.5;

    private int _surplusSamples;

    public int Threads { get; private set; } = hasRate ? threadsMax : Math.Min(cores, threadsMax);

    public int ThreadsMax => threadsMax;

    /// <summary>Whether no sample can change it.</summary>
    public bool IsFixed => _least == threadsMax;

    /// <summary>Whether a thread may spend processor time to stay awake. A rate gains nothing by it, and it
    /// must cost neither the cores of others nor the workflow's own budget.</summary>
    public bool MayPoll(int thread) => !hasRate && !hasBudget && thread < cores;

    public void OnSample(CpuSample cpu)
    {
        var isCrowded = cpu.Idle < _idleMin && cpu.Others >= OthersMin;
        // A rate that gave way to its own target would drop load, and nobody would gain.
        var hasSurplus = hasRate
            ? isCrowded && cpu.Own > cores && !cpu.IsTargetLocal
            : isCrowded || (cpu.Busiest < BusyMin && 2 * cpu.Own < Threads - 1);
        _surplusSamples = hasSurplus ? Math.Min(_surplusSamples + 1, SamplesToShrink) : 0;
        if (_surplusSamples == SamplesToShrink)
            Threads = Math.Min(Threads - 1, (int)(isCrowded ? cpu.Own : (2 * cpu.Own) + 1));
        else if (cpu.Idle >= _idleMin && (hasRate || cpu.Busiest >= BusyMin))
            Threads += (int)(cpu.Idle - _idleMin) + 1;
        Threads = Math.Clamp(Threads, _least, threadsMax);
    }
}
