using System.CommandLine;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Studies.Crowds;

namespace Hyperscale.Det.Sim.Cli;

internal static class CrowdCommand
{
    private const string Help = """
        Mixed jobs arrive at 3 datacenters about twice as fast as they can run. The ideal scheduler sees
        all cores, knows the real run times, and has no delays. The last large jobs decide much of the
        total time, so compare several seeds.

        In the output:
          all done      time from the first submission to the last end
          no idle core  all core-seconds divided by the cores; no scheduler is faster
          moves         how often a slot went to another datacenter before it started
          passed        jobs that started after a younger one, in whose place they could have run

        Examples:
          hyperscale-sim crowd
          hyperscale-sim crowd --count 500 --seed 2
        """;

    public static Command Create()
    {
        var count = SimCommands.NumberOption("--count", 2000, "Number of jobs", 1, 10_000);
        var seed = new Option<ulong>("--seed")
        {
            Description = "Seed that draws the jobs",
            DefaultValueFactory = _ => 1,
        };
        var seconds = SimCommands.NumberOption(
            "--seconds", 5, "Typical length of a job. Jobs take a fifth of it to ten times as long", 1, 600);
        var command = new DescribedCommand(
            "crowd", "Compare the real nodes' waits with those of an ideal scheduler", Help)
        {
            count, seed, seconds,
        };
        command.SetAction(parsed =>
        {
            try
            {
                var unit = Duration.FromSeconds(parsed.GetValue(seconds));
                Print(CrowdPlan.Of(parsed.GetValue(seed), parsed.GetValue(count), unit));
                return SimCommands.Ok;
            }
            catch (CheckFailedException e)
            {
                Console.Error.WriteLine(e.Message);
                return SimCommands.Failed;
            }
        });
        return command;
    }

    private static void Print(Plan plan)
    {
        var datacenters = plan.Topology.Datacenters;
        var cores = datacenters.Sum(datacenter => datacenter.WorkerCores.Sum());
        Console.WriteLine($"seed {plan.Seed}: {plan.Operations.Count} jobs on {cores} cores");
        var run = CrowdRun.Of(plan);
        var real = new CrowdFigures(run.Turns, cores);
        var ideal = new CrowdFigures(
            IdealScheduler.Run(datacenters, [.. run.Turns.Select(turn => turn.Job)]), cores);
        Console.WriteLine($"{"",16}{"all done",10}{"utilisation",13}{"wait: median",14}{"p95",10}{"max",10}");
        PrintRow("real nodes", real);
        PrintRow("ideal scheduler", ideal);
        Console.WriteLine($"{"no idle core",-16}{Seconds(real.SpanMin),10}");
        var percent = 100 * real.Utilisation / ideal.Utilisation;
        Console.WriteLine($"The real nodes reach {percent:F1}% of the ideal utilisation.");
        var slots = run.Moves.CountBy(moves => moves).OrderBy(one => one.Key)
            .Select(one => $"{one.Key}: {one.Value}");
        Console.WriteLine($"Moves for each slot: {run.Moves.Average():F2}. Slots by moves: "
            + string.Join(", ", slots));
        Console.WriteLine(
            $"Jobs that a younger one passed: {real.CountPassed()}; "
            + $"with the ideal scheduler {ideal.CountPassed()}.");
        PrintRatios("the user was told", run.Waits.OfManagers);
        PrintRatios("the gate expected", run.Waits.OfGates);
    }

    private static void PrintRatios(string what, List<double> ratios)
    {
        if (ratios.Count == 0) return;
        var sorted = ratios.Order().ToList();
        Console.WriteLine(
            $"Real wait, divided by what {what}: median {GetPercentile(50):F2}, p10 {GetPercentile(10):F2}, "
            + $"p90 {GetPercentile(90):F2}, of {sorted.Count} jobs.");

        double GetPercentile(int percent) => sorted[(sorted.Count - 1) * percent / 100];
    }

    private static void PrintRow(string name, CrowdFigures figures) => Console.WriteLine(
        $"{name,-16}{Seconds(figures.Span),10}{100 * figures.Utilisation,12:F1}%"
        + $"{Seconds(figures.WaitOf(50)),14}{Seconds(figures.WaitOf(95)),10}"
        + $"{Seconds(figures.WaitOf(100)),10}");

    private static string Seconds(Duration time) => $"{time.Milliseconds / 1000.0:F1} s";
}
