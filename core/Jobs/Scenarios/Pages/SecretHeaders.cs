using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Jobs.Scenarios.Pages;

/// <summary>Decides which headers of a step stay on its host when a redirect, an asset or a click leads to
/// another one.</summary>
public static class SecretHeaders
{
    /// <summary>The names of the step's headers that have a secret's name, or a secret in their value.
    /// </summary>
    public static IReadOnlyList<string> List(RequestSpec request, ScenarioProgram program) =>
    [
        .. request.Headers.Where(header => IsSecret(header, program)).Select(header => header.Name),
    ];

    private static bool IsSecret(TemplateField header, ScenarioProgram program) =>
        SecretNames.IsSecret(header.Name)
        || program.ListSources(header.Value.Names).Exists(name => IsSecretValue(name, program));

    private static bool IsSecretValue(string name, ScenarioProgram program)
    {
        var source = program.Scope.SourceOf(name);
        // A job cannot mark an extracted value as a secret, and a session can have any name.
        if (source is VariableSource.Secret || program.IsExtracted(name)) return true;

        var isFormula = source is null && program.Scope.FormulaOf(name) is not null;
        return !isFormula && SecretNames.IsSecret(name);
    }
}
