using System.Text.Json;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli;

[Slow]
public sealed class BeforeAndAfterTests : IDisposable
{
    private const string Token = "made-by-the-target";

    private readonly string _folder = Directory.CreateTempSubdirectory("before-").FullName;

    private readonly ScriptedTarget _target = new(request => ScriptedResponse.Status(
        request.Line.StartsWith("GET /fail", StringComparison.Ordinal) ? 500 : 200, Token));

    private IEnumerable<string> Paths => _target.Requests.Select(request => request.Line.Split(' ')[1]);

    public void Dispose()
    {
        _target.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Two_datacenters_get_the_value_of_one_before_and_the_result_counts_it_apart()
    {
        var (code, _) = await RunAsync(
            "run", "use", "--out", _folder, "--gates", "1", "--managers", "1", "--workers", "1");

        var report = await File.ReadAllTextAsync(Path.Combine(_folder, "report.json"));
        using var json = JsonDocument.Parse(report);
        Assert.Equal(ExitCode.Ok, code);
        Assert.Equal(["/make", $"/use/{Token}", $"/load/{Token}", $"/load/{Token}", $"/end/{Token}"], Paths);
        Assert.Equal(2, json.RootElement.GetProperty("totals").GetProperty("requests").GetInt32());
        Assert.DoesNotContain(Token, report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Try_sends_before_first_and_after_last_and_shows_no_value()
    {
        var (code, output) = await RunAsync("try", "use");

        Assert.Equal(ExitCode.Ok, code);
        Assert.Equal(["/make", $"/use/{Token}", $"/load/{Token}", $"/end/{Token}"], Paths);
        Assert.DoesNotContain(Token, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Try_sends_nothing_more_once_before_has_failed()
    {
        var (code, output) = await RunAsync("try", "fail");

        Assert.Equal(ExitCode.ThresholdCrossed, code);
        Assert.Equal(["/make", $"/fail/{Token}"], Paths);
        Assert.DoesNotContain(Token, output, StringComparison.Ordinal);
    }

    /// <param name="second">The path of the second step of <c>before</c>.</param>
    private async Task<(ExitCode, string)> RunAsync(string command, string second, params string[] options)
    {
        var file = Path.Combine(_folder, "job.yaml");
        await File.WriteAllTextAsync(file, $$"""
            name: job
            datacenters: { count: 2 }
            before:
              - { url: "${TARGET}/make", extract: { made: { regex: ".+" } } }
              - { url: "${TARGET}/{{second}}/${made}" }
            workflows:
              - { name: main, kind: http, vus: 1, iterations: 1, steps: [{ url: "${TARGET}/load/${made}" }] }
            after: [{ url: "${TARGET}/end/${made}" }]
            """);
        using var output = new StringWriter();
        var context = new CliContext(output, output, false, false, 120, TimeProvider.System);
        var code = await CliProgram.RunAsync([command, file, "--target", _target.Url, .. options], context);
        return ((ExitCode)code, output.ToString());
    }
}
