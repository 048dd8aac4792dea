using System.Globalization;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Events a second of two builds of the simulator. Each turn starts a process anew, so it includes
/// compiling the code.</summary>
internal sealed partial class SimulatorBenchmark : IBenchmark
{
    private static readonly (string Profile, string Seeds)[] Cases = [("performance", "2"), ("harsh", "20")];

    public string Name => "simulator";

    public string Summary => "events a second of two builds of hyperscale-sim; FILE OTHER_FILE [ROUNDS]";

    public int Run(string[] options)
    {
        var rounds = 6;
        var hasRounds = options.Length == 2 || (options.Length == 3
            && int.TryParse(options[2], CultureInfo.InvariantCulture, out rounds) && rounds > 0);
        string[] builds = [.. options.Take(2).Select(Path.GetFullPath)];
        if ((hasRounds ? Launcher.FaultOf(builds) : $"{Name}: {Summary}") is { } fault)
        {
            Console.Error.WriteLine(fault);
            return 2;
        }

        MarkdownTable.Begin("Profile", "Events/s", "Ratio (95%)");
        foreach (var (profile, seeds) in Cases)
        {
            var turns = Turns.Take(
                rounds, () => Measure(builds[0], profile, seeds), () => Measure(builds[1], profile, seeds));
            var (ours, others) = (Turns.Median(turns[0], rate => rate), Turns.Median(turns[1], rate => rate));
            MarkdownTable.Row(
                $"{profile}", $"{ours:N0} / {others:N0}", $"{Ratio.Of(turns[0], turns[1], rate => rate)}");
        }

        return 0;
    }

    private static double Measure(string build, string profile, string seeds)
    {
        var output = Launcher.Unpinned.Run(
            build, "run", "--profile", profile, "--seeds", seeds, "--jobs", "1", "--twice-every", "0");
        return double.Parse(Rate().Match(output).Groups[1].Value, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"(\d+) events/s")]
    private static partial Regex Rate();
}
