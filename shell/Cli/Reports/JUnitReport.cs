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
    public static string Write(StatusJson status)
    {
        var report = EndedReport.Of(status);
        var text = new StringBuilder();
        var settings =
            new XmlWriterSettings { Indent = true, OmitXmlDeclaration = true, NewLineChars = "\n" };
        using (var xml = XmlWriter.Create(text, settings))
        {
            var hasCompleted = report.State == JobState.Completed;
            // It is a test only when it fails, so that the tests of other runs keep their names and number.
            var lacks = report.Conclusion == JobConclusion.Inconclusive ? 1 : 0;
            var failures = report.Thresholds.Count(one => one is { Passed: false, IsUnknown: false })
                + (hasCompleted ? 0 : 1) + lacks;
            xml.WriteStartElement("testsuites");
            xml.WriteStartElement("testsuite");
            xml.WriteAttributeString("name", Figures.Clean(report.Name));
            xml.WriteAttributeString("tests", Number(report.Thresholds.Count + 1 + lacks));
            xml.WriteAttributeString("failures", Number(failures));
            xml.WriteAttributeString("errors", "0");
            xml.WriteAttributeString("skipped", Number(report.Thresholds.Count(one => one.IsUnknown)));
            xml.WriteAttributeString("timestamp", WallTimeConverter.Text(report.Submitted));
            xml.WriteAttributeString("time", Seconds(report));
            var samples = report.Failures ?? [];
            Test(
                xml, report, "the job completes", Seconds(report),
                hasCompleted ? null : new Failure(Why(report), samples));
            if (lacks > 0)
                Test(xml, report, "the job makes its whole load", "0", new(Lacks(report), samples));
            foreach (var threshold in report.Thresholds)
            {
                var name = threshold.Described();
                var failure = new Failure(
                    $"measured {Figures.Exact(threshold.Value)}",
                    samples.Where(sample => IsAbout(threshold, sample)));
                Test(xml, report, name, "0", threshold.Passed ? null : failure, threshold.IsUnknown);
            }

            // They are no tests: the job's end and its thresholds decide.
            string[] told =
            [
                .. DecisionLines.WithTarget(report).Concat(report.Caveats ?? []).Select(Figures.Clean),
                .. (report.Apart ?? []).Select(Counts),
            ];
            if (told.Length > 0) xml.WriteElementString("system-out", string.Join('\n', told));
            xml.WriteEndElement();
            xml.WriteEndElement();
        }

        return $"<?xml version=\"1.0\" encoding=\"utf-8\"?>\n{text}\n";
    }

    private static void Test(
        XmlWriter xml, ReportJson report, string name, string time, Failure? failure, bool isUnknown = false)
    {
        xml.WriteStartElement("testcase");
        xml.WriteAttributeString("classname", Figures.Clean(report.Name));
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
        && (threshold.Step ?? sample.Step) == sample.Step;

    private static string Lacks(ReportJson report) =>
        "inconclusive: " + string.Join("; ", report.Untolerated().Select(missing => missing.Text)
            .DefaultIfEmpty(ConclusionText.OtherDatacenters));

    private static string Why(ReportJson report) =>
        Figures.WithReason(Figures.Word(report.State), report.Reason);

    private static string Seconds(ReportJson report) =>
        ((report.Ended ?? report.Submitted) - report.Submitted is var length && length > Duration.Zero
            ? length.Milliseconds / 1000m
            : 0m).ToString(CultureInfo.InvariantCulture);

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);

    private sealed record Failure(string Message, IEnumerable<FailureJson> Samples);
}
