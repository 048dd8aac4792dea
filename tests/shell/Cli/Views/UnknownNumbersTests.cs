using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Views;

/// <summary>A job was cancelled while its only datacenter was cut off.</summary>
public sealed class UnknownNumbersTests
{
    private static readonly StatusJson Status = JobJson.Full(new JobStatus(
        JobSamples.Id,
        JobSpecReader.Read(
            """
            { "name": "j", "thresholds": ["errorRate < 0.1"], "workflows": [
              { "name": "w", "kind": "http", "duration": "60s", "rate": 9, "http": { "url": "http://h/" } }] }
            """u8.ToArray(), null, [])!,
        JobState.Cancelled, "cancelled on request", 1, default, default(WallTime),
        [
            new SlotStatus(0, "dc-a", SlotPhase.Running, "", null, [])
            {
                IsUnheard = true, SilentFor = Duration.FromSeconds(45), LoadUntil = new WallTime(90_000),
            },
        ]));

    [Fact]
    public void The_status_says_until_when_load_may_run_and_the_report_has_no_such_time()
    {
        Assert.StartsWith(
            "dc-a has been silent for 45s; load may still run there until 1970-01-01T00:01:30",
            Assert.Single(ProgressSheet.Silences(Status)), StringComparison.Ordinal);
        Assert.DoesNotContain(Status.Report!.Notes, note => note.Contains("45s", StringComparison.Ordinal));
        Assert.Contains(Status.Report.Notes, note => note.Contains("dc-a", StringComparison.Ordinal));
    }

    [Fact]
    public void No_table_has_a_zero()
    {
        var result = ResultSheet.Of(Status.Report!, JobPlan.Of(Status));
        var brief = new ResultDigest(Status, JobPlan.Of(Status), new(9, 9, 9, 9, 9, 9), 100).Steps()!;
        var rows = new[] { result, brief, ProgressSheet.Of(Status) }
            .SelectMany(sheet => sheet.ToPlainText().TrimEnd().Split('\n').Skip(1))
            .Select(row => row.Split(' ')).ToList();

        Assert.All(rows, row => Assert.Contains("unknown", row));
        Assert.All(rows, row => Assert.DoesNotContain("0", row));
    }

    [Fact]
    public void The_short_result_says_what_is_unknown()
    {
        using var output = new StringWriter();
        ResultView.Draw(Status, JobPlan.Of(Status), JobPictures.Plain(output));

        Assert.Contains("\nsent: an unknown number of requests to http://h\n", output.ToString());
        Assert.Contains("\nthreshold unknown: errorRate < 0.1", output.ToString());
        Assert.Contains("\ncoverage: 0 of 1 datacenters completed, missing dc-a", output.ToString());
        Assert.Contains("\nnote: dc-a has been silent for 45s", output.ToString());
    }

    [Fact]
    public void No_report_has_a_zero()
    {
        Assert.Matches("\njob,+\n", CsvReport.Write(Status));
        Assert.Contains("<skipped>", JUnitReport.Write(Status), StringComparison.Ordinal);
        Assert.Null(Status.Report!.Coverage.DoneRequests);
        Assert.All(ComparisonJson.Of(Status.Report, Status.Report).Differences, one => Assert.Null(one.A));
    }
}
