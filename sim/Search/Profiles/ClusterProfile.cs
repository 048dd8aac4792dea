using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Shrinking;

namespace Hyperscale.Det.Sim.Search.Profiles;

/// <summary>A profile whose worlds are whole clusters.</summary>
public sealed record ClusterProfile(Profile Worlds) : IProfile
{
    public string Name => Worlds.Name;

    public string About => Worlds.About;

    public IEnumerable<string> Subject => Worlds.Subject.Select(one => $"{one}");

    public IEnumerable<string> Builds => Worlds.Builds;

    /// <summary>The folder for each seed's <see cref="TlaTraceFile"/>; null for none.</summary>
    public DirectoryInfo? TlaTraces { get; init; }

    public IWorldPlan Draw(ulong seed) => new ClusterPlan(PlanGenerator.Generate(seed, Worlds), TlaTraces);

    public ITally NewTally() => new ClusterTally();
}

internal sealed record ClusterPlan(Plan Plan, DirectoryInfo? TlaTraces = null) : IWorldPlan
{
    public ulong Seed => Plan.Seed;

    public string Profile => Plan.Profile;

    public bool IsShownWithFailure => false;

    public bool HasPage => true;

    // The command plan writes its settings.
    public IEnumerable<string> Lines() =>
    [
        $"  nodes: {WorldNames.Of(Plan.Topology).Count()}; kinds of faults: "
            + string.Join(", ", Plan.Options.Families.Select(one => $"{one}").DefaultIfEmpty("none")),
    ];

    public string Write() => PlanFile.Write(Plan);

    public WorldResult Run(TextWriter? trace = null) => TlaTraces is null
        ? PlanRunner.Run(Plan, trace is null ? null : new StepWatcher { Trace = trace }.Cluster)
        : TlaTraceFile.Run(Plan, TlaTraces);

    public WorldResult Watch(StepWatcher watcher) => PlanRunner.Run(Plan, watcher.Cluster);

    public void Tell(FailureStory story)
    {
        var counter = new StepWatcher();
        Watch(counter);
        var end = Watch(story.Watch(counter.Count)).Simulated;
        var begun = Plan.Faults.Where(fault => fault.At <= end && fault.At < Plan.FaultsEnd);
        foreach (var fault in begun.OrderBy(fault => fault.At))
            story.ListFault(Instant.Zero + fault.At, PlanFile.Line(fault));
    }

    public ShrunkWorld? Shrink(TimeSpan within)
    {
        var shrinker = new PlanShrinker(within);
        if (shrinker.Shrink(Plan) is not { Plan: var small } shrunk) return null;
        List<string> lines =
        [
            $"{PlanParts.CountOf(Plan)} faults and operations became {shrunk.Items}, and "
            + $"{WorldNames.Of(Plan.Topology).Count()} nodes became "
            + $"{WorldNames.Of(small.Topology).Count()}, in {shrinker.Runs} runs:",
            .. small.Faults.Select(fault => $"  {PlanFile.Line(fault)}"),
            .. small.Operations.Select(operation => $"  {PlanFile.Line(operation)}"),
        ];
        return new ShrunkWorld(
            new ClusterPlan(small), shrunk.Failure, shrunk.Items, lines,
            name => RegressionTest.Write(name, shrunk));
    }
}
