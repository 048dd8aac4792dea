using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>A program with a bug that one monitor has to find. It needs no compiler, as a mutant
/// does.</summary>
/// <param name="Breaks">The name of the monitor, or of a rule that only Coyote's suites have.</param>
internal sealed record PlantedBug(string Name, string Breaks, TestProgram Program)
{
    /// <inheritdoc cref="Small.Rules.Bug"/>
    public static PlantedBug InEffects(
        string name, string breaks, TestProgram program, Func<object, object?> bug) =>
        Of(name, breaks, program with { EffectBug = bug });

    public static PlantedBug InMessages(string name, string breaks, ClusterProgram program, MessageBug bug) =>
        Of(name, breaks, program with { Bug = bug });

    private static PlantedBug Of(string name, string breaks, TestProgram program) =>
        new(name, breaks, program with { Name = $"{program.Name}, {name}", OnlyJudge = breaks });
}
