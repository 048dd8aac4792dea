using System.Xml.Linq;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Reports;

public sealed class ReportFormatTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    [Fact]
    public void Each_threshold_and_the_end_of_the_job_are_a_test_for_ci_servers()
    {
        var failed = Ended(JobState.Failed, "dc-a & dc-b < 2");
        var suite = XDocument.Parse(JUnitReport.Write(failed)).Root!.Element("testsuite")!;
        var tests = suite.Elements("testcase").Select(test => (
            (string?)test.Attribute("name"), (string?)test.Element("failure")?.Attribute("message")));

        Assert.Equal(("2", "2"), ((string?)suite.Attribute("tests"), (string?)suite.Attribute("failures")));
        Assert.Equal(
            [("the job completes", "failed: dc-a & dc-b < 2"), ("requests > 3", "measured 0")], tests);
        Assert.Equal(
            ["failed: dc-a & dc-b < 2", "measured 0"], suite.Descendants("failure").Select(one => one.Value));
    }

    [Fact]
    public void A_name_that_begins_like_a_formula_stays_text_in_a_spreadsheet()
    {
        var status = Ended(JobState.Completed, "", "=1+1");
        var lines = CsvReport.Write(status).Split('\n');

        Assert.StartsWith(
            "part,workflow,datacenter,worker,step,requests,errors", lines[0], StringComparison.Ordinal);
        Assert.Contains(lines, line => line.StartsWith("workflow,\"'=1+1\",", StringComparison.Ordinal));
    }

    [Fact]
    public void The_name_of_a_file_says_its_format_in_any_letter_case()
    {
        foreach (var (name, start) in
            new[] { ("a.HTML", "<!doctype"), ("a.json", "{"), ("new/a.xml", "<?xml"), ("a.Md", "## ") })
        {
            var path = Path.Combine(_folder, name);
            ReportFile.WriteAll([ReportFile.At(path)], Ended(JobState.Completed, ""));
            Assert.StartsWith(start, File.ReadAllText(path), StringComparison.Ordinal);
        }

        var error = Assert.Throws<CliException>(() => ReportFile.At(Path.Combine(_folder, "a.pdf")));
        Assert.Contains("ends with .html, .json, .csv, .xml (JUnit) or .md", error.Message);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static StatusJson Ended(JobState state, string reason, string workflow = "browse") =>
        JobJson.Full(JobSamples.Status(state, 9) with
        {
            Reason = reason,
            Spec = JobSamples.Spec(workflow) with
            {
                Thresholds =
                    [new(ThresholdMetric.Requests, ThresholdOperator.Above, 3_000_000, "requests > 3")],
            },
        });
}
