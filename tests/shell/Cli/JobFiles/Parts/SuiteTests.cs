using System.Text.Json.Nodes;
using System.Xml.Linq;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.TestTarget;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts;

/// <summary>Several jobs in one command, and the file with their requests.</summary>
public sealed class SuiteTests : IDisposable
{
    private readonly JobDesk _desk = new();

    public void Dispose() => _desk.Dispose();

    [Fact]
    public async Task The_jobs_of_the_example_are_valid_in_both_environments()
    {
        var suite = Path.Combine(Examples.Directory, "suite");
        foreach (var environment in Directory.GetFiles(Path.Combine(suite, "environments")))
        {
            var result = await CliCall.RunAsync(
                "validate", Path.Combine(suite, "*.yaml"), "--env", environment, "--var", "password=p4ss");

            Assert.Equal((0, ""), (result.Code, result.Error));
            Assert.EndsWith("6 of 6 jobs are valid\n", result.Out, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Jobs_get_one_summary_one_JUnit_file_and_the_worst_code()
    {
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default, TestContext.Current.CancellationToken);
        _desk.Write("part.yaml", "flows: { get: [{ url: '${TARGET}/products/${id}' }] }");
        WriteJob("a.yaml", "{ flow: get, with: { id: 0 } }");
        WriteJob("b.yaml", "{ flow: get, with: { id: 1 } }");

        var result = await CliCall.RunAsync(
            "run", _desk.PathOf("*.yaml"), "--target", target.Url, "--out", _desk.PathOf("out"),
            "--report", _desk.PathOf("junit.xml"), "--requests", _desk.PathOf("all.jsonl"));

        Assert.Equal(6, result.Code);
        Assert.Matches(
            @"a.yaml: threshold crossed.*\n.*b.yaml: passed.*\nsuite: 1 of 2 jobs passed\n$", result.Out);
        var suites = XDocument.Load(_desk.PathOf("junit.xml")).Root!.Elements();
        Assert.Equal([true, false], suites.Select(suite => suite.Descendants("failure").Any()));
        Assert.True(File.Exists(_desk.PathOf("out/b/report.json")));
        var lines = File.ReadLines(_desk.PathOf("all.jsonl")).Select(line => JsonNode.Parse(line)!).ToList();
        Assert.Equal(target.Served, lines.Count);
        Assert.Equal(target.Errors, lines.Count(line => (string?)line["error"] == "status 404"));
    }

    [Fact]
    public async Task A_number_of_errors_allows_no_step_that_always_fails()
    {
        _desk.Write("part.yaml", "thresholds: [errors < 50]");
        WriteJob("a.yaml", "{ url: '${TARGET}/' }, { name: pay, url: '${TARGET}/products/0' }");

        var result = await CliCall.RunAsync(
            "run", _desk.PathOf("a.yaml"), "--target", "builtin", "--out", _desk.PathOf("out"));

        Assert.Equal(6, result.Code);
        Assert.Contains("crossed: errorRate < 0.05 in step 'pay'", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_job_runs_while_one_is_invalid()
    {
        _desk.Write("part.yaml", "flows: {}");
        WriteJob("a.yaml", "{ url: '${TARGET}/' }");
        WriteJob("b.yaml", "{ flow: gone }");

        var result = await CliCall.RunAsync("run", _desk.PathOf("*.yaml"), "--target", "builtin");

        Assert.Equal((2, ""), (result.Code, result.Out));
    }

    [Fact]
    public async Task Try_writes_only_failures_and_masks_secrets()
    {
        var job = _desk.Write("job.yaml", JobDesk.Start + """
            [{ url: '${TARGET}/' }, { url: '${TARGET}/', check: { is hunter22: { text: '${key}' } } }] }
            variables: { key: { secret: true, value: hunter22 } }
            """);

        await CliCall.RunAsync("try", job, "--target", "builtin", "--failures", _desk.PathOf("failed.jsonl"));

        var line = JsonNode.Parse(Assert.Single(File.ReadLines(_desk.PathOf("failed.jsonl"))))!;
        Assert.Equal(
            (1, 200, "GET / (2)"), ((int)line["user"]!, (int)line["status"]!, (string?)line["step"]));
        Assert.Contains("is ***", (string?)line["error"], StringComparison.Ordinal);
    }

    [Fact]
    public void The_file_of_requests_says_what_it_lacks()
    {
        using var told = new StringWriter();
        var path = _desk.PathOf("all.jsonl");
        using var file = new RequestLogFile(path, false, CliContext.OfFiles(told, told), bytesMax: 24);
        File.WriteAllText(
            Path.Combine(file.Order.Folder, "whole"), "{\"t\":1}\n{\"t\":3}\n{\"t\":4}\nleft out,5,7\n");
        File.WriteAllText(Path.Combine(file.Order.Folder, "killed"), "{\"t\":2}\n{\"t");

        file.Join(unlogged: ["k6"]);

        var lines = File.ReadLines(path).Select(line => JsonNode.Parse(line)!);
        Assert.Equal(
            ["1", "2", "3", "6", "7", "", ""], lines.Select(line => $"{line["t"] ?? line["leftOut"]}"));
    }

    private void WriteJob(string name, string step) => _desk.Write(name, $$"""
        name: {{name}}
        include: part.yaml
        workflows: [{ name: w, kind: http, vus: 2, workers: 2, iterations: 4, steps: [{{step}}] }]
        """);
}
