using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Measures what a cluster costs as it gets more workers.</summary>
internal sealed class GrowthBenchmark : IBenchmark
{
    private static readonly string Simulator = Path.GetFullPath(
        "../../../bin/Hyperscale.Det.Sim/release/hyperscale-sim", AppContext.BaseDirectory);

    public string Name => "growth";

    public string Summary =>
        "cost by size [--only simulated|processes|million] [--workers N]... [--program HYPERSCALE]";

    public int Run(string[] options)
    {
        var only = new Option<string>("--only").AcceptOnlyFromAmong("simulated", "processes", "million");
        var workers = new Option<byte[]>("--workers") { DefaultValueFactory = _ => [1, 10, 25] };
        var program = new Option<FileInfo>("--program").AcceptExistingOnly();
        var command = new RootCommand(Summary) { only, workers, program };
        command.SetAction(parsed => RunAsync(
            parsed.GetValue(only),
            parsed.GetValue(workers)!,
            parsed.GetValue(program)?.FullName ?? WorkloadProgram.Own.Path).GetAwaiter().GetResult());
        return command.Parse(options).Invoke();
    }

    private static async Task<int> RunAsync(string? only, byte[] workers, string program)
    {
        var goals = new Goals([]);
        using var owned = new OwnedDirectory(Directory.CreateTempSubdirectory("hyperscale-growth-").FullName);
        var runs = new GrowthRuns(program, owned, goals);
        if (only is null or "simulated")
            goals.Bound("every checker passes", Simulate("costs") && Simulate("costs --queues"));
        if (only is null or "processes")
            foreach (var count in workers) await runs.OfProcessesAsync(count);
        if (only is null or "million")
            foreach (var datacenters in (int[])[1, 4]) await runs.OfMillionAsync(datacenters);
        return goals.ExitCode;
    }

    private static bool Simulate(string arguments)
    {
        var start = new ProcessStartInfo(Simulator, arguments);
        // Otherwise the small clusters would run slower code than the large ones.
        start.Environment["DOTNET_TieredCompilation"] = "0";
        start.Environment["DOTNET_ReadyToRun"] = "0";
        using var run = Process.Start(start)!;
        run.WaitForExit();
        return run.ExitCode == 0;
    }
}
