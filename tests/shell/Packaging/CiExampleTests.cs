using System.Diagnostics;
using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Tests.Shell.Cli;
using YamlDotNet.RepresentationModel;

namespace Hyperscale.Det.Tests.Shell.Packaging;

/// <summary>Runs the shell commands of the examples for CI. Only the baseline stays between two runs, as in
/// the cache of a CI system.</summary>
[NeedsLinux]
public sealed class CiExampleTests : IDisposable
{
    private const string CheckOut = """
        exec 2>&1
        rm -rf .hyperscale reports
        cp "$EXAMPLES/load-test.yaml" .
        mkdir -p release && ln -sf "$PROGRAM" release && tar -czf release.tar.gz release
        PROGRAM_URL=file://$PWD/release.tar.gz PROGRAM_SHA256=$(sha256sum release.tar.gz | cut -c-64)
        GITHUB_STEP_SUMMARY=summary

        """;

    private static readonly string Sources = Path.Combine(Examples.Directory, "../packaging/ci");

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory(Explicit = true)]
    [InlineData("github.yml")]
    [InlineData("gitlab.yml")]
    public async Task A_slower_target_fails_until_it_becomes_the_baseline(string example)
    {
        var script = ScriptOf(example);

        await RunAsync(script, "200ms", 0, "There is no baseline");
        var baseline = TextOf("baseline/report.json");
        await RunAsync(script, "200ms", 0, "baseline: ");
        await RunAsync(script, "400ms", 6, "baseline: worse");

        Assert.Contains("<failure", TextOf("reports/junit.xml"), StringComparison.Ordinal);
        Assert.Equal(baseline, TextOf("baseline/report.json"));
        await RunAsync($"NEW_BASELINE=true\n{script}", "400ms", 0, "There is no baseline");
        Assert.Equal(TextOf("reports/report.json"), TextOf("baseline/report.json"));
    }

    private static string ScriptOf(string example)
    {
        var yaml = new YamlStream();
        using var text = File.OpenText(Path.Combine(Sources, example));
        yaml.Load(text);
        var root = yaml.Documents[0].RootNode;
        var commands = example == "gitlab.yml"
            ? (YamlSequenceNode)root["load-test"]["script"]
            : ((YamlSequenceNode)root["jobs"]["load-test"]["steps"]).Cast<YamlMappingNode>()
                .Where(step => step.Children.ContainsKey("run")).Select(step => step["run"]);
        return string.Join('\n', commands);
    }

    private string TextOf(string file) => File.ReadAllText(Path.Combine(_folder, file));

    private async Task RunAsync(string script, string latency, int code, string words)
    {
        await using var target = CliProcess.Start("target", "--port", "0", "--latency", latency);
        var start = new ProcessStartInfo("timeout", ["300", "bash", "-eo", "pipefail", "-c"])
        {
            ArgumentList = { CheckOut + script },
            WorkingDirectory = _folder,
            RedirectStandardOutput = true,
            Environment =
            {
                ["EXAMPLES"] = Sources,
                ["PROGRAM"] = WorkloadProgram.Own.Path,
                ["TARGET_URL"] = Regex.Match(await target.LineAsync("http://"), @"http://[\d.]+:\d+").Value,
            },
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == code && output.Contains(words, StringComparison.Ordinal), output);
    }
}
