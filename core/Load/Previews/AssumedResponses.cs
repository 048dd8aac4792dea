using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Load.Previews;

/// <summary>Takes out of a scenario what only a real target can decide.</summary>
public static class AssumedResponses
{
    /// <summary>Every step is a request that succeeds, and each condition on a response holds. A loop
    /// on a response has one round.</summary>
    public static ScenarioSpec In(ScenarioSpec scenario) => scenario with
    {
        StandInValue = "1",
        Steps = [.. scenario.Steps.Select(step => step with
        {
            Condition = IsUnknown(scenario, step, step.Condition) ? null : step.Condition,
            Loops = [.. step.Loops.Select(loop =>
                (IsAssumed(scenario, loop) ? new StepLoop(loop.Number) { Repeat = 1 } : loop) with
                {
                    Condition = IsUnknown(scenario, step, loop.Condition) ? null : loop.Condition,
                    Name = loop.Name,
                    Parallel = loop.Parallel,
                })],
            Checks = [],
            Extracts = [],
            Stream = null,
            WebSocket = null,
            // The names in a setup's texts say which values belong to a user, so all texts stay.
            Request = step.Request with
            {
                Expect = [],
                Click = null,
                Headers =
                [
                    .. step.Request.Headers,
                    .. step.Texts.Except(step.Request.Headers.Select(header => header.Value))
                        .Select(text => new TemplateField("", text)),
                ],
            },
        })],
    };

    /// <summary>Whether its condition names a value of a step, of <c>before</c>, or of the clock.</summary>
    public static bool DependsOnResponses(ScenarioSpec scenario, StepSpec step) =>
        step.Conditions.Any(condition => IsUnknown(scenario, step, condition));

    /// <summary>Whether only the target can tell how many rounds the loop has.</summary>
    public static bool IsAssumed(ScenarioSpec scenario, StepLoop loop) => loop.Until is not null
        || IsUnknown(
            scenario, loop.ForEach?.Names ?? [], scenario.Steps.SelectMany(s => s.Loops).Select(l => l.Item));

    private static bool IsUnknown(ScenarioSpec scenario, StepSpec step, StepCondition? condition) =>
        IsUnknown(
            scenario, condition?.Names ?? [],
            step.Loops.Where(loop => IsAssumed(scenario, loop)).Select(loop => loop.Item));

    private static bool IsUnknown(ScenarioSpec scenario, IEnumerable<string> used, IEnumerable<string?> items)
    {
        var extracted = scenario.Steps.SelectMany(other => other.Extracts).Select(one => one.Variable);
        var given =
            scenario.Variables.Where(one => one.Source is VariableSource.Given or VariableSource.Time);
        return new ValueScope(scenario).Behind(used)
            .Exists(extracted.Concat(given.Select(one => one.Name)).Concat(items)
                .Append(Formula.Status).Contains);
    }
}
