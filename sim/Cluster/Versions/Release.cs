namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>Reads <c>releases.txt</c>.</summary>
internal static class Release
{
    /// <summary>The commit from which a cluster is upgraded node by node.</summary>
    public static string Previous { get; } = ReadLastCommit();

    private static string ReadLastCommit()
    {
        using var table = new StreamReader(typeof(Release).Assembly.GetManifestResourceStream("releases")!);
        var lastRow = table.ReadToEnd().TrimEnd().Split('\n')[^1];
        return lastRow.Split(' ')[0];
    }
}
