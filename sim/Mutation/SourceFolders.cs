namespace Hyperscale.Det.Sim.Mutation;

/// <summary>The folders by which mutants are drawn and coverage is told.</summary>
internal static class SourceFolders
{
    /// <summary>The rooms of core.</summary>
    public static string[] Rooms =>
        [.. MutantShelf.Names("core/").Select(file => file.Split('/')[1]).Distinct()];

    /// <summary>What a user may name: a room of core, a folder in it, or <c>Generator</c>.</summary>
    public static string[] Names =>
        [.. Rooms.Union(MutantShelf.Names("core/").Select(Of)), "Generator"];

    /// <summary>The folder of a room that has the file, at any depth; or the room, for its own
    /// files.</summary>
    public static string Of(string file) => file.Split('/')[1..^1].Take(2).Last();

    public static bool Have(IEnumerable<string> names, string file) => names
        .Any(name => Of(file) == name || file.StartsWith($"core/{name}/", StringComparison.Ordinal));
}
