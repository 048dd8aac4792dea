namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>The troubles that a cluster of <c>dev</c> has now, in words.</summary>
public sealed record TroublesJson(IReadOnlyList<string> Troubles);
