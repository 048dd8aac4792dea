namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>The field <c>commands</c> of a node file: which commands a worker runs, and as whom.</summary>
/// <param name="Allowed">Names of programs; null allows all.</param>
/// <param name="User">Null for the worker's own user.</param>
public sealed record CommandRules(IReadOnlyList<string>? Allowed, string? User);
