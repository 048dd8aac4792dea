using System.Text.Json;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli;

public sealed class PreviewTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("preview-").FullName;
    private readonly ScriptedTarget _target = new(_ => ScriptedResponse.Ok);

    public void Dispose()
    {
        _target.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task It_sends_nothing_and_tells_the_requests_that_a_real_run_then_sends()
    {
        var (code, output) = await RunAsync("preview", "--json");
        var steps = JsonDocument.Parse(output).RootElement.GetProperty("workflows")[0].GetProperty("steps");
        Assert.Equal((0, 0), (code, _target.Connections));

        await RunAsync("run", "--gates", "1", "--datacenters", "1", "--managers", "1", "--workers", "1");

        Assert.Equal(
            [2, 4, 2, 0], steps.EnumerateArray().Select(step => step.GetProperty("requests").GetInt32()));
        Assert.All(steps.EnumerateArray(), step => Assert.Equal(
            step.GetProperty("requests").GetInt32(),
            _target.Requests.Count(one => one.Line.Contains($"/{step.GetProperty("name")} "))));
    }

    [Fact]
    public async Task It_names_the_rows_and_the_step_that_never_runs()
    {
        var (_, output) = await RunAsync("preview", "--latency", "1s");

        Assert.StartsWith("'job' would send 8 requests in 5s,", output, StringComparison.Ordinal);
        Assert.Contains("needs 4 rows in rows.csv; it has 4\n", output.ReplaceLineEndings("\n"));
        Assert.Contains("step 'never' would never run, because its 'if' never holds", output);
    }

    [Theory]
    [InlineData("0s", "use 1ms or more")]
    [InlineData("20s", "times out after 20s")]
    [InlineData("soon", "--latency")]
    public async Task A_latency_that_no_good_answer_has_is_refused(string latency, string message)
    {
        var (code, output) = await RunAsync("preview", "--latency", latency);

        Assert.Equal(2, code);
        Assert.Contains(message, output, StringComparison.Ordinal);
    }

    private async Task<(int Code, string Output)> RunAsync(string command, params string[] options)
    {
        var file = Path.Combine(_folder, "job.yaml");
        await File.WriteAllTextAsync(Path.Combine(_folder, "rows.csv"), "kind\na\nb\nb\na\n");
        await File.WriteAllTextAsync(file, """
            name: job
            data: { row: { file: rows.csv, pick: unique } }
            workflows:
              - name: main
                kind: http
                iterations: 4
                vus: 2
                http: { timeout: 20s }
                setup: [{ name: in, url: "${TARGET}/in" }]
                steps:
                  - { name: all, url: "${TARGET}/all" }
                  - { name: some, url: "${TARGET}/some", if: "${row.kind} == a" }
                  - { name: never, url: "${TARGET}/never", if: "${row.kind} == c" }
            """);
        using var output = new StringWriter();
        var context = new CliContext(output, output, false, false, 120, TimeProvider.System);
        var code = await CliProgram.RunAsync([command, file, "--target", _target.Url, .. options], context);
        return (code, output.ToString());
    }
}
