namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>Counters of processor time, in nanoseconds.</summary>
/// <param name="Own">What this process has used.</param>
/// <param name="Processors">How many it may run on.</param>
/// <param name="Idle">Of these together; null if the system does not tell.</param>
/// <param name="Quota">The cores of the tightest control group around it, and what that has used; null
/// without a limit.</param>
internal readonly record struct CpuTimes(
    long Own, int Processors, long? Idle = null, (double Cores, long Used)? Quota = null)
{
    /// <summary>The runtime's own count misses the quota of an outer group.</summary>
    public int UsableProcessors =>
        (int)Math.Min(Environment.ProcessorCount, Math.Ceiling(Quota?.Cores ?? int.MaxValue));

    /// <summary>What every system tells.</summary>
    public static CpuTimes OfRuntime() =>
        new(Environment.CpuUsage.TotalTime.Ticks * TimeSpan.NanosecondsPerTick, Environment.ProcessorCount);

    /// <summary>By the processors or by the quota, whichever has less room.</summary>
    public (double Own, double Idle, double Others) CoresSince(CpuTimes before, double nanoseconds)
    {
        var own = (Own - before.Own) / nanoseconds;
        var (all, idle) = ((double)Processors, (Idle - before.Idle) / nanoseconds ?? Processors - own);
        if (Quota?.Cores - ((Quota?.Used - before.Quota?.Used) / nanoseconds) is { } rest && rest < idle)
            (all, idle) = (Quota!.Value.Cores, rest);
        return (own, idle, all - own - idle);
    }
}
