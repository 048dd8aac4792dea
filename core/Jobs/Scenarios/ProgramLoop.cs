using System.Collections.Immutable;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A loop over the steps from <see cref="Start"/> to the one before <see cref="End"/>.</summary>
internal sealed class ProgramLoop
{
    public ProgramLoop(StepLoop loop, ScenarioProgram program)
    {
        var steps = StepsOf(loop, program);
        var earlier = program.Scenario.Steps.TakeWhile(step => !IsIn(step, loop)).ToList();
        (Spec, Start, End) = (loop, earlier.Count, earlier.Count + steps.Count);
        OnlyCleansUp = steps.TrueForAll(step => step.Always);
        IsOutermostPoll = steps[0].Poll?.Number == loop.Number;
        Item = loop.Item is { } name ? program.SlotOf(name) : -1;
        Row = loop.Name is { } row ? program.GroupNames.IndexOf(row) : null;
        if (!loop.HasRounds) return;

        // An earlier loop that uses the same name for its own rounds gives this one nothing.
        var given = earlier.Where(step => step.Loops.All(one => !one.HasRounds || IsIn(steps[0], one)));
        Own = [.. ExtractedBy(steps).Except(ExtractedBy(given))
            .Where(one => program.IsOnlyExtracted(one) && !IsReadFirst(one)).Select(program.SlotOf)];
        Renewed = RenewedBy(steps, DepthOf(loop, steps[0]), program);

        bool IsReadFirst(string value) => program.Scope.Behind(steps
            .Take(steps.FindIndex(step => ExtractedBy([step]).Contains(value)) + 1)
            .SelectMany(step => step.Texts.SelectMany(text => text.Names)
                .Concat(step.Conditions.SelectMany(condition => condition.Names)))).Contains(value);
    }

    public StepLoop Spec { get; }

    /// <summary>Its number among the groups that are timed.</summary>
    public int? Row { get; }

    public bool OnlyCleansUp { get; }

    public bool IsOutermostPoll { get; }

    /// <summary>The values that each of its rounds has to extract for itself.</summary>
    public ImmutableArray<int> Own { get; } = [];

    /// <summary>The UUIDs that each of its rounds draws anew.</summary>
    public ImmutableArray<int> Renewed { get; } = [];

    public int Start { get; }

    public int End { get; }

    /// <summary>The number of the value that holds its item.</summary>
    public int Item { get; }

    /// <summary>A UUID belongs to the loop that uses it first. Inner loops then keep it, so that they can
    /// poll what it has named.</summary>
    /// <param name="steps">Of a loop, or one step with <c>repeat</c>.</param>
    /// <param name="depth">How many loops are around that one.</param>
    public static ImmutableArray<int> RenewedBy(List<StepSpec> steps, int depth, ScenarioProgram program)
    {
        return
        [
            .. from variable in program.Scenario.Variables
               where variable.Source is VariableSource.Uuid { IsPerRound: true }
                   && Owns(variable.Name, steps, depth)
                   && !steps[0].Loops.Take(depth).Index().Any(outer => outer.Item.HasRounds
                       && Owns(variable.Name, StepsOf(outer.Item, program), outer.Index))
               select program.SlotOf(variable.Name),
        ];

        bool Owns(string name, List<StepSpec> inside, int level) =>
            inside.Find(step => program.Scope.Behind(step.Placeholders).Contains(name)) is { } first
            && !first.Loops.Select(loop => loop.HasRounds).Append(first.Repeat > 1).Skip(level + 1)
                .Contains(true);
    }

    private static int DepthOf(StepLoop loop, StepSpec step) =>
        step.Loops.TakeWhile(one => one.Number != loop.Number).Count();

    private static bool IsIn(StepSpec step, StepLoop loop) => DepthOf(loop, step) < step.Loops.Count;

    private static List<StepSpec> StepsOf(StepLoop loop, ScenarioProgram program) =>
        [.. program.Scenario.Steps.Where(step => IsIn(step, loop))];

    private static IEnumerable<string> ExtractedBy(IEnumerable<StepSpec> steps) =>
        steps.SelectMany(step => step.Extracts).Select(extract => extract.Variable);
}
