namespace Hyperscale.Det.Sim.Engine;

/// <summary>A rule was broken, so the run has failed.</summary>
public sealed class CheckFailedException(string checker, string message, Exception? cause = null)
    : Exception($"{checker}: {message}", cause)
{
    public string Checker { get; } = checker;
}
