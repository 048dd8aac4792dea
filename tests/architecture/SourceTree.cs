using System.Reflection;
using System.Text.RegularExpressions;
using Hyperscale.Det.Sim.Cli;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>A top folder of the repository. Its folders with code are its rooms.</summary>
/// <param name="Root">Its namespace.</param>
internal sealed record SourceTree(string Top, string Root, IReadOnlyList<Assembly> Assemblies)
{
    public static readonly SourceTree Core = new("core", "Hyperscale.Det", [typeof(Kernel.Instant).Assembly]);

    public static readonly SourceTree Shell = new("shell", "Hyperscale.Det.Shell", ShellAssemblies.All);

    public static readonly SourceTree Sim = new("sim", "Hyperscale.Det.Sim", [typeof(SimCommands).Assembly]);

    public static readonly IReadOnlyList<SourceTree> All = [Core, Shell, Sim];

    public IReadOnlyList<(string Folder, string Path, string Text)> Files => field ??=
    [
        .. from file in Repository.Files(".cs")
           let parts = file.Path.Split('/')
           where parts.Length > 2 && parts[0] == Top && parts[1] is not ("examples" or "packaging")
           select (FindFolder(string.Join('/', parts[1..^1]), file.Text), file.Path, file.Text),
    ];

    public IReadOnlyList<string> Rooms => [.. Files.Select(file => RoomOf(file.Folder)).Distinct()];

    /// <summary>Every use of one folder by another.</summary>
    public IReadOnlyList<Arrow> Uses => field ??=
    [
        .. FolderArrows.Of(Assemblies, Root),
        .. Files.SelectMany(file => FolderArrows.OfUsings(file.Folder, file.Path, file.Text, Root)),
    ];

    public static SourceTree Named(string top) => All.Single(tree => tree.Top == top);

    /// <summary>Where the diagram of the tree's README differs from the arrows between its rooms.</summary>
    public IEnumerable<string> FaultsOfRooms() => Faults(Top, Uses, RoomOf);

    /// <summary>The same for the folders of a room. The room's name stands for its own files.</summary>
    public IEnumerable<string> FaultsIn(string room) => Faults(
        $"{Top}/{room}",
        Uses.Where(use => RoomOf(use.FromFolder) == room && RoomOf(use.ToFolder) == room),
        folder => folder.Split('/', 2)[^1]);

    private static IEnumerable<string> Faults(
        string folder, IEnumerable<Arrow> uses, Func<string, string> nameOf)
    {
        var page = $"{folder}/README.md";
        return new FolderDiagram(page, File.ReadAllText(Path.Combine(Repository.Root, page))).Faults(
        [
            .. from use in uses
               where nameOf(use.FromFolder) != nameOf(use.ToFolder)
               select use with { FromFolder = nameOf(use.FromFolder), ToFolder = nameOf(use.ToFolder) },
        ]);
    }

    // A file in Past has parts of other folders' types, so it keeps the rules of their folder.
    private string FindFolder(string directory, string text)
    {
        if (directory != "Past") return directory;
        var declared = Regex.Match(text, $@"^namespace {Regex.Escape(Root)}\.(.+);", RegexOptions.Multiline);
        return declared.Groups[1].Value.Replace('.', '/');
    }

    private static string RoomOf(string folder) => folder.Split('/')[0];
}
