using System.Globalization;
using System.Text;
using System.Xml;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>The result of a job as CI servers read it: its end and each threshold are a test.</summary>
internal static class JUnitReport
{
    private const string Completes = "the job completes";

    public static string Write(StatusJson status) =>
        Write([new SuiteResult("", ExitCode.Ok) { Status = status }]);

    /// <summary>Each job is a suite of tests.</summary>
    public static string Write(IEnumerable<SuiteResult> jobs)
    {
        var text = new StringBuilder();
        var settings =
            new XmlWriterSettings { Indent = true, OmitXmlDeclaration = true, NewLineChars = "\n" };
        using (var xml = XmlWriter.Create(text, settings))
        {
            xml.WriteStartElement("testsuites");
            foreach (var job in jobs)
            {
                xml.WriteStartElement("testsuite");
                if (job.Status is { } status) WriteTests(xml, EndedReport.Of(status));
                else WriteUnfinished(xml, job);
                xml.WriteEndElement();
            }

            xml.WriteEndElement();
        }

        return $"<?xml version=\"1.0\" encoding=\"utf-8\"?>\n{text}\n";
    }

    private static void WriteCounts(XmlWriter xml, string name, int tests, int failures, int skipped)
    {
        xml.WriteAttributeString("name", Figures.Clean(name));
        xml.WriteAttributeString("tests", Number(tests));
        xml.WriteAttributeString("failures", Number(failures));
        xml.WriteAttributeString("errors", "0");
        xml.WriteAttributeString("skipped", Number(skipped));
    }

    private static void WriteUnfinished(XmlWriter xml, SuiteResult job)
    {
        WriteCounts(xml, job.Name, tests: 1, failures: 1, skipped: 0);
        Test(xml, job.Name, Completes, "0", new Failure(job.Fault ?? "", []));
    }

    private static void WriteTests(XmlWriter xml, ReportJson report)
    {
        var hasCompleted = report.State == JobState.Completed;
        // It is a test only when it fails, so that the tests of other runs keep their names and number.
        var lacks = report.Conclusion == JobConclusion.Inconclusive ? 1 : 0;
        var failures = report.Thresholds.Count(one => one is { Passed: false, IsUnknown: false })
            + (hasCompleted ? 0 : 1) + lacks;
        var skipped = report.Thresholds.Count(one => one.IsUnknown);
        WriteCounts(xml, report.Name, report.Thresholds.Count + 1 + lacks, failures, skipped);
        xml.WriteAttributeString("timestamp", WallTimeConverter.Text(report.Submitted));
        xml.WriteAttributeString("time", Seconds(report));
        var samples = report.Failures ?? [];
        Test(xml, report.Name, Completes, Seconds(report),
            hasCompleted ? null : new Failure(Why(report), samples));
        if (lacks > 0) Test(
            xml, report.Name, "the job makes its whole load", "0", new(Lacks(report), samples));
        foreach (var threshold in report.Thresholds)
        {
            var failure = new Failure(
                $"measured {Figures.Exact(threshold.Value)}{ThresholdLines.Where(threshold)}",
                samples.Where(sample => IsAbout(threshold, sample)));
            Test(xml, report.Name, threshold.Described(), "0", threshold.Passed ? null : failure,
                threshold.IsUnknown);
        }

        // They are no tests: the job's end and its thresholds decide.
        string[] told =
        [
            .. DecisionLines.WithTarget(report).Concat(report.Caveats ?? []).Select(Figures.Clean),
            .. (report.Apart ?? []).Select(Counts),
        ];
        if (told.Length > 0) xml.WriteElementString("system-out", string.Join('\n', told));
    }

    private static void Test(
        XmlWriter xml, string job, string name, string time, Failure? failure, bool isUnknown = false)
    {
        xml.WriteStartElement("testcase");
        xml.WriteAttributeString("classname", Figures.Clean(job));
        xml.WriteAttributeString("name", Figures.Clean(name));
        xml.WriteAttributeString("time", time);
        if (isUnknown) xml.WriteElementString("skipped", "no numbers were reported");
        else if (failure is not null)
        {
            xml.WriteStartElement("failure");
            var message = Figures.Clean(failure.Message);
            xml.WriteAttributeString("message", message);
            // GitLab shows only the text of a failure that has both.
            xml.WriteString(string.Join('\n', FailureLines.Short(failure.Samples).Prepend(message)));
            xml.WriteEndElement();
        }

        xml.WriteEndElement();
    }

    private static string Counts(NonLoadJson part)
    {
        var kinds = part.ErrorKinds.Select(kind => $"{kind.Kind} {Figures.Count(kind.Count)}");
        return Figures.Clean(
            NonLoadLines.Of(part) + (part.ErrorKinds.Count == 0 ? "" : $" ({string.Join(", ", kinds)})"));
    }

    private static bool IsAbout(ThresholdJson threshold, FailureJson sample) =>
        (threshold.Workflow ?? sample.Workflow) == sample.Workflow
        && (threshold.WorstStep ?? threshold.Step ?? sample.Step) == sample.Step;

    private static string Lacks(ReportJson report) =>
        "inconclusive: " + string.Join("; ", report.Untolerated().Select(missing => missing.Text)
            .DefaultIfEmpty(ConclusionJson.OtherDatacenters));

    private static string Why(ReportJson report) =>
        Figures.WithReason(Figures.Word(report.State), report.Reason);

    private static string Seconds(ReportJson report) =>
        ((report.Ended ?? report.Submitted) - report.Submitted is var length && length > Duration.Zero
            ? length.Milliseconds / 1000m
            : 0m).ToString(CultureInfo.InvariantCulture);

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);

    private sealed record Failure(string Message, IEnumerable<FailureJson> Samples);
}
