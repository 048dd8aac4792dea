using System.Text.Json;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli;

public sealed class VersionTests
{
    [Fact]
    public async Task The_version_comes_first_then_what_it_works_with()
    {
        var lines = (await RunAsync("--version")).Split('\n');

        Assert.StartsWith($"{VersionJson.Own.Version}", lines[0], StringComparison.Ordinal);
        Assert.Equal($"data format: {IdentityFile.DataFormat}", lines[3]);
    }

    [Fact]
    public async Task Scripts_read_the_version_as_json()
    {
        var json = await RunAsync("--version", "--json");

        Assert.Equal(VersionJson.Own, JsonSerializer.Deserialize(json, ApiJson.Compact.VersionJson));
    }

    [Theory]
    [InlineData("1.2.0+abc", "1.2.0", "abc")]
    [InlineData("1.2.0", "1.2.0", "")]
    public void Sources_without_their_history_have_no_commit(string release, string version, string commit)
    {
        var known = VersionJson.Of(release);
        Assert.Equal((version, commit), (known.Version, known.Commit));
    }

    private static async Task<string> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter { NewLine = "\n" };
        var context = new CliContext(output, TextWriter.Null, false, false, 120, TimeProvider.System);
        Assert.Equal(0, await CliProgram.RunAsync(arguments, context));
        return output.ToString();
    }
}
