using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>A new user always learns where the load went.</summary>
[Slow]
public sealed class FirstMinutesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_program_alone_prints_its_help_and_does_not_succeed()
    {
        var result = await CliCall.RunAsync();

        Assert.Equal((2, (await CliCall.RunAsync("--help")).Out), (result.Code, result.Out));
    }

    [Fact]
    public async Task A_url_is_tested_without_a_file()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);

        var result = await CliCall.RunAsync(
        [
            "run", "-H", "Referer: http://a/", $"{target.Url}/a", "--header", "X-Team:b", "--rate", "0.9",
            "--duration", "2s", .. CliCall.Small,
        ]);

        Assert.Equal((0, 2), (result.Code, target.Requests.Count));
        Assert.All(target.Requests, one => Assert.Matches("Referer: http://a/\r\nX-Team: b\r\n", one.Text));
    }

    [Theory]
    [InlineData("job.yaml --vus 2", "--vus is only for a URL")]
    [InlineData("http://127.0.0.1:1/ --rate 0", "a number from 0.001")]
    [InlineData("http://127.0.0.1:1/ -H token", "has no name before a ':'")]
    [InlineData("http://127.0.0.1:1/ -H a:1 -H A:2", "A comes twice")]
    [InlineData("localhost:1/a", "for a URL, write http://localhost:1/a")]
    [InlineData("http://127.0.0.1:1/ --vus 2 --rate 3", "--vus and --rate exclude each other")]
    public async Task What_is_no_test_of_a_url_is_refused(string arguments, string told)
    {
        var result = await CliCall.RunAsync(["run", .. arguments.Split(' ')]);

        Assert.Equal(2, result.Code);
        Assert.Contains(told, result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run")]
    [InlineData("submit")]
    [InlineData("try")]
    [InlineData("limit --max 10")]
    [InlineData("route")]
    [InlineData("preview")]
    [InlineData("validate")]
    public async Task A_target_without_effect_is_refused_before_any_load(string command)
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);

        var result = await CliCall.RunAsync(
            [.. command.Split(' '), Job(target.Url), "--target", "http://127.0.0.1:1"]);

        Assert.Equal((2, 0), (result.Code, target.Requests.Count));
        Assert.Contains("--target has no effect", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run", "add --target builtin")]
    [InlineData("try", "add --target builtin")]
    [InlineData("limit --max 10", "add --target builtin")]
    [InlineData("submit --target builtin", "a running cluster has no built-in test server")]
    [InlineData("run --target builtin --gate http://127.0.0.1:1", "a running cluster has no built-in")]
    public async Task The_test_server_starts_only_by_name_and_without_a_gate(string command, string told)
    {
        var result = await CliCall.RunAsync([.. command.Split(' '), Job("${TARGET}")]);

        Assert.Equal(2, result.Code);
        Assert.Contains(told, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_report_says_that_only_the_test_target_got_load()
    {
        string[] kinds = ["md", "xml", "csv", "html"];
        var files = Array.ConvertAll(kinds, kind => Path.Combine(_folder, $"report.{kind}"));

        var result = await CliCall.RunAsync(
        [
            "run", Job("${TARGET}"), "--target", "builtin",
            .. files.SelectMany(file => new[] { "--report", file }), .. CliCall.Small,
        ]);

        Assert.Matches("(?m)^conclusion: .*built-in test target", result.Out);
        Assert.All(
            files.SkipLast(1),
            file => Assert.Contains("test target", File.ReadAllText(file), StringComparison.Ordinal));
        Assert.Matches("isTestTarget\": ?true", await File.ReadAllTextAsync(files[^1], Cancellation));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_converted_job_goes_where_it_was_recorded_unless_a_target_is_given(bool isGiven)
    {
        await using var recorded = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        await using var other = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        var (command, job) = (Path.Combine(_folder, "a.sh"), Path.Combine(_folder, "job.yaml"));
        await File.WriteAllTextAsync(command, $"curl {recorded.Url}/a", Cancellation);
        var converted = await CliCall.RunAsync("convert", command);
        await File.WriteAllTextAsync(job, converted.Out, Cancellation);

        await CliCall.RunAsync(["try", job, .. isGiven ? ["--target", other.Url] : (string[])[]]);

        Assert.Equal(isGiven ? (0, 1) : (1, 0), ((int)recorded.Served, (int)other.Served));
    }

    [Fact]
    public async Task The_conclusion_counts_refusals_that_the_job_expects()
    {
        await using var target =
            await TargetServer.StartAsync(TargetOptions.Default with { ErrorPerMille = 1000 }, Cancellation);

        var result = await CliCall.RunAsync(["run", Job(target.Url, expected: 503), .. CliCall.Small]);

        Assert.EndsWith("; 5 of 5 requests got status 429 or 5xx\n", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repeated_submission_is_told_so()
    {
        await using var api = await Api.StartAsync();
        api.Gate.Answers(
            new ClientResponse.Accepted(JobSamples.Id, WasDuplicate: true, IsDeduplicated: true));

        var result = await CliCall.RunAsync(
            "submit", Job("http://127.0.0.1:1"), "--gate", $"{api.Url}", "--idempotency-key", "k");

        Assert.Contains("so no new load is sent (AD-40)", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_gate_that_is_not_of_dev_has_no_troubles()
    {
        await using var api = await Api.StartAsync();

        var result = await CliCall.RunAsync("trouble", "stop", "dc-a", "--gate", $"{api.Url}");

        Assert.Equal(
            (2, "hyperscale: only a cluster of 'hyperscale dev' can have troubles\n"),
            (result.Code, result.Error));
    }

    private string Job(string url, int expected = 200)
    {
        var file = Path.Combine(_folder, "job.json");
        File.WriteAllText(file, $$"""
            { "name": "j", "workflows": [
              { "name": "w", "kind": "http", "rate": 5, "duration": "1s",
                "http": { "url": "{{url}}/", "expect": [{{expected}}] } } ] }
            """);
        return file;
    }
}
