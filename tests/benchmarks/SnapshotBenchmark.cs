using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Benchmarks;

/// <summary>How long a snapshot of many live jobs stops a gate's loop: in steps, and all at once.</summary>
internal sealed class SnapshotBenchmark : IBenchmark
{
    private const int Jobs = 99_000;

    public string Name => "snapshot";

    public string Summary => "the longest step of a gate that takes a snapshot of 99,000 jobs [--strict]";

    public int Run(string[] options)
    {
        var goals = new Goals(options);
        Console.WriteLine(
            $"{"",-10}{"gates",6}{"MB",5}{"longest step ms",17}{"without GC",12}{"bytes a job and gate",22}");
        var stepBytes = GateConfig.Default.SnapshotStepBytes;
        Measure("warm-up", gates: 1, int.MaxValue);
        Measure("at once", gates: 1, int.MaxValue);
        Measure("in steps", gates: 1, stepBytes);
        var (milliseconds, bytes) = Measure("in steps", gates: 3, stepBytes);
        goals.Speed("5 ms", milliseconds <= 5);
        goals.Bound("1 KiB", bytes <= 1024);
        return goals.ExitCode;
    }

    private static (double LongestMs, long Bytes) Measure(string name, int gates, int stepBytes)
    {
        var empty = GC.GetTotalMemory(forceFullCollection: true);
        var cluster = new VirtualGates(GateConfig.Default with { SnapshotStepBytes = stepBytes }, gates);
        cluster.Submit(Jobs, Duration.FromMicroseconds(100));
        var bytes = (GC.GetTotalMemory(forceFullCollection: true) - empty) / Jobs / gates;
        Invariant.Holds(cluster.Ledger.LiveCount == Jobs);
        cluster.TakeSnapshot();
        Console.WriteLine(
            $"{name,-10}{gates,6}{cluster.Snapshot.Length / 1e6,5:F0}{cluster.LongestMs,17:F1}"
            + $"{cluster.LongestWithoutGcMs,12:F1}{bytes,22}");
        return (cluster.LongestMs, bytes);
    }
}
