using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Times the simulator as a whole process, with all checkers, beside another build of it.</summary>
internal sealed partial class SimulatorBenchmark : IBenchmark
{
    private static readonly string Built = Path.GetFullPath(
        "../../../bin/Hyperscale.Det.Sim/release/hyperscale-sim", AppContext.BaseDirectory);

    public string Name => "simulator";

    public string Summary => "events and seeds a second [--beside OTHER-HYPERSCALE-SIM] [--strict]";

    public int Run(string[] options)
    {
        var other = options.SkipWhile(option => option != "--beside").ElementAtOrDefault(1);
        if (options.Contains("--beside") && !File.Exists(other))
        {
            Console.Error.WriteLine("--beside needs the path of another build of hyperscale-sim");
            return 2;
        }

        var goals = new Goals(options);
        Console.WriteLine(
            $"{"build",-7}{"profile",-13}{"seeds",6}{"threads",9}{"s",8}{"events/s a thread",19}");
        if (other is not null) Measure(other, "performance", seeds: 5, threads: 1);
        var large = Measure(Built, "performance", seeds: 5, threads: 1);
        goals.Speed("300,000 events/s", large.EventsPerSecond >= 300_000);
        if (other is not null) Measure(other, "smoke", seeds: 1000, threads: 2);
        goals.Speed("2 minutes", Measure(Built, "smoke", seeds: 1000, threads: 2).Seconds <= 120);
        return goals.ExitCode;
    }

    private static (double Seconds, double EventsPerSecond) Measure(
        string program, string profile, int seeds, int threads)
    {
        var clock = Stopwatch.StartNew();
        var line = $"run --profile {profile} --seeds {seeds} --jobs {threads} --twice-every 0";
        using var run = Process.Start(
            new ProcessStartInfo(program, line) { RedirectStandardOutput = true })!;
        var output = run.StandardOutput.ReadToEnd();
        run.WaitForExit();
        if (run.ExitCode != 0) throw new InvalidOperationException($"{program} failed:\n{output}");
        var seconds = clock.Elapsed.TotalSeconds;
        var events = long.Parse(Events().Match(output).Groups[1].Value, CultureInfo.InvariantCulture);
        var (build, speed) = (program == Built ? "this" : "other", events / seconds / threads);
        Console.WriteLine($"{build,-7}{profile,-13}{seeds,6}{threads,9}{seconds,8:F1}{speed,19:F0}");
        return (seconds, speed);
    }

    [GeneratedRegex(@": (\d+) events,")]
    private static partial Regex Events();
}
