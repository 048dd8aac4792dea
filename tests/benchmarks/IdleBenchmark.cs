using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Measures <c>hyperscale dev</c> and etcd at the same time, both without clients.</summary>
internal sealed class IdleBenchmark : IBenchmark
{
    private const int Minutes = 4;

    public string Name => "idle";

    public string Summary => "CPU of an idle cluster, beside etcd [--program HYPERSCALE] [--strict]";

    public int Run(string[] options)
    {
        var program = new Option<FileInfo>("--program").AcceptExistingOnly();
        var command = new RootCommand(Summary) { program, new Option<bool>("--strict") };
        command.SetAction(parsed =>
            Measure(parsed.GetValue(program)?.FullName ?? WorkloadProgram.Own.Path, new Goals(options)));
        return command.Parse(options).Invoke();
    }

    private static int Measure(string program, Goals goals)
    {
        using var owned = new OwnedDirectory(Directory.CreateTempSubdirectory("hyperscale-idle-").FullName);
        var etcd = EtcdCluster.Program is null ? null : owned.Own(EtcdCluster.Start(owned.Next(0))).Value;
        if (etcd is null) Console.WriteLine("etcd is not on PATH, so its column stays empty");
        var dev = owned.Own(ChildProcess.Start(
            program, ["dev", "--http", "127.0.0.1:0", "--data", owned.Next(1)], "ready in")).Value;
        dev.AwaitReady(TimeSpan.FromMinutes(1));
        Console.WriteLine($"{"% of a core",-12}{"dev, 13 nodes",15}{"etcd, 3 nodes",15}");
        var percent = 0.0;
        for (var minute = 1; minute <= Minutes; minute++)
        {
            var (ours, theirs, clock) = (dev.CpuTime, etcd?.CpuTime, Stopwatch.StartNew());
            Thread.Sleep(TimeSpan.FromMinutes(1));
            percent = 100 * (dev.CpuTime - ours) / clock.Elapsed;
            var beside = 100 * (etcd?.CpuTime - theirs) / clock.Elapsed;
            Console.WriteLine($"minute {minute,-5}{percent,15:F2}{beside,15:F2}");
        }

        goals.Speed("under 1% in the last minute", percent < 1);
        return goals.ExitCode;
    }
}
