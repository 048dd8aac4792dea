namespace Hyperscale.Det.Sim.Engine;

/// <summary>
/// What the linked small worlds throw. The simulator's own is public, and its tests would see it twice.
/// </summary>
internal sealed class CheckFailedException(string checker, string message)
    : Exception($"{checker}: {message}");
