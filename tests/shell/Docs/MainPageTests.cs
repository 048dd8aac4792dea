using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>The job that the main page shows is the one that its command runs.</summary>
public sealed class MainPageTests
{
    private static readonly ReferencePage Page = new("../README.md");

    [Fact]
    public void The_page_shows_the_whole_job_file_that_it_runs()
    {
        var lines = File.ReadLines(Path.Combine(Examples.Directory, "ramp.yaml"));
        var shown = string.Concat(lines.Select(line => $"{line}\n"));

        Assert.Contains("shell -- run shell/examples/ramp.yaml", Page.Text, StringComparison.Ordinal);
        Assert.Contains($"```yaml\n{shown}```", Page.Text, StringComparison.Ordinal);
    }
}
