using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>The files in <c>shell/docs</c>.</summary>
internal static class Manual
{
    public static IEnumerable<string> Pages =>
        Directory.GetFiles(PathOf(""), "*.md", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(PathOf(""), path).Replace('\\', '/'))
            .Order(StringComparer.Ordinal);

    public static string PathOf(string name) => Path.GetFullPath($"{Examples.Directory}/../docs/{name}");

    public static string TextOf(string name) => File.ReadAllText(PathOf(name)).ReplaceLineEndings("\n");

    /// <summary>Fails unless a generated file is up to date.</summary>
    public static void Has(string name, string text)
    {
        if (Environment.GetEnvironmentVariable("UPDATE_MANUAL") == "1") File.WriteAllText(PathOf(name), text);
        Assert.True(TextOf(name) == text, $"Run this test with UPDATE_MANUAL=1 for {name}");
    }
}
