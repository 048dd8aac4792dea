using System.Text.Json;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>A scenario that goes through gate, managers and workers, beside the log of its target.</summary>
public sealed class ScenarioLogTests : IDisposable
{
    private const string Workflow = """
        kind: http, duration: 50s, vus: 2, steps: [
          { name: log in, url: "${TARGET}/login", form: { user: "${row.user}" }, extract: { token: $.t } },
          { name: pay, url: "${TARGET}/pay", auth: { bearer: "${token}" }, if: "${row.n} % 2 == 0" }]
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Two_workflows_in_two_datacenters_send_each_request_of_each_row_once()
    {
        using var target = new ScriptedTarget(request => request.Header("Authorization") is null
            ? Cases.Respond(200, [], $$"""{ "t": "token-of-{{request.Text.Split("user=")[1]}}" }""")
            : Cases.Respond(402, [], $"no money for {request.Header("Authorization")}"));
        var (job, steps) = (Path.Combine(_folder, "job.yaml"), Workflow.Replace('\n', ' '));
        var rows = Enumerable.Range(0, 40).ToList();
        File.WriteAllLines(Path.Combine(_folder, "rows.csv"), ["n,user", .. rows.Select(n => $"{n},u{n}")]);
        File.WriteAllText(job, $$"""
            name: job
            datacenters: { count: 2 }
            data: { row: { file: rows.csv, pick: unique } }
            workflows: [{ name: web, {{steps}} }, { name: app, {{steps}} }]
            """);

        var result = await CliCall.RunAsync(
            "run", job, "--target", target.Url, "--gates", "1", "--managers", "1", "--out", _folder,
            "--json");

        var report = JsonSerializer.Deserialize(result.Out, ApiJson.Compact.ReportJson)!;
        var expected = rows.Select(n => $"POST /login user=u{n}")
            .Concat(rows.Where(n => n % 2 == 0).Select(n => $"GET /pay Bearer token-of-u{n}"));
        Assert.Equal(
            expected.Order(StringComparer.Ordinal),
            target.Requests.Select(Logged).Order(StringComparer.Ordinal));
        Assert.Equal((60, 20), (report.Totals.Requests, report.Totals.Errors));
        Assert.Contains("no money for Bearer ***", result.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("token-of", result.Out, StringComparison.Ordinal);
    }

    private static string Logged(ScriptedRequest request) =>
        $"{request.Line[..^" HTTP/1.1".Length]} {request.Header("Authorization")}"
        + request.Text.Split("\r\n\r\n")[1];
}
