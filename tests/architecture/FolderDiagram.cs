using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>The arrows between folders that the mermaid diagrams of a page show.</summary>
/// <remarks>A folder may use every folder that its arrows lead to, directly or through others.</remarks>
internal sealed partial class FolderDiagram(string page, string text)
{
    private readonly List<(string From, string To)> _drawn =
    [
        .. from diagram in Diagram().Matches(text)
           from line in diagram.Groups[1].Value.Split('\n')
           let columns = line.Split("-->")
           from pair in columns.Zip(columns.Skip(1))
           from user in FoldersIn(pair.First)
           from used in FoldersIn(pair.Second)
           select (user, used),
    ];

    /// <summary>Where the diagrams and the code differ, and what to do about it.</summary>
    public IEnumerable<string> Faults(IReadOnlyList<Arrow> uses)
    {
        foreach (var use in uses.DistinctBy(use => (use.FromFolder, use.ToFolder)))
        {
            if (Leads(_drawn, use.FromFolder, use.ToFolder)) continue;
            yield return Leads(_drawn, use.ToFolder, use.FromFolder)
                ? $"{use} makes a circle; move one of the two to another folder"
                : $"{use} is not drawn; if it is right, add '{use.FromFolder} --> {use.ToFolder}' to {page}";
        }

        var real = uses.Select(use => (use.FromFolder, use.ToFolder)).Distinct().ToList();
        foreach (var (at, (from, to)) in _drawn.Index())
        {
            var arrow = $"'{from} --> {to}' in {page}";
            if (Leads(_drawn, to, from))
                yield return $"{arrow} is part of a circle";
            else if (!real.Contains((from, to)))
                yield return $"{arrow} is not in the code; remove it";
            else if (Leads([.. _drawn[..at], .. _drawn[(at + 1)..]], from, to))
                yield return $"{arrow} follows from other arrows; remove it";
        }
    }

    private static bool Leads(List<(string From, string To)> arrows, string from, string to)
    {
        var reached = new List<string> { from };
        for (var at = 0; at < reached.Count; at++)
        {
            foreach (var arrow in arrows)
                if (arrow.From == reached[at] && !reached.Contains(arrow.To)) reached.Add(arrow.To);
        }

        return reached.Contains(to);
    }

    private static string[] FoldersIn(string column) => column.Split('&', StringSplitOptions.TrimEntries);

    [GeneratedRegex("^```mermaid\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Diagram();
}
