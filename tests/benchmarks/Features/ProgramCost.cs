using System.Diagnostics;
using System.Globalization;

namespace Hyperscale.Det.Benchmarks.Features;

/// <summary>What a command has used, with all processes that it started.</summary>
/// <param name="Mebibytes">The most that they held together.</param>
internal sealed record ProgramCost(string Output, TimeSpan Wall, double CpuMicroseconds, double Mebibytes)
{
    private const int LookEveryMs = 100;

    public static ProgramCost Measure(string program, params string[] arguments)
    {
        var (output, most, clock) = ("", 0.0, Stopwatch.StartNew());
        var figures = LoadFigures.Measure(() =>
        {
            var others = ListChildren(Environment.ProcessId);
            var running = Task.Run(() => Launcher.Unpinned.Run(program, arguments));
            while (!running.Wait(LookEveryMs))
                most = Math.Max(most, ListChildren(Environment.ProcessId).Except(others).Sum(SumMemory));
            output = running.Result;
            return new LoadFigures(Requests: 1, PerSecond: 0);
        });
        return new ProgramCost(output, clock.Elapsed, figures.CpuMicroseconds, most);
    }

    private static double SumMemory(int process)
    {
        try
        {
            return KernelAccount.MemoryMebibytes(process) + ListChildren(process).Sum(SumMemory);
        }
        // It has just ended.
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            return 0;
        }
    }

    // Not every kernel lists the children of a process, but each names the parent.
    private static List<int> ListChildren(int parent) =>
    [
        .. Directory.EnumerateDirectories("/proc").Select(Path.GetFileName)
            .Where(name => name!.All(char.IsAsciiDigit))
            .Select(name => int.Parse(name!, CultureInfo.InvariantCulture))
            .Where(process => FindParent(process) == parent),
    ];

    private static int? FindParent(int process)
    {
        try
        {
            var fields = File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1].Split(' ');
            return int.Parse(fields[1], CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
