using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Sim.Cli;

/// <summary>The main page's way from a seed to a test works as it is written.</summary>
public sealed class MainPageTests : IDisposable
{
    private static readonly string Section = File
        .ReadAllText(Path.Combine(AppContext.BaseDirectory, "README.md")).ReplaceLineEndings("\n")
        .Split("## Reproduce a bug from its seed")[1].Split("\n## ")[0];

    private static readonly string[] Bug = Regex.Match(Section, "bug=\"(.*)\"").Groups[1].Value.Split(' ');

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Explicit = true)]
    public async Task The_replay_prints_what_the_page_shows()
    {
        var (exitCode, output) = await SimProcess.Run(["replay", .. Bug]);

        Assert.Equal(1, exitCode);
        var shown = Section.Split("```text\n")[1].Split("```")[0].Split(['\n', '…']);
        Assert.All(shown, part => Assert.True(
            output.Contains(part, StringComparison.Ordinal), $"Correct '{part}' in README.md:\n{output}"));
    }

    [Fact(Explicit = true)]
    public async Task The_seed_shrinks_to_a_test()
    {
        var (plan, test) = (Path.Combine(_folder, "plan.json"), Path.Combine(_folder, "LastRetryTests.cs"));

        await SimProcess.Run(["shrink", .. Bug, "--out", plan, "--test", test]);

        Assert.Contains("class LastRetryTests", File.ReadLines(test).Single(line => line.Contains("class ")));
    }
}
