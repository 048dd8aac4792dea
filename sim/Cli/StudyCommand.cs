using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Sim.Studies.Day;
using Hyperscale.Det.Sim.Studies.Routing;

namespace Hyperscale.Det.Sim.Cli;

internal static class StudyCommand
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    public static Command Create() =>
        new("study", "Compares policies and rules on simulated clusters.") { Day(), Routing(), Rules() };

    private static Command Day()
    {
        var seed = SeedOption("The first day.");
        var seeds = SimCommands.NumberOption("--seeds", 3, "How many days.", 1, 10_000);
        var only = new Option<int[]>("--only")
        {
            Description = "Compares only these decisions.",
            AllowMultipleArgumentsPerToken = true,
        };
        only.AcceptOnlyFromAmong("40", "41", "42", "43", "44", "45");
        var command = new Command("day", "Counts the jobs that each decision helps and harms on busy days.")
        {
            seed, seeds, only,
        };
        command.SetAction(parsed =>
        {
            var study = new DayStudy(
                parsed.GetValue(seed), parsed.GetValue(seeds), parsed.GetValue(only) ?? [],
                onRun: (ended, all) => Console.Error.WriteLine($"{ended} of {all} runs have ended"));
            Console.Write(study.ToTable());
            foreach (var (day, blame) in study.FalseBlames)
                Console.WriteLine($"false blame on day {day}, at {blame.At}: {blame.Text} (AD-{blame.Ad})");
            return SimCommands.Ok;
        });
        return command;
    }

    private static Command Routing()
    {
        var command = new Command(
            "routing", "Compares the router with random, nearest and least loaded datacenters.");
        var read = AddOptions(command);
        var output = new Option<DirectoryInfo?>("--out")
        {
            Description = "Also writes routing.md and routing.svg to this folder.",
        };
        var without = new Option<string[]>("--without")
        {
            Description = "Leaves these rules out, and compares with runs that have them.",
        };
        without.AcceptOnlyFromAmong([.. RankingRules.All.Select(rule => rule.Name)]);
        command.Add(output);
        command.Add(without);
        command.SetAction(parsed =>
        {
            var (options, seeds) = read(parsed);
            if (parsed.GetValue(without) is not { Length: > 0 } names)
                return Write(RoutingStudy.Run(options, Progress()), parsed.GetValue(output));
            var rules = RankingRules.All.Where(rule => names.Contains(rule.Name)).ToList();
            Console.Write(new RuleTrial(options, seeds, Progress()).Without(rules));
            return SimCommands.Ok;
        });
        return command;
    }

    private static Command Rules()
    {
        var command = new Command("rules", "Runs the scenario of each ranking rule with it and without it.");
        var read = AddOptions(command);
        command.SetAction(parsed =>
        {
            var (options, seeds) = read(parsed);
            Console.Write(new RuleTrial(options, seeds, Progress()).Table(RankingRules.All));
            return SimCommands.Ok;
        });
        return command;
    }

    /// <summary>Adds the options that all studies have. Returns how to read them.</summary>
    private static Func<ParseResult, (StudyOptions Options, int Seeds)> AddOptions(Command command)
    {
        var seed = SeedOption("Of the jobs and the network.");
        var standard = new StudyOptions(Seed: 1);
        var jobs = SimCommands.NumberOption(
            "--jobs", standard.Jobs, "Jobs of each run.", StudyOptions.JobsMin, StudyOptions.JobsMax);
        var scale = SimCommands.NumberOption(
            "--scale", standard.Scale, "Datacenters and arrivals that are so many times as large.", 1,
            StudyOptions.ScaleMax);
        var load = SimCommands.NumberOption(
            "--load", standard.LoadPercent, "Percent of all cores that jobs are to use.",
            StudyOptions.LoadPercentMin, StudyOptions.LoadPercentMax);
        var seeds = SimCommands.NumberOption(
            "--seeds", 10, "Runs of each scenario without a rule.", 1, 10_000);
        foreach (var option in (Option[])[seed, jobs, scale, load, seeds]) command.Add(option);
        return parsed => (
            new(parsed.GetValue(seed), parsed.GetValue(jobs), parsed.GetValue(scale), parsed.GetValue(load)),
            parsed.GetValue(seeds));
    }

    private static Option<ulong> SeedOption(string description) =>
        new("--seed") { Description = description, DefaultValueFactory = _ => 1 };

    private static Action<long, long> Progress()
    {
        var (clock, due, oneThread) = (Stopwatch.StartNew(), TimeSpan.Zero, new Lock());
        return (ended, all) =>
        {
            lock (oneThread)
            {
                if (clock.Elapsed < due) return;
                due = clock.Elapsed + ProgressInterval;
                Console.Error.WriteLine($"{ended * 100 / all}%: {ended} of {all} jobs have ended");
            }
        };
    }

    private static int Write(RoutingStudy study, DirectoryInfo? output)
    {
        var text = RoutingMarkdown.Of(study);
        Console.Write(text);
        if (output is null) return SimCommands.Ok;
        try
        {
            output.Create();
            File.WriteAllText(Path.Combine(output.FullName, "routing.md"), text);
            File.WriteAllText(Path.Combine(output.FullName, "routing.svg"), RoutingChart.Of(study));
            return SimCommands.Ok;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{output} cannot be written: {e.Message}");
            return SimCommands.Failed;
        }
    }
}
