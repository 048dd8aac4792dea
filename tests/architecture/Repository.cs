using System.Collections.Concurrent;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>The source tree this test assembly was built from.</summary>
internal static class Repository
{
    private static readonly ConcurrentDictionary<string, Lazy<(string, string)[]>> Read = [];

    /// <summary>The folder that holds the solution.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>Every source file, by path relative to the root with forward slashes.</summary>
    public static IEnumerable<(string Path, string Text)> Files(string extension) =>
        Read.GetOrAdd(extension, _ => new(() => [.. FilesIn(Root, extension)
            .Select(file => (Path.GetRelativePath(Root, file).Replace('\\', '/'), File.ReadAllText(file)))
            .OrderBy(file => file.Item1, StringComparer.Ordinal)])).Value;

    private static IEnumerable<string> FilesIn(string folder, string extension) =>
        Directory.EnumerateDirectories(folder)
            .Where(inner => Path.GetFileName(inner) is not ("bin" or "obj" or ".artifacts" or ".git"))
            .SelectMany(inner => FilesIn(inner, extension))
            .Concat(Directory.EnumerateFiles(folder, "*" + extension));

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Hyperscale.Det.sln")))
            folder = folder.Parent;
        return folder?.FullName
            ?? throw new InvalidOperationException($"no solution above {AppContext.BaseDirectory}");
    }
}
