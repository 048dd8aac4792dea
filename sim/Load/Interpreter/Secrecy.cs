namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Which headers of a generated job must stay on the host of their step.</summary>
internal static class Secrecy
{
    // Of the words that make a name secret, generated jobs have only these.
    private static readonly string[] Words = ["key", "session", "signature", "token"];

    public static bool IsSecret(string header, string template, JobScript job) =>
        IsSecretName(header) || HasSecret(template, job);

    private static bool IsSecretName(string name) =>
        Words.Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));

    private static bool HasSecret(string template, JobScript job) => UserValues.Placeholder()
        .Matches(template)
        .SelectMany(placeholder => Computing.Name().Matches(placeholder.Groups[1].Value))
        .Any(name => IsSecretValue(name.Value.Split('.', '[')[0], job));

    private static bool IsSecretValue(string name, JobScript job)
    {
        if (IsSecretName(name)) return true;
        if (job.Constants.TryGetValue(name, out var text))
            return name == "phrase" || HasSecret(text, job);

        // All other values come from responses.
        return name is not ("vu" or "run") && !job.Sources.ContainsKey(name);
    }
}
