using Hyperscale.Det.Jobs;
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
            $"{"",-10}{"MB",5}{"longest step ms",17}{"without GC",12}{"bytes a job",13}{"in its ledger",15}");
        Measure("warm-up", int.MaxValue);
        Measure("at once", int.MaxValue);
        goals.Speed("5 ms", Measure("in steps", GateConfig.Default.SnapshotStepBytes) <= 5);
        return goals.ExitCode;
    }

    private static double Measure(string name, int stepBytes)
    {
        var empty = GC.GetTotalMemory(forceFullCollection: true);
        var gate = new LoneGate(GateConfig.Default with { SnapshotStepBytes = stepBytes });
        gate.Submit(Jobs, Duration.FromMicroseconds(100));
        var bytes = (GC.GetTotalMemory(forceFullCollection: true) - empty) / Jobs;
        Invariant.Holds(gate.Ledger.LiveCount == Jobs);
        gate.TakeSnapshot();
        Console.WriteLine(
            $"{name,-10}{gate.Snapshot.Length / 1e6,5:F0}{gate.LongestMs,17:F1}"
            + $"{gate.LongestWithoutGcMs,12:F1}{bytes,13}{BytesOfJobIn(gate.Ledger),15}");
        return gate.LongestMs;
    }

    /// <summary>Without what only the leader of its group keeps.</summary>
    private static long BytesOfJobIn(JobLedger ledger)
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var copy = new JobLedger(1);
        for (var group = 0; group < LoneGate.Topology.LedgerGroups; group++)
            Invariant.Holds(copy.TryRestore(group, ledger.Encode(group), out _));
        return (GC.GetTotalMemory(forceFullCollection: true) - before) / copy.Count;
    }
}
