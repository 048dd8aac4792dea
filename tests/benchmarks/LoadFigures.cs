using System.Globalization;

namespace Hyperscale.Det.Benchmarks;

/// <summary>What a load generator reports of a few seconds.</summary>
internal sealed record LoadFigures(long Requests, double PerSecond)
{
    /// <summary>Null if the generator does not report it.</summary>
    public double? P50Ms { get; init; }

    /// <inheritdoc cref="P50Ms"/>
    public double? P99Ms { get; init; }

    public long Errors { get; init; }

    public long Dropped { get; init; }

    /// <summary>The share of requests that left more than 1 ms late.</summary>
    public double LateShare { get; init; }

    /// <summary>Of its process, including the start, for each request.</summary>
    public double CpuMicroseconds { get; private init; }

    /// <summary>Adds the processor time of the processes that run and end meanwhile.</summary>
    public static LoadFigures Measure(Func<LoadFigures> run)
    {
        var before = ChildrenTicks();
        var figures = run();
        const double MicrosecondsPerTick = 10_000;
        return figures with
        {
            CpuMicroseconds = (ChildrenTicks() - before) * MicrosecondsPerTick / figures.Requests,
        };
    }

    // Fields 16 and 17 of the process's own numbers (proc(5)); its name, in brackets, may have blanks.
    private static long ChildrenTicks()
    {
        var fields = File.ReadAllText("/proc/self/stat").Split(") ")[^1].Split(' ');
        return long.Parse(fields[13], CultureInfo.InvariantCulture)
            + long.Parse(fields[14], CultureInfo.InvariantCulture);
    }
}
