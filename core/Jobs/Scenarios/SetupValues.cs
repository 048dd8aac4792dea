namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Finds the values that belong to a user and not to a run: those that its setup names.</summary>
/// <remarks>A header that all steps share does not make a drawn value the user's, or each run would send the
/// same request id. Credentials do, because they say who the user is.</remarks>
public static class SetupValues
{
    /// <summary>Whether each user has one value of the variable, or one row of the data, for all its
    /// runs.</summary>
    /// <param name="name">Of a variable, or of data without a column.</param>
    public static bool IsPerUser(this ScenarioSpec scenario, string name)
    {
        var steps = scenario.Steps.Where(step => step.IsSetup);
        if (scenario.SharedHeaders.Count > 0 && DrawnIn(scenario).Contains(name))
        {
            var shared = scenario.SharedHeaders
                .Where(header => !header.Name.Equals("Authorization", StringComparison.OrdinalIgnoreCase));
            steps = steps.Select(step => step.Without(shared));
        }

        return new ValueScope(scenario).Behind(steps.SelectMany(NamesIn))
            .Any(used => used == name || used.StartsWith($"{name}.", StringComparison.Ordinal));
    }

    /// <summary>The variables and data that the setup sends in shared headers only.</summary>
    public static IEnumerable<string> OnlyInSharedHeaders(ScenarioSpec scenario) => DrawnIn(scenario)
        .Where(name => !scenario.IsPerUser(name) && (scenario with { SharedHeaders = [] }).IsPerUser(name));

    private static IEnumerable<string> DrawnIn(ScenarioSpec scenario) => scenario.Variables
        .Where(variable => variable.Source.IsDrawn)
        .Select(variable => variable.Name).Concat(scenario.Data.Select(data => data.Name));

    private static IEnumerable<string> NamesIn(StepSpec step) =>
        step.Placeholders.Concat(step.Extracts.Select(extract => extract.Variable));
}
