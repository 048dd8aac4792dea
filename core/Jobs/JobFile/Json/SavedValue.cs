using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>A line of a file with the values of an environment.</summary>
public sealed record SavedValue(string Name, string Text, string File)
{
    /// <summary>Whether the file says so. The job can say so too.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Whether <c>${</c> in it begins no placeholder.</summary>
    public bool IsPlainText { get; init; }

    /// <summary>Its text as the value of a variable, which can have placeholders.</summary>
    public string Template => IsPlainText ? TextTemplate.Literal(Text).Written : Text;

    /// <summary>Whether only a variable's <c>env</c> can name it.</summary>
    public bool IsOnlyForEnv { get; init; }

    /// <summary>Files of this kind have their names in capitals, and with <c>_</c> between words.</summary>
    public bool IsFor(string variable) =>
        !IsOnlyForEnv && Letters(Name).Equals(Letters(variable), StringComparison.OrdinalIgnoreCase);

    private static string Letters(string name) => string.Concat(name.Where(char.IsLetterOrDigit));
}
