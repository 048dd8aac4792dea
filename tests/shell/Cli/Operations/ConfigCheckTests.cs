using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

public sealed class ConfigCheckTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    private static string Gate => Path.Combine(Examples.Directory, "cluster", "gate-1.json");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task The_files_of_the_example_belong_together()
    {
        var result = await CliCall.RunAsync(
            ["config", "check", .. Examples.Nodes.Select(node =>
                Path.Combine(Examples.Directory, "cluster", $"{node}.json"))]);
        Assert.Equal((0, "ok: 8 nodes of cluster 'example'\n", ""), (result.Code, result.Out, result.Error));
    }

    [Fact]
    [NeedsLinux]
    public async Task Data_that_cannot_be_read_is_not_called_ok()
    {
        Assert.SkipWhen(Environment.IsPrivilegedProcess, "root reads everything");
        var file = Path.Combine(_directory, "gate-1.json");
        File.Copy(Gate, file);
        Assert.Equal(0, (await CliCall.RunAsync("init", "--config", file)).Code);
        var data = NodeSettingsReader.Read(file).DataDirectory;
        var mode = File.GetUnixFileMode(data);
        File.SetUnixFileMode(data, UnixFileMode.None);

        var result = await CliCall.RunAsync("config", "check", file);

        File.SetUnixFileMode(data, mode);
        Assert.Equal((2, ""), (result.Code, result.Out));
        Assert.Contains("run the check as the user of the node", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_limit_that_one_node_leaves_out_is_told()
    {
        var open = Path.Combine(Examples.Directory, "cluster", "gate-2.json");
        var limited = Path.Combine(_directory, "limited.json");
        var text = await File.ReadAllTextAsync(Gate, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            limited,
            text.Replace(
                "\"role\": \"gate\",", "\"role\": \"gate\", \"tokens\": \"tokens.json\",",
                StringComparison.Ordinal),
            TestContext.Current.CancellationToken);

        var result = await CliCall.RunAsync("config", "check", limited, open);

        Assert.Equal((2, ""), (result.Code, result.Out));
        Assert.Contains(
            $"{open}: $.tokens: is missing, but {limited} has it",
            Assert.Single(result.Error.TrimEnd().Split('\n')),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_fault_and_every_difference_is_named_with_its_place()
    {
        var other = Path.Combine(_directory, "other.json");
        var wrong = Path.Combine(_directory, "wrong.json");
        var text = await File.ReadAllTextAsync(Gate, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            other, text.Replace("7102", "7109", StringComparison.Ordinal),
            TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(wrong, "{}", TestContext.Current.CancellationToken);

        var result = await CliCall.RunAsync("config", "check", Gate, other, wrong);

        Assert.Equal((2, ""), (result.Code, result.Out));
        Assert.Contains($"{other}: $.topology.gates: is ", result.Error, StringComparison.Ordinal);
        Assert.Contains($"{other}: $.nodeId: 'gate-1' is also the id in {Gate}", result.Error,
            StringComparison.Ordinal);
        Assert.Contains($"{wrong}: $.role: is missing", result.Error, StringComparison.Ordinal);
    }
}
