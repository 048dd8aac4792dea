using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>A command that has done only a part of its work shows that part, and does not exit with 0.
/// </summary>
[Slow]
public sealed class PartialWorkTests : IDisposable
{
    private static readonly JobSummary Job = new(JobSamples.Id, "checkout", JobState.Running, "", default);

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(0, "gate-2")]
    [InlineData(5, "gate-2", "ledger group 3")]
    [InlineData(5, "12 ledger groups")]
    public async Task A_list_lacks_jobs_only_if_a_ledger_group_is_missing(int code, params string[] missing)
    {
        await using var api = await Api.StartAsync();
        api.Gate.Answers(new ClientResponse.Jobs([Job], [.. missing]));

        var result = await CliCall.RunAsync("jobs", "--json", "--gate", $"{api.Url}");

        Assert.Equal(code, result.Code);
        Assert.Contains($"{Job.Id}", result.Out, StringComparison.Ordinal);
        Assert.Equal(code == 5, result.Error.Contains("the list is incomplete", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_list_waits_for_a_change_of_leaders()
    {
        await using var api = await Api.StartAsync();
        api.Gate.Answer = (_, _) => Task.FromResult<ClientResponse>(
            new ClientResponse.Jobs([Job], api.Gate.Asked.Count == 1 ? ["ledger group 3"] : []));

        var result = await CliCall.RunAsync("jobs", "--gate", $"{api.Url}");

        Assert.Equal((0, ""), (result.Code, result.Error));
    }

    [Theory]
    [InlineData("curl http://a.test/b | jq .", 0, "not a curl command")]
    [InlineData("curl ftp://a.test/b", 2, "lacks a request or its data")]
    [InlineData("curl -d a=1", 2, "lacks a request or its data")]
    [InlineData("curl http://a.test/b -d a=1 -F b=2", 2, "lacks a request or its data")]
    [InlineData("curl http://a.test/b -d @-", 2, "lacks a request or its data")]
    [InlineData("curl http://a.test/[1-9999]", 2, "stands for more than 1000 requests")]
    [InlineData("curl http://a.test/b -X 'NO GOOD'", 2, "cannot run yet")]
    public async Task A_converted_job_that_is_not_whole_is_written_and_2(
        string command, int code, string told)
    {
        var (input, output) = (Path.Combine(_folder, "in"), Path.Combine(_folder, "job.yaml"));
        await File.WriteAllTextAsync(input, $"curl http://a.test/\n{command}\n", Api.Cancellation);

        var result = await CliCall.RunAsync("convert", input, "--out", output);

        Assert.Equal((code, true), (result.Code, File.Exists(output)));
        Assert.Contains(told, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Undo_refuses_a_node_that_the_cluster_does_not_have()
    {
        await using var dev = CliProcess.Start(["dev", .. CliCall.Small, "--http", "127.0.0.1:0"]);
        var gate = (await dev.LineAsync("gate at")).Split(' ')[^1];
        await WaitFor.TrueAsync(async () =>
            (await CliCall.RunAsync("status", "--cluster", "--check", "--gate", gate)).Code == 0);

        var real = await CliCall.RunAsync("drain", "dc-a/worker-1", "--undo", "--gate", gate);
        var mistyped = await CliCall.RunAsync("drain", "dc-a/worker-9", "--undo", "--gate", gate);

        Assert.Equal((0, "dc-a/worker-1 does not drain\n"), (real.Code, real.Out));
        Assert.Equal(5, mistyped.Code);
        Assert.Contains("the cluster has no node dc-a/worker-9", mistyped.Error, StringComparison.Ordinal);
    }
}
