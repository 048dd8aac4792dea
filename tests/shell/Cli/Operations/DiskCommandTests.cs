namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

/// <summary>A node's disk is made once, by an operator; a lost one is begun anew, by an operator,
/// too.</summary>
public sealed class DiskCommandTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    private string Data => Path.Combine(_directory, "data", "gate-1");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_node_does_not_start_on_an_empty_directory()
    {
        var refused = await CliProcess.RunAsync("gate", "--config", Config("gate-1"));

        Assert.Equal(2, refused.Code);
        Assert.Contains(Data, refused.Error, StringComparison.Ordinal);
        Assert.Contains("'hyperscale init --config FILE'", refused.Error, StringComparison.Ordinal);
        Assert.Contains("'hyperscale recover --config FILE'", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_are_made_once_and_what_keeps_nothing_is_passed_over()
    {
        string[] configs = [Config("gate-1"), Config("worker-1"), Config("manager-1")];
        var made = await CliCall.RunAsync(["init", "--config", .. configs]);

        Assert.Equal((0, ""), (made.Code, made.Error));
        Assert.Contains($"gate-1: created {Data}", made.Out, StringComparison.Ordinal);
        Assert.Contains("worker-1: skipped", made.Out, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(_directory, "data", "manager-1", "identity")));

        var again = await CliCall.RunAsync("init", "--config", configs[0]);
        Assert.Equal((0, ""), (again.Code, again.Error));
        Assert.StartsWith($"gate-1: kept {Data}", again.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_is_checked_without_a_restore()
    {
        var (config, copy) = (Config("gate-1"), Path.Combine(_directory, "copy"));
        await CliCall.RunAsync("init", "--config", config);
        var copied = await CliCall.RunAsync("backup", "--config", config, copy);

        var whole = await CliCall.RunAsync("backup", "--check", copy);
        File.Delete(Path.Combine(copy, "layout"));
        var damaged = await CliCall.RunAsync("backup", "--check", copy);

        Assert.Equal((0, 0, 2), (copied.Code, whole.Code, damaged.Code));
        Assert.StartsWith($"{copy} is whole: 0 jobs and 0 results", whole.Out, StringComparison.Ordinal);
        Assert.Contains("layout", damaged.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_directory_that_was_used_is_kept_only_on_request()
    {
        var config = Config("gate-1");
        Assert.Equal(0, (await CliCall.RunAsync("init", "--config", config)).Code);
        Assert.Equal(0, (await CliCall.RunAsync("recover", "--config", config)).Code);
        var identity = Path.Combine(Data, "identity");
        var before = await File.ReadAllBytesAsync(identity, TestContext.Current.CancellationToken);

        var refused = await CliCall.RunAsync("init", "--config", config);
        var kept = await CliCall.RunAsync("init", "--keep-existing", "--config", config);

        Assert.Equal((2, 0), (refused.Code, kept.Code));
        Assert.Contains("it already belongs to", refused.Error, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllBytesAsync(identity, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("config check")]
    [InlineData("init --keep-existing --config")]
    [InlineData("recover --config")]
    public async Task A_command_names_what_the_file_says_otherwise_than_the_directory(string command)
    {
        var config = Config("gate-1");
        Assert.Equal(0, (await CliCall.RunAsync("init", "--config", config)).Code);
        var text = await File.ReadAllTextAsync(config, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            config, text.Replace("\"gate-3\"", "\"gate-4\"", StringComparison.Ordinal),
            TestContext.Current.CancellationToken);

        var refused = await CliProcess.RunAsync([.. command.Split(' '), config]);

        Assert.Equal(2, refused.Code);
        Assert.Contains(
            "gates was [gate-1, gate-2, gate-3], but is [gate-1, gate-2, gate-4]", refused.Error,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_faulty_configuration_leaves_every_disk_as_it_is()
    {
        var faulty = Path.Combine(_directory, "faulty.json");
        await File.WriteAllTextAsync(faulty, "{}", TestContext.Current.CancellationToken);

        var refused = await CliCall.RunAsync("init", "--config", Config("gate-1"), faulty);

        Assert.Equal(2, refused.Code);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task A_lost_disk_begins_a_life_above_those_that_are_known()
    {
        var config = Config("gate-1");
        Assert.Equal(0, (await CliCall.RunAsync("init", "--config", config)).Code);
        foreach (var life in new[] { 2, 3 })
        {
            var begun = await CliCall.RunAsync("recover", "--config", config);
            Assert.Equal((0, ""), (begun.Code, begun.Error));
            Assert.Equal(
                $"gate-1: prepared {Data} with incarnation {life}; now start the node",
                begun.Out.Split('\n')[0]);
        }

        var below = await CliCall.RunAsync("recover", "--config", config, "--incarnation", "3");
        Assert.Equal(2, below.Code);
        Assert.Contains("incarnation 3 is too low", below.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lost_disk_without_a_replica_is_not_recovered()
    {
        var config = Path.Combine(_directory, "gate-1.json");
        await File.WriteAllTextAsync(
            config,
            """
            {
              "clusterId": "alone", "nodeId": "gate-1", "role": "gate",
              "listen": "127.0.0.1:7101", "httpListen": "127.0.0.1:8400", "dataDirectory": "data/gate-1",
              "topology": {
                "gates": [ { "id": "gate-1", "address": "127.0.0.1:7101" } ],
                "datacenters": [ { "name": "dc-a", "managers": [
                  { "id": "dc-a/manager-1", "address": "127.0.0.1:7201" } ] } ]
              }
            }
            """,
            TestContext.Current.CancellationToken);
        Assert.Equal(0, (await CliCall.RunAsync("init", "--config", config)).Code);

        var refused = await CliCall.RunAsync("recover", "--config", config);

        Assert.Equal(2, refused.Code);
        Assert.Contains("gate-1 alone keeps its ledger", refused.Error, StringComparison.Ordinal);
        Assert.Contains($"did not change the data directory {Data}", refused.Error, StringComparison.Ordinal);
    }

    private string Config(string node)
    {
        var file = Path.Combine(_directory, $"{node}.json");
        File.Copy(Path.Combine(Examples.Directory, "cluster", $"{node}.json"), file);
        return file;
    }
}
