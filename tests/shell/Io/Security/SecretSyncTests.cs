using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>Keys and tokens are on disk when a command ends. The judge is strace's list of its calls.
/// </summary>
[Slow]
public sealed partial class SecretSyncTests : IDisposable
{
    private const string Calls = "trace=/^(f(data)?sync|(rename|link|unlink|mkdir|rmdir)(at2?)?)$";

    private readonly string _folder = Directory.CreateTempSubdirectory("synced-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [NeedsNative]
    public async Task A_new_token_is_synced() =>
        await AssertSyncedAsync("token", "ci", "--file", $"{_folder}/tokens.json");

    [Fact]
    [NeedsNative]
    public async Task Setup_syncs_what_it_writes_and_what_it_revokes()
    {
        const string Cluster = """
            clusterId: shop
            cores: 1
            gates: { g: 127.0.0.1 }
            datacenters: { east: { managers: { m: 127.0.0.1 }, workers: { w: 127.0.0.1 } } }

            """;
        var file = $"{_folder}/cluster.yaml";
        foreach (var tokens in (string[])["admin: operate, ci: submit", "admin: operate"])
        {
            File.WriteAllText(file, $"{Cluster}tokens: {{ {tokens} }}");
            await AssertSyncedAsync("setup", file, "--out", $"{_folder}/new/bundles");
        }
    }

    // A file's bytes are synced before it gets its name, and each changed folder is synced afterwards.
    private async Task AssertSyncedAsync(params string[] command)
    {
        Missing.SkipWhen(ProgramSearch.Find("strace") is null, "strace is not installed");
        var log = $"{_folder}/calls";
        await using var process = CliProcess.StartBy(["strace", "-fzy", "-e", Calls, "-o", log], command);
        var (code, _, errors) = await process.EndAsync();
        Assert.True(code == 0, errors);

        HashSet<string> synced = [], changed = [];
        foreach (var call in File.ReadLines(log).Where(line => line.Contains(_folder)))
        {
            string[] paths = [.. PathIn().Matches(call).Select(match => match.Groups[1].Value)
                .Where(path => path.StartsWith(_folder, StringComparison.Ordinal))];
            if (paths is [var draft, _]) Assert.Contains(draft, synced);
            if (call.Contains("sync(")) synced.Add(paths[0]);
            else changed.Add(Path.GetDirectoryName(paths[^1])!);
            changed.Remove(paths[^1]);
        }

        Assert.NotEmpty(synced);
        Assert.Empty(changed);
    }

    [GeneratedRegex("[\"<](/[^\">]*)[\">]")]
    private static partial Regex PathIn();
}
