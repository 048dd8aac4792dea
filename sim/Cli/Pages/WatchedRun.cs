using System.Reflection;
using System.Runtime.Loader;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;

using Recording = (string Json, System.Collections.Generic.List<(long At, ulong Step, ulong State)> Prints);

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>Runs plans and records them for a page.</summary>
/// <param name="From">Earlier steps are left out.</param>
/// <param name="StepsMax">Later steps are left out.</param>
internal sealed record WatchedRun(Instant From, int StepsMax, bool IsCompared)
{
    public Recording Run(Plan plan, string title, ITrace? trace, out RunResult result)
    {
        var record = new RunRecord(From, StepsMax);
        foreach (var place in NodePlace.Of(plan.Topology))
            record.AddLane(place.Id, place.Role, place.Datacenter);
        record.Marks.AddRange(FaultMarks.Of(plan));
        var watcher = new WorldWatcher(record, IsCompared);
        result = PlanRunner.Run(plan, trace, checkers: [watcher, .. AllCheckers.Create()]);
        var end = Instant.Zero + result.Simulated;
        if (result.Failure is { } failure)
        {
            watcher.OnFailed();
            record.Marks.Add(new Mark("failure", failure.Checker, end, end, [], failure.Message));
        }

        var heading = new RunHeading(
            title, $"{result.Events:N0} events · hash {result.Hash:x16}", result.Failure?.Message,
            result.Failure?.Detail ?? "every rule held");
        return (RunJson.Of(record, heading, end), watcher.Prints);
    }

    /// <summary>From the copy of the simulator that has a mutant, runs a plan in the first copy.</summary>
    public Recording RunOnRealCore(Plan plan, string title) => (Recording)AssemblyLoadContext.Default
        .LoadFromAssemblyName(typeof(WatchedRun).Assembly.GetName())
        .GetType(typeof(WatchedRun).FullName!, throwOnError: true)!
        .GetMethod(nameof(RunForOtherCopy))!
        .Invoke(
            null, BindingFlags.DoNotWrapExceptions, null,
            [PlanFile.Write(plan), title, From.Nanoseconds, StepsMax], null)!;

    /// <summary>The two copies share only the types of .NET.</summary>
    public static Recording RunForOtherCopy(string plan, string title, long from, int stepsMax) =>
        new WatchedRun(new Instant(from), stepsMax, IsCompared: true).Run(
            PlanFile.Read(plan, out var fault) ?? throw new ArgumentException(fault, nameof(plan)), title,
            null, out _);
}
