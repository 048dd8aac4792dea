namespace Hyperscale.Det.Scenarios;

/// <summary>Finds the values that belong to a user and not to a run: those that its setup names.</summary>
public static class SetupValues
{
    /// <summary>Whether each user has one value of the variable, or one row of the data, for all its
    /// runs.</summary>
    /// <param name="name">Of a variable, or of data without a column.</param>
    public static bool IsPerUser(this ScenarioSpec scenario, string name) =>
        scenario.Steps.Where(step => step.IsSetup).SelectMany(NamesIn)
            .Any(used => used == name || used.StartsWith($"{name}.", StringComparison.Ordinal));

    private static IEnumerable<string> NamesIn(StepSpec step) => step.Texts.SelectMany(text => text.Names)
        .Concat(step.Condition?.Names ?? [])
        .Concat(step.Extracts.Select(extract => extract.Variable));
}
