using System.Diagnostics;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>After our commands, <c>git add .</c> takes the user's files and no secret.</summary>
[NeedsLinux]
public sealed class GitIgnoreTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hyperscale-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("bundles")]
    [InlineData(".")]
    public async Task Bundles_ignore_themselves_also_when_one_is_copied(string into)
    {
        await CallAsync("setup", CopyExample("cluster.yaml"), "--out", PathOf(into));
        Directory.Move(PathOf($"{into}/clients/ci"), PathOf("copied"));

        Assert.Equal(["cluster.yaml"], ListAdded());
    }

    [Fact]
    public async Task Keys_beside_node_files_are_ignored_by_name_and_the_lines_of_the_user_stay()
    {
        await File.WriteAllTextAsync(PathOf(".gitignore"), "*.crt", TestContext.Current.CancellationToken);

        await CallAsync("certs", "--config", CopyExample("gate-1.json"));

        Assert.NotEmpty(_folder.GetFiles("*.key", SearchOption.AllDirectories));
        Assert.Equal([".gitignore", "gate-1.json"], ListAdded());
    }

    [Fact]
    public async Task The_passwords_of_a_converted_job_are_ignored()
    {
        var job = PathOf("a [b].yaml");

        await CallAsync("convert", "--out", job, "--", "curl", "-u", "a:s3cret", "http://h/");

        Assert.True(File.Exists(PathOf("a [b].secrets")));
        Assert.Equal([".gitignore", "a [b].yaml"], ListAdded());
    }

    private static async Task CallAsync(params string[] arguments)
    {
        var ended = await CliCall.RunAsync(arguments);
        Assert.True(ended.Code == 0, ended.Error);
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    private string CopyExample(string name)
    {
        File.Copy(Path.Combine(Examples.Directory, "cluster", name), PathOf(name));
        return PathOf(name);
    }

    private string[] ListAdded()
    {
        var start = new ProcessStartInfo("sh", ["-c", "git init -q . && git add . && git ls-files"])
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardOutput = true,
        };
        using var git = Process.Start(start)!;
        return git.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
