using System.CommandLine;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Studies.Costs;

namespace Hyperscale.Det.Sim.Cli;

internal static class CostsCommand
{
    private const string Help = """
        The clusters are healthy, and have the default settings. Each figure is for one worker and one
        second, so a row that stays level grows as fast as the work.

        Examples:
          hyperscale-sim costs
          hyperscale-sim costs --queues
        """;

    private static readonly (int Datacenters, int Workers)[] Sizes =
        [(1, 10), (1, 100), (10, 100), (1, 1000)];

    public static Command Create()
    {
        var queues = new Option<bool>("--queues") { Description = "Measure the cost of long queues instead" };
        var command = new DescribedCommand(
            "costs", "Measure messages, bytes and CPU with 10 to 1,000 workers", Help)
        {
            queues,
        };
        command.SetAction(parsed =>
        {
            try
            {
                if (parsed.GetValue(queues)) PrintQueues();
                else Print();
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

    private static void PrintQueues()
    {
        // The first runs pay for compiling the code.
        var cpu = CostMeter.ReadCpu;
        QueueCosts.MeasureGate(datacenters: 2, waiting: 10, cpu);
        QueueCosts.MeasureManager(workers: 10, cpu);
        foreach (var jobs in (int[])[100, 1000])
            Tell(
                $"a gate with 16 datacenters and {jobs} waiting jobs", QueueCosts.MeasureGate(16, jobs, cpu));
        foreach (var jobs in (int[])[0, 40, 400])
            Console.WriteLine($"a short job beside {jobs} others: {QueueCosts.CountMessages(jobs)} messages");
        foreach (var workers in (int[])[25, 250])
        {
            Tell(
                $"a manager with {workers} workers and {workers * QueueCosts.JobsPerWorker} short jobs",
                QueueCosts.MeasureManager(workers, cpu));
        }

        static void Tell(string what, TimeSpan used) => Console.WriteLine(
            $"{what}: {100 * used.TotalMilliseconds / QueueCosts.Length.Milliseconds:F1}% of a core");
    }

    private static void Print()
    {
        // The first run pays for compiling the code.
        CostMeter.Run(datacenters: 2, workers: 10);
        var runs = Sizes.Select(size => (
            Workers: size.Datacenters * size.Workers,
            Costs: CostMeter.Run(size.Datacenters, size.Workers))).ToList();
        var sizes = string.Concat(Sizes.Select(size => $"{$"{size.Datacenters}x{size.Workers}",7}"));
        Console.WriteLine("For each worker and second, by datacenters x workers in each:");
        Console.WriteLine($"{"",19}{"messages sent",28} |{"bytes sent",28} |{"CPU us",28}");
        Console.WriteLine($"{"",19}{sizes} |{sizes} |{sizes}");
        foreach (var key in runs.SelectMany(run => run.Costs.Keys).Distinct().Order())
        {
            IEnumerable<double> Each(Func<Cost, double> figure) => runs.Select(run =>
                figure(run.Costs.GetValueOrDefault(key)) * 1000 / CostPlan.Length.Milliseconds / run.Workers);
            var messages = string.Concat(Each(cost => cost.Messages).Select(one => $"{one,7:F2}"));
            var bytes = string.Concat(Each(cost => cost.Bytes).Select(one => $"{one,7:F0}"));
            var cpu = string.Concat(Each(cost => cost.Cpu.TotalMicroseconds).Select(one => $"{one,7:F1}"));
            Console.WriteLine($"{key.Role,-8}{key.Kind,-11}{messages} |{bytes} |{cpu}".ToLowerInvariant());
        }
    }
}
