using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Repeats the steps that are in it: for each item of a list, or until a condition holds.</summary>
/// <param name="Number">Unique in its scenario.</param>
[JobBlock]
public sealed partial record StepLoop(int Number)
{
    [JobField(8, Seen.ByOwner, "Repeats the step [for each item](flow.md#each-item-of-a-list) of this list",
        Is = Forms.Text | Forms.Json, Example = "[1, 2]")]
    public TextTemplate? ForEach { get; init; }

    [JobField(8, Seen.ByAll, "The item's name in `forEach`", Is = Forms.Name, Default = "item",
        Example = "'product'")]
    public string? As { get; init; }

    [JobField(8, Seen.ByOwner, "Repeats the step [until this condition holds](flow.md#polling)",
        Example = "'${run} > 1'")]
    public StepCondition? Until { get; init; }

    [JobField(8, Seen.ByAll, "The most rounds of `forEach` or `until`", Min = 1, Max = 1000,
        Default = "100", Example = "30")]
    public int MaxRounds { get; init; } = 100;

    /// <summary>The name of its item; null without a list.</summary>
    public string? Item => ForEach is null ? null : As ?? "item";

    public IEnumerable<string> Placeholders => ForEach?.Names ?? Until?.Names ?? [];
}

/// <summary>A loop as the job file has it.</summary>
[JobBlock]
internal sealed partial record LoopedSteps(
    [JobField] StepLoop Loop,
    [JobField(8, Seen.ByAll, "Several steps for `forEach` or `until`, in place of a request",
        Of = typeof(StepSpec), CountMin = 1, Rule = "at most two loops deep",
        Example = "[{ 'url': '${TARGET}/' }]")]
    IEnumerable<IJobBlock> Steps);
