namespace Hyperscale.Det.Sim.Mutation;

/// <summary>The folders by which mutants are drawn and coverage is told.</summary>
internal static class SourceFolders
{
    // Earlier releases took these names, and scripts have them.
    private static readonly SortedDictionary<string, string> Renamed = new(StringComparer.Ordinal)
    {
        ["Capacity"] = "CapacitySpillover",
        ["Idempotency"] = "IdempotentSubmissions",
        ["Loads"] = "Load",
        ["Reliability"] = "RetriesAndBestEffort",
        ["Resources"] = "ResourceGuards",
        ["Routing"] = "RouteLearning",
        ["Slo"] = "SloHealth",
    };

    /// <summary>The rooms of core.</summary>
    public static string[] Rooms =>
        [.. MutantShelf.Names("core/").Select(file => file.Split('/')[1]).Distinct()];

    /// <summary>What a user may name: a room of core, a folder in it, or <c>Generator</c>.</summary>
    public static string[] Names =>
        [.. Rooms.Union(MutantShelf.Names("core/").Select(Of)), "Generator", .. Renamed.Keys];

    /// <summary>The folder of a room that has the file, at any depth; or the room, for its own
    /// files.</summary>
    public static string Of(string file) => file.Split('/')[1..^1].Take(2).Last();

    public static bool Have(IEnumerable<string> names, string file) => names
        .Select(name => Renamed.GetValueOrDefault(name, name))
        .Any(name => Of(file) == name || file.StartsWith($"core/{name}/", StringComparison.Ordinal));
}
