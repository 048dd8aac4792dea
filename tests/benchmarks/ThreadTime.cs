namespace Hyperscale.Det.Benchmarks;

/// <summary>The CPU time of this thread. Other processes on the machine do not add to it.</summary>
internal static class ThreadTime
{
    private const int ThreadClock = 3;

    public static TimeSpan Now()
    {
        var time = new long[2];
        if (CLibrary.ReadClock(ThreadClock, time) != 0)
            throw new InvalidOperationException("clock_gettime failed");
        return TimeSpan.FromSeconds(time[0]) + TimeSpan.FromTicks(time[1] / TimeSpan.NanosecondsPerTick);
    }
}
