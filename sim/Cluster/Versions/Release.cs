namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>Reads <c>releases.txt</c>.</summary>
internal static class Release
{
    /// <summary>The commit from which a cluster is upgraded node by node: the last release of an earlier
    /// version than this one.</summary>
    public static string Previous { get; } = FindPreviousCommit();

    private static string FindPreviousCommit()
    {
        var assembly = typeof(Release).Assembly;
        var ownVersion = assembly.GetName().Version!.ToString(3);
        using var table = new StreamReader(assembly.GetManifestResourceStream("releases")!);
        var rows = table.ReadToEnd().TrimEnd().Split('\n')
            .Select(row => row.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        return rows.Last(cells => cells is [_, var version, _] && version != ownVersion)[0];
    }
}
