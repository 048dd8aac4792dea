namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>Compares all policies in all scenarios, with the same jobs.</summary>
public sealed record RoutingStudy(StudyOptions Options, IReadOnlyDictionary<StudyRun, StudyMeasures> Measures)
{
    /// <summary>The compared scenarios.</summary>
    public static IReadOnlyList<RoutingScenario> Scenarios { get; } =
    [
        RoutingScenario.Steady, RoutingScenario.Slow, RoutingScenario.Failing, RoutingScenario.Surge,
        RoutingScenario.Heal,
    ];

    public StudyMeasures this[RoutingScenario scenario, RoutingPolicy policy] =>
        Measures[new StudyRun(Options, scenario, policy)];

    public static RoutingStudy Run(StudyOptions options, Action<long, long>? progress = null)
    {
        var runs = from scenario in Scenarios
                   from policy in RoutingPolicies.All
                   select new StudyRun(options, scenario, policy);
        return new RoutingStudy(options, StudyRun.MeasureAll(runs, progress));
    }
}
