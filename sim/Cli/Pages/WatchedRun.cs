using System.Reflection;
using System.Runtime.Loader;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;
using Prints = System.Collections.Generic.List<(long At, ulong Step, ulong State)>;

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>Turns a watched run into the data of its page, and into what a comparison needs.</summary>
internal sealed class WatchedRun
{
    private readonly StepFingerprints _fingerprints = new();

    /// <summary>For each step: its time, and fingerprints of what it did and of the state after it.</summary>
    public Prints Prints { get; } = [];

    /// <summary>Empty if the run has no page.</summary>
    public static string ToJson(IWorldPlan plan, StepWatcher watcher, WorldResult result, string title)
    {
        if (watcher.Record is not { } record) return "";
        if (plan is ClusterPlan cluster) record.Marks.InsertRange(0, FaultMarks.Of(cluster.Plan));
        var end = plan is ClusterPlan ? watcher.Cluster.PageNow : Instant.Zero + result.Simulated;
        return ToJson(
            record, title, $"{result.Events:N0} events · hash {result.Hash:x16}", result.Failure, end);
    }

    public static string ToJson(
        RunRecord record, string title, string figures, RunFailure? failure, Instant end)
    {
        if (failure is not null)
            record.Marks.Add(new Mark("failure", failure.Checker, end, end, [], failure.Message));
        var heading = new RunHeading(title, figures, failure?.Message, failure?.Detail ?? "every rule held")
        {
            Rule = RulesCommand.Read().Find(rule => rule.Name == failure?.Checker).Text,
        };
        return RunJson.Of(record, heading, end);
    }

    /// <summary>Runs the second plan of a comparison. Both copies of the simulator can call it, so it has
    /// only the types of .NET.</summary>
    /// <param name="stepsMax">0 for no page.</param>
    public static (string Json, Prints Prints) RunOther(string plan, string title, long from, int stepsMax)
    {
        var read = AllProfiles.ReadPlan(plan, out var fault) ?? throw new ArgumentException(fault);
        var run = new WatchedRun();
        var record = stepsMax == 0 ? null : new RunRecord(new Instant(from), stepsMax);
        var watcher = new StepWatcher { Record = record, Seen = run.Print };
        return (ToJson(read, watcher, read.Watch(watcher), title), run.Prints);
    }

    /// <summary>From the copy of the simulator that has a mutant, runs a plan in the first copy.</summary>
    public static (string Json, Prints Prints) RunOnRealCore(
        string plan, string title, long from, int steps) =>
        ((string, Prints))AssemblyLoadContext.Default
            .LoadFromAssemblyName(typeof(WatchedRun).Assembly.GetName())
            .GetType(typeof(WatchedRun).FullName!, throwOnError: true)!
            .GetMethod(nameof(RunOther))!
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [plan, title, from, steps], null)!;

    /// <param name="step">Of a node.</param>
    public void Print(SeenStep step)
    {
        var effects = new Outbox<NodeEffect>();
        foreach (var one in step.Effects) effects.Emit((NodeEffect)one.Effect);
        var print = new Fingerprint();
        print.Add(step.At);
        print.Add(step.Node);
        print.Add(_fingerprints.OfInput((NodeInput)step.Input));
        print.Add(step.Verdict);
        print.Add(_fingerprints.OfEffects(effects));
        var state = step.Verdict == SeenStep.Threw ? 0 : StepFingerprints.OfState((INode)step.Machine);
        Prints.Add((step.At.Nanoseconds, print.Value, state));
    }
}
