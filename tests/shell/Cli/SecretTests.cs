using System.Text;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli;

public sealed class SecretTests : IDisposable
{
    private const string Word = "Zq7 <hunter&2>";

    private readonly string _folder = Directory.CreateTempSubdirectory("secret-").FullName;

    private readonly ScriptedTarget _target =
        new(request => ScriptedResponse.Status(500, $"you sent {request.Line}"));

    public void Dispose()
    {
        _target.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Try_sends_a_secret_and_does_not_show_it()
    {
        var output = await RunAsync("try", "--var", $"word={Word}");

        AssertOnlyTheTargetHasIt(output);
        Assert.Contains("-H 'Authorization: Basic ***", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_sends_a_secret_and_its_result_does_not_have_it()
    {
        var output = await RunAsync(
            "run", "--var", $"word={Word}", "--out", _folder, "--json",
            "--gates", "1", "--datacenters", "1", "--managers", "1", "--workers", "1");

        AssertOnlyTheTargetHasIt(output + await File.ReadAllTextAsync(Path.Combine(_folder, "report.json")));
    }

    [Fact]
    public async Task A_malformed_option_is_refused_and_not_shown()
    {
        var output = await RunAsync("validate", "--var", Word);

        Assert.Contains("--var: has no name before an '='", output, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", output, StringComparison.Ordinal);
    }

    private void AssertOnlyTheTargetHasIt(string output)
    {
        Assert.Matches(@"^GET /20\d\d\?q=Zq7%20%3Chunter%262%3E ", _target.Requests.First().Line);
        Assert.Contains("?q=*** HTTP/1.1", output, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", output, StringComparison.Ordinal);
        Assert.DoesNotContain(
            Convert.ToBase64String(Encoding.UTF8.GetBytes($"me:{Word}")), output, StringComparison.Ordinal);
    }

    private async Task<string> RunAsync(string command, params string[] options)
    {
        var file = Path.Combine(_folder, "job.yaml");
        await File.WriteAllTextAsync(file, """
            name: job
            variables: { word: { secret: true }, year: { time: yyyy } }
            workflows:
              - name: main
                kind: http
                iterations: 2
                vus: 1
                steps:
                  - { url: "${TARGET}/${year}?q=${word}", auth: { basic: "me:${word}" }, think: 50ms }
            """);
        using var output = new StringWriter();
        var context = new CliContext(output, output, false, false, 120, TimeProvider.System);
        await CliProgram.RunAsync([command, file, "--target", _target.Url, .. options], context);
        return output.ToString();
    }
}
