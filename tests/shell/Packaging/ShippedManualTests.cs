using System.Diagnostics;
using System.Text.RegularExpressions;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Packaging;

/// <summary>Users read the manual in a package, without the source code.</summary>
[NeedsLinux]
public sealed partial class ShippedManualTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Every_relative_link_leads_to_a_file_of_the_package()
    {
        Missing.SkipWhen(!Path.Exists($"{Examples.Directory}/../../.git"), "packages need a git checkout");
        using var copy = Process.Start(
            "bash", [Path.Combine(Examples.Directory, "../packaging/copy-manual"), _folder]);
        await copy.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, copy.ExitCode);

        var pages = Directory.GetFiles(_folder, "*.md", SearchOption.AllDirectories);
        var broken = string.Join('\n',
            from page in pages
            from link in Link().Matches(File.ReadAllText(page))
            let target = Path.GetFullPath(link.Groups[1].Value, Path.GetDirectoryName(page)!)
            where !target.StartsWith(_folder, StringComparison.Ordinal) || !Path.Exists(target)
            select $"{Path.GetRelativePath(_folder, page)} links to {link.Groups[1]}, which does not ship");

        Assert.NotEmpty(pages);
        Assert.True(broken == "", broken);
    }

    [GeneratedRegex(@"\]\(([\w./-]+)(?:#[\w-]+)?\)")]
    private static partial Regex Link();
}
