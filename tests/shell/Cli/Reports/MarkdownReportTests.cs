using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Reports;

public sealed class MarkdownReportTests
{
    [Fact]
    public void A_summary_has_the_conclusion_target_thresholds_steps_baseline_and_errors()
    {
        var slower = new DifferenceJson(null, "p95 ms", 5, 10, ChangeVerdict.Worse);
        var lines = MarkdownReport.Write(ExampleResults.Of("ramp.yaml", errors: 150).With(report =>
            report with { Baseline = new(report.Id, 0.1m, ChangeVerdict.Worse, [slower]) })).Split('\n');

        Assert.Equal("## Load test ramp: threshold crossed", lines[0]);
        Assert.Subset(lines.ToHashSet(), new HashSet<string>
        {
            @"* sent: 6000 requests in 20s to http\://127.0.0.1:43465, from 2 datacenters",
            "* load: at most 200 iterations/s of 2 steps on the target in all (100 in each of 2 datacenters)",
            "| errorRate &lt; 0.01 | 0.1 | crossed |",
            "| browse | list | 3000 | 300 | 150.0 | 10.00 | 10.00 | 10.00 | 10.00 |",
            "* baseline: worse than job 012-0000000042 by more than 10% and noise",
            "| all | p95 ms | 5 | 10 | +100.0% | different: worse |",
            "errors: 600 (status 503)",
        });
    }

    [Theory]
    [InlineData("a|b\\|c", @"a\|b\\\|c")]
    [InlineData("<img src=x> &lt;", "&lt;img src=x&gt; &amp;lt;")]
    [InlineData("@team #12", @"@&#8203;team \#&#8203;12")]
    [InlineData("![a](http://b) www.c.test", @"!\[a\](http\://b) www\.c.test")]
    [InlineData("*a* _b_ `c` ~d~ $e$\n\nf", @"\*a\* \_b\_ \`c\` \~d\~ \$e\$  f")]
    public void Names_and_notes_stay_text(string text, string escaped)
    {
        var summary = MarkdownReport.Write(ExampleResults.Of("ramp.yaml").With(report => report with
        {
            Name = text,
            Notes = [text],
            Workflows = [report.Workflows[0] with { Steps = [new StepJson(text, 1, 0, 0, null)] }],
        }));

        Assert.StartsWith($"## Load test {escaped}: passed\n", summary);
        Assert.Contains($"\n| browse | {escaped} | 1 |", summary);
        Assert.EndsWith($"\n* {escaped}\n", summary);
    }

    [Fact]
    public void An_answer_cannot_end_the_block_that_it_stands_in()
    {
        var status = FailedJobs.Ended(FailedJobs.Everywhere("\n````\n@team"));
        var lines = MarkdownReport.Write(status).Split('\n');

        Assert.Equal(["`````text", "`````"], lines.Where(line => line.TrimStart().StartsWith('`')));
        Assert.DoesNotContain(lines.SkipWhile(line => line != "`````"), line => line.Contains("@team"));
    }
}
