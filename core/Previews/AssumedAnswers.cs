using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Previews;

/// <summary>Takes out of a scenario what only a real target can decide.</summary>
public static class AssumedAnswers
{
    /// <summary>Every step is a request that succeeds, and each condition on an answer holds.</summary>
    public static ScenarioSpec In(ScenarioSpec scenario) => scenario with
    {
        Steps = [.. scenario.Steps.Select(step => step with
        {
            Condition = DependsOnAnswers(scenario, step) ? null : step.Condition,
            Checks = [],
            Extracts = [],
            Stream = null,
            WebSocket = null,
            // The names in a setup's texts say which values belong to a user, so all texts stay.
            Request = step.Request with
            {
                Expect = [],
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
    public static bool DependsOnAnswers(ScenarioSpec scenario, StepSpec step)
    {
        var extracted = scenario.Steps.SelectMany(other => other.Extracts).Select(one => one.Variable);
        var given =
            scenario.Variables.Where(one => one.Source is VariableSource.Given or VariableSource.Time);
        return (step.Condition?.Names ?? []).Any(extracted.Concat(given.Select(one => one.Name)).Contains);
    }
}
