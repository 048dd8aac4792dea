using Hyperscale.Det.Declarations;

namespace Hyperscale.Det.Scenarios;

/// <summary>The steps of a scenario as a workflow of a job file has them: in lists within lists.</summary>
[JobBlock]
public sealed partial record StepLists(ScenarioSpec Scenario)
{
    [JobField(0, Seen.ByAll, "The request, or what all `steps` share",
        Default = "required for kind `http` without `steps`", Example = "{ 'url': '${TARGET}/' }")]
    private ScenarioSpec? Http => BlockWriter.CountOf(Scenario) == 0 ? null : Scenario;

    [JobField(5, Seen.ByAll, "Steps that each user sends [once before its first run](sessions.md)",
        Of = typeof(StepSpec), CountMin = 1, Example = "[{ 'url': '${TARGET}/login' }]")]
    private List<IJobBlock> Setup => Written(step => step.IsSetup);

    [JobField(5, Seen.ByAll, "When a user repeats its setup", Example = "{ 'status': [401] }")]
    private SetupAgain? SetupAgain => Scenario.SetupAgain;

    [JobField(0, Seen.ByAll, "Requests that a user sends in order", Of = typeof(StepSpec), CountMin = 1,
        Default = "the request in `http`", Rule = "in all lists together",
        Example = "[{ 'url': '${TARGET}/' }]")]
    private List<IJobBlock> Steps => Written(step => !step.IsSetup);

    /// <summary>The items of a list of steps.</summary>
    internal static List<IJobBlock> Written(IReadOnlyList<StepSpec>? steps)
    {
        var items = new List<IJobBlock>();
        for (var i = 0; i < steps?.Count; i++)
        {
            if (steps[i].Branch is not { } branch) items.Add(steps[i]);
            else if (i == 0 || steps[i - 1].Branch?.Choice != branch.Choice)
                items.Add(StepChoice.Of(branch, steps));
        }

        return items;
    }

    private List<IJobBlock> Written(Func<StepSpec, bool> belongs) =>
        Written([.. Scenario.Steps.Where(belongs).Select(step => step.Without(Scenario.SharedHeaders))]);
}

[JobBlock]
internal sealed partial record StepChoice(
    [JobField(5, Seen.ByAll, "[Lists of steps](#choose), in place of all other fields; each run takes one",
        CountMin = 1, CountMax = 32, Rule = "not within `choose`",
        Example = "[{ 'weight': 1, 'steps': [{ 'url': '${TARGET}/' }] }]")]
    IEnumerable<ChosenList> Choose)
{
    public static StepChoice Of(StepBranch branch, IReadOnlyList<StepSpec> steps) =>
        new(branch.Weights.Select((weight, list) => new ChosenList(
            weight, steps.Where(step => step.Branch?.Choice == branch.Choice && step.Branch.List == list))));
}

[JobBlock("choose")]
internal sealed partial record ChosenList(
    [JobField(5, Seen.ByAll, "The list's share of the runs", Max = 1_000_000,
        Required = "a whole number such as 70", IsPlain = false, Example = "70")]
    int Weight,
    [JobField(5, Seen.ByAll, "The steps of a run that takes this list", Required = "a list",
        IsAlwaysWritten = true, Example = "[{ 'url': '${TARGET}/b' }]")]
    IEnumerable<StepSpec> Steps);
