using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Bounded;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>Programs with one kind of trouble.</summary>
/// <param name="Decisions">So small that they are searched to their end.</param>
/// <param name="Clusters">Coyote draws one for each schedule.</param>
/// <param name="Goals">What schedules of its clusters have to reach, or they prove nothing.</param>
internal sealed record Suite(
    string Name,
    IReadOnlyList<TestProgram> Decisions,
    DrawnProgram Clusters,
    IReadOnlyList<PlantedBug> Bugs,
    IReadOnlyList<Probe> Goals)
{
    public static IReadOnlyList<Suite> All =>
    [
        DuplicateSubmissions.Suite, ViewChanges.Suite, Failures.Suite, GossipDelays.Suite,
        LostDatacenters.Suite,
        AllAtOnce.Suite,
    ];

    /// <summary>All that a saved schedule can name.</summary>
    public static IEnumerable<TestProgram> AllPrograms => All.SelectMany(suite => suite.Programs);

    /// <summary>Real nodes that are searched within a bound.</summary>
    public IReadOnlyList<BoundedProgram> Searches { get; init; } = [];

    /// <summary>Those with planted bugs come last.</summary>
    public IReadOnlyList<TestProgram> Programs =>
        [.. Decisions, .. Searches, Clusters, .. Bugs.Select(bug => bug.Program)];

    /// <summary>Its name for <c>coyote test --method</c>.</summary>
    public string MethodName =>
        string.Concat(Name.Split('-').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    /// <summary>How many schedules of its clusters <c>hyperscale-sim ci</c> runs.</summary>
    public required int SchedulesInCi { get; init; }
}
