using System.Text.RegularExpressions;
using Hyperscale.Det.Tests.Sim;

namespace Hyperscale.Det.Tests.Tla;

/// <summary>The machines of keys, retries and completion take only steps of their modules.</summary>
public sealed partial class DecisionTraceTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("traces").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("keys", "Idempotency", 24)]
    [InlineData("retries", "RetryBudget", 20)]
    [InlineData("completion", "BestEffort", 30)]
    [InlineData("keys", "Idempotency", 500, Explicit = true)]
    [InlineData("retries", "RetryBudget", 500, Explicit = true)]
    [InlineData("completion", "BestEffort", 1000, Explicit = true)]
    public async Task Runs_are_accepted_and_take_every_action(string profile, string module, int seeds)
    {
        var files = await TracesOf(profile, seeds);

        var (exitCode, output, error) = await ModelChecker.CheckTraces(files);

        Assert.True(exitCode == 0, output + error);
        Assert.Equal(
            ActionName().Matches(Specifications.Read($"{module}Trace.tla")).Select(one => one.Groups[1].Value)
                .Distinct().Order(),
            files.SelectMany(file => File.ReadLines(file).Skip(1)).Select(line => line.Split('"')[1])
                .Distinct().Order());
    }

    [Theory]
    [InlineData("keys", "Submit")]
    [InlineData("retries", "Counts")]
    [InlineData("completion", "Report")]
    public async Task A_run_whose_entries_are_never_proposed_is_rejected(string profile, string proposal)
    {
        var files = await TracesOf(profile, seeds: 4);
        foreach (var file in files)
            File.WriteAllLines(
                file, [.. File.ReadLines(file).Where(line => !line.Contains($"\"{proposal}\""))]);

        var (exitCode, output, error) = await ModelChecker.CheckTraces(files);

        Assert.True(exitCode == 1, output + error);
    }

    [Theory(Explicit = true)]
    [InlineData("keys", "a-pending-key-is-answered", "Answer.*job")]
    [InlineData("retries", "a-retry-is-granted-before-it-is-counted", "Answers.*grant")]
    [InlineData("completion", "one-datacenter-fewer-is-enough", "Commit")]
    public async Task The_trace_of_a_mutant_is_rejected(string profile, string mutant, string step)
    {
        var files = await TracesOf(profile, seeds: 30, "--mutant", mutant);

        var (exitCode, output, _) = await ModelChecker.CheckTraces(files);

        Assert.Equal(1, exitCode);
        Assert.Matches($"rejected: <<\"{step}", output);
    }

    private async Task<string[]> TracesOf(string profile, int seeds, params string[] more)
    {
        string[] run = ["run", "--profile", profile, "--seeds", $"{seeds}", "--twice-every", "0"];
        await SimProcess.Run([.. run, "--tla-traces", _folder, .. more]);
        var files = Directory.GetFiles(_folder);
        Assert.Equal(seeds, files.Length);
        return files;
    }

    [GeneratedRegex("\\b[tgv]a = \"(\\w+)\"")]
    private static partial Regex ActionName();
}
