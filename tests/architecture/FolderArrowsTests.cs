using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>Rooms and their folders use each other as the diagrams in their READMEs show.</summary>
public sealed partial class FolderArrowsTests
{
    private const int RoomsMax = 8;

    private const int FilesMax = 32;

    private const string LinuxMark = """[SupportedOSPlatform("linux")]""";

    private const string Root = "Hyperscale.Det";

    private static readonly SourceTree Core = SourceTree.Core;

    private static readonly SourceTree Program = SourceTree.Shell;

    public static TheoryData<string> Trees => [.. SourceTree.All.Select(tree => tree.Top)];

    [Theory]
    [MemberData(nameof(Trees))]
    public void A_tree_has_few_rooms(string top) =>
        Assert.InRange(SourceTree.Named(top).Rooms.Count, 1, RoomsMax);

    [Theory]
    [MemberData(nameof(Trees))]
    public void The_diagram_of_a_tree_shows_the_arrows_between_its_rooms(string top) =>
        Rule.IsKept(SourceTree.Named(top).FaultsOfRooms());

    // The parts of a simulated world reach each other through it, so the simulator's rooms have no diagrams.
    [Fact]
    public void The_diagram_of_a_room_shows_the_arrows_between_its_folders() =>
        Rule.IsKept(new[] { Core, Program }.SelectMany(tree => tree.Rooms.SelectMany(tree.FaultsIn)));

    [Fact]
    public void The_program_sees_only_the_door_of_the_load_generator()
    {
        var generator = Assembly.Load("Hyperscale.Det.LoadGenerator");

        Assert.DoesNotContain(
            generator.GetCustomAttributes<InternalsVisibleToAttribute>(),
            friend => ShellAssemblies.IsInProgram(friend.AssemblyName));
        Assert.Equal(
            [
                "BeforeAfterIteration", "DataTable", "HttpLoadCommand", "PackedRows", "RequestRules",
                "ResponseQueries", "SingleIteration", "TlsErrors", "WholeRowFile",
            ],
            generator.GetExportedTypes().Select(type => type.Name).Order(StringComparer.Ordinal));
    }

    // The diagrams allow these, because a way leads there through other folders.
    [Theory]
    [InlineData("Nodes", "Jobs/JobFile")]
    [InlineData("Nodes/Gate", "Nodes/Ledgers/Manager")]
    [InlineData("Nodes/Manager", "Nodes/Ledgers/Gate")]
    [InlineData("Nodes/Worker", "Nodes/Ledgers")]
    public void Nodes_use_neither_job_files_nor_the_ledger_of_another_role(string from, string to) =>
        Rule.IsKept(Core.Uses.Where(use => IsIn(use.FromFolder, from) && IsIn(use.ToFolder, to)));

    [Fact]
    public void The_load_generator_uses_neither_the_web_server_nor_hosting() => Rule.IsKept(
        from library in ShellAssemblies.LoadLibraries
        from used in library.GetReferencedAssemblies()
        where ServerAssembly().IsMatch(used.Name!) || ShellAssemblies.IsInProgram(used.Name!)
        select $"{library.GetName().Name} uses {used.Name}");

    [Fact]
    public void All_native_calls_lie_in_the_folders_of_their_systems() => Assert.Equal(
        ["Platform/Linux", "Platform/Windows"],
        Program.Assemblies.SelectMany(assembly => assembly.GetTypes())
            .Where(type => type.GetMethods(FolderArrows.Declared)
                .Any(method => method.Attributes.HasFlag(MethodAttributes.PinvokeImpl)))
            .Select(type => FolderArrows.FolderOf(type, Program.Root)).Distinct().Order());

    // With this mark, the analyzer CA1416 refuses every call that another system could reach.
    [Fact]
    public void Every_native_call_is_marked_with_its_system() => Rule.IsKept(
        from type in Program.Assemblies.SelectMany(assembly => assembly.GetTypes())
        where type.GetMethods(FolderArrows.Declared)
            .Any(method => method.Attributes.HasFlag(MethodAttributes.PinvokeImpl))
        where type.GetCustomAttribute<SupportedOSPlatformAttribute>()?.PlatformName
            is not ("linux" or "windows")
        select $"{type.Name} needs a mark such as {LinuxMark}");

    [Fact]
    public void Files_and_socket_options_of_Linux_are_used_only_beside_the_mark() => Rule.IsKept(
        from file in Program.Files
        where LinuxOnly().IsMatch(file.Text) && !file.Text.Contains(LinuxMark, StringComparison.Ordinal)
        select $"{file.Path} needs {LinuxMark}");

    // The last two look up users and guard processes, behind IWorkloadRunner.
    [Fact]
    public void Linux_is_behind_ports() => Rule.IsKept(Program.Uses.Where(use =>
        use.ToFolder == "Platform/Linux"
        && use.FromFolder is not ("Platform" or "Workloads" or "Workloads/Resources")));

    [Fact]
    public void Every_namespace_follows_the_path_of_its_file() => Rule.IsKept(
        from tree in SourceTree.All
        from file in tree.Files
        let line = FolderArrows.Packages.TryGetValue(file.Folder, out var published)
            ? $"namespace {published};"
            : $"namespace {tree.Root}.{file.Folder.Replace('/', '.')};"
        where !file.Text.Contains(line, StringComparison.Ordinal)
        select $"{file.Path} must have '{line}'");

    [Fact]
    public void No_folder_is_crowded() => Rule.IsKept(
        from file in Core.Files.Concat(Program.Files)
        group file by Path.GetDirectoryName(file.Path) into folder
        where folder.Count() > FilesMax
        select $"{folder.Key} has {folder.Count()} source files; at most {FilesMax} are allowed");

    [Theory]
    [InlineData("Kernel", "Nodes", "public sealed class Low { public High? Field; }")]
    [InlineData("Jobs", "Protocol", "public sealed class Low { public void M(List<High> highs) { } }")]
    [InlineData("Nodes", "Nodes.Gate", "public sealed class Low { public object M() => new High(); }")]
    [InlineData("Wire", "Jobs", "public sealed class Low : High { }")]
    [InlineData("Wire", "Jobs", "public sealed class Low { public int M() => High.Twice(2); }")]
    [InlineData("Ledgers.Gate", "Ledgers.Manager", "public sealed class Low { public High[]? Field; }")]
    public void A_use_of_another_folder_is_seen(string from, string to, string low)
    {
        var assembly = Assembly.Load(Snippet.Compile($$"""
            namespace {{Root}}.{{to}} { public class High { public static int Twice(int n) => n * 2; } }
            namespace {{Root}}.{{from}} { using {{Root}}.{{to}}; {{low}} }
            """));

        var arrow = Assert.Single(FolderArrows.Of([assembly], Root));
        Assert.Equal((from.Replace('.', '/'), to.Replace('.', '/')), (arrow.FromFolder, arrow.ToFolder));
    }

    [Fact]
    public void A_using_directive_is_seen() => Assert.Equal(
        ["Kernel", "Nodes/Gate"],
        FolderArrows.OfUsings("Jobs", "A.cs", $"using {Root}.Kernel;\nusing {Root}.Nodes.Gate;", Root)
            .Select(arrow => arrow.ToFolder));

    [Theory]
    [InlineData("A --> B --> C & D", "AB BC BD AC", null)]
    [InlineData("A --> B & C", "AB AC BC", "add 'B --> C' to page")]
    [InlineData("A --> B --> C", "AB BC CA", "makes a circle")]
    [InlineData("A --> B --> A", "AB BA", "is part of a circle")]
    [InlineData("A --> B & C", "AB", "'A --> C' in page is not in the code")]
    [InlineData("A --> B & C\nB --> C", "AB AC BC", "'A --> C' in page follows from other arrows")]
    public void A_diagram_that_differs_from_the_code_is_refused(string drawn, string uses, string? fault)
    {
        var faults = new FolderDiagram("page", $"```mermaid\nflowchart TD\n{drawn}\n```\n")
            .Faults([.. uses.Split(' ').Select(use => new Arrow(use[..1], use[1..], "User", "Used"))]);

        if (fault is null) Assert.Empty(faults);
        else Assert.Contains(fault, faults.First(), StringComparison.Ordinal);
    }

    private static bool IsIn(string folder, string outer) =>
        $"{folder}/".StartsWith($"{outer}/", StringComparison.Ordinal);

    [GeneratedRegex(@"""/(proc|sys)\b|RawSocketOption")]
    private static partial Regex LinuxOnly();

    [GeneratedRegex(@"^Microsoft\.(AspNetCore|Extensions)")]
    private static partial Regex ServerAssembly();
}
