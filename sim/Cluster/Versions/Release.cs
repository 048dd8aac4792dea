using System.Globalization;

namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>A row of <c>releases.txt</c>.</summary>
/// <param name="CanBeUpgraded">Whether its nodes work together with today's.</param>
internal sealed record Release(string Commit, int DataFormat, bool CanBeUpgraded)
{
    /// <summary>Oldest first.</summary>
    public static IReadOnlyList<Release> All { get; } = ReadTable();

    private static List<Release> ReadTable()
    {
        using var table = new StreamReader(typeof(Release).Assembly.GetManifestResourceStream("releases")!);
        return
        [
            .. from line in table.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries)
               where line is not ("" or ['#', ..])
               let cells = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
               let format = int.Parse(cells[2], CultureInfo.InvariantCulture)
               select new Release(cells[0], format, CanBeUpgraded: cells[3] != "none"),
        ];
    }
}
