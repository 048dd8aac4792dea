namespace Hyperscale.Det.Protocol;

/// <summary>What a list of jobs names as missing: gates that did not answer, and ledger groups that no
/// answering gate leads.</summary>
public static class ListGaps
{
    private const int NamedGroupsMax = 8;

    // No gate's id has a space.
    private const string Group = "ledger group";

    public static IEnumerable<string> NameGroups(IReadOnlyList<int> groups) => groups.Count > NamedGroupsMax
        ? [$"{groups.Count} {Group}s"]
        : groups.Select(group => $"{Group} {group}");

    /// <summary>A silent gate alone costs no job, because the leader of each group lists its jobs.</summary>
    public static bool LacksJobs(IEnumerable<string> missing) =>
        missing.Any(name => name.Contains(Group, StringComparison.Ordinal));
}
