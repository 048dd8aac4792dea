using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Shell.Platform.Linux;

namespace Hyperscale.Det.Benchmarks;

/// <summary>What starts a program: a command line that ends by becoming the program.</summary>
internal sealed record Launcher(IReadOnlyList<string> Words)
{
    /// <summary>The cores that this process may use.</summary>
    public static IReadOnlyList<int> Cores { get; } =
        CpuCounters.AllowedBy(File.ReadLines("/proc/self/status"));

    public static Launcher Unpinned { get; } = new([]);

    /// <summary>Every generator runs here, so our load process starts one loop.</summary>
    public static Launcher OfGenerator => OnCore(Cores[0]);

    public static Launcher OfTarget => OnCore(Cores[^1]);

    /// <summary>Says what is missing to run these programs; null if nothing is.</summary>
    public static string? FaultOf(IEnumerable<string> programs)
    {
        if (Cores.Count < 2) return "the benchmark needs two cores; run it on a larger machine";
        var missing = programs.Append("taskset").Distinct().Where(name => Find(name) is null).ToList();
        return missing.Count == 0
            ? null
            : $"{string.Join(", ", missing)}: not found; install what is missing, or add its folder to PATH";
    }

    public static void PinThreadTo(int core)
    {
        var cores = new byte[(core / 64 + 1) * sizeof(long)];
        cores[core / 8] = (byte)(1 << (core % 8));
        if (CLibrary.SetAffinity(0, cores.Length, cores) != 0)
            throw new InvalidOperationException("sched_setaffinity failed");
    }

    public Launcher With(string variable, string value) => new([.. Words, "env", $"{variable}={value}"]);

    /// <summary>The process writes its id to a file first. A cgroup takes members that way.</summary>
    public Launcher WritingIdTo(string file) =>
        new([.. Words, "sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", file]);

    public string[] Command(string program, params string[] arguments) =>
        [.. Words, Find(program) ?? program, .. arguments];

    /// <summary>Runs a program to its end, and returns its output.</summary>
    public string Run(string program, params string[] arguments)
    {
        var command = Command(program, arguments);
        using var process = Process.Start(
            new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true })!;
        var text = process.StandardOutput.ReadToEndAsync();
        if (!process.WaitForExit(TimeSpan.FromHours(1))) process.Kill();
        process.WaitForExit();
        return process.ExitCode == 0
            ? text.Result
            : throw new InvalidOperationException($"{program} failed:\n{text.Result}");
    }

    // Debian puts nginx where only root's PATH looks.
    private static string? Find(string program) =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin".Split(':')
            .Select(directory => Path.Combine(directory, program)).FirstOrDefault(File.Exists);

    private static Launcher OnCore(int core) =>
        new([Find("taskset")!, "-c", core.ToString(CultureInfo.InvariantCulture)]);
}
