using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>The files of this program that some tools read.</summary>
/// <remarks>They are part of the program, so that it can be a single file. Tools need them on the disk: the
/// first use writes them into a directory that ends with this process.</remarks>
internal static class OwnScripts
{
    private const string Prefix = "scripts/";

    private static readonly Lazy<string> Folder = new(Unpack);

    public static string PathOf(string name) => Path.Combine(Folder.Value, name);

    private static string Unpack()
    {
        var folder = TemporaryFolder.NewPath(ParentFor(Path.GetTempPath()), "hyperscale-scripts-");
        Os.Files.MakePrivateDirectory(folder);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => TemporaryFolder.Delete(folder);
        var program = typeof(OwnScripts).Assembly;
        foreach (var name in program.GetManifestResourceNames())
        {
            if (!name.StartsWith(Prefix, StringComparison.Ordinal)) continue;
            using var script = program.GetManifestResourceStream(name)!;
            using var file = File.Create(Path.Combine(folder, name[Prefix.Length..]));
            script.CopyTo(file);
        }

        return folder;
    }

    /// <summary>The folder for temporary files, unless its path has a comma. Locust splits the paths of its
    /// scripts at each comma, and has no escape for one.</summary>
    internal static string ParentFor(string temporary)
    {
        if (!temporary.Contains(',', StringComparison.Ordinal)) return temporary;
        return OperatingSystem.IsWindows()
            ? Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData)
            : "/tmp";
    }
}
