namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>The word by which an operator lets everybody use the ports that lack TLS or tokens.</summary>
internal static class SecurityWord
{
    public const string Variable = "HYPERSCALE_SECURITY";
    public const string Open = "open";
    public const string Required = "required";
    public const string Grammar = $"{Required} or {Open}";

    /// <exception cref="ConfigException">The variable has another value.</exception>
    public static bool IsOpenInEnvironment()
    {
        var word = Environment.GetEnvironmentVariable(Variable)?.Trim() ?? "";
        if (word.Length == 0) return false;
        return IsOpen(word) ?? throw new ConfigException($"{Variable} is '{word}'; use {Grammar}");
    }

    /// <summary>Null for a word that is neither.</summary>
    public static bool? IsOpen(string word) => word.ToLowerInvariant() switch
    {
        Open => true,
        Required => false,
        _ => null,
    };
}
