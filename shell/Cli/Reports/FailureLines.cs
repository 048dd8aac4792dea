using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>Samples of failed requests as lines of text.</summary>
/// <remarks>The target chooses these texts. So every line begins with words of ours, and has no character
/// that a terminal obeys or that XML forbids.</remarks>
internal static class FailureLines
{
    private const int ShortSamplesMax = 10;
    private const int ShortBodyLengthMax = 300;

    public static void Draw(IReadOnlyList<FailureJson>? failures, CliContext context)
    {
        if (failures is null) return;
        var lines = context.IsVerbose ? failures.SelectMany(Whole) : Short(failures);
        foreach (var line in lines) context.Out.WriteLine(line);
        if (context.IsVerbose) return;
        var samples = Figures.Counted(failures.Count, "sample");
        context.Out.WriteLine($"failures: --verbose and the reports show {samples} with headers");
    }

    /// <summary>The first sample of each step and kind of error, without headers.</summary>
    public static IEnumerable<string> Short(IEnumerable<FailureJson> failures)
    {
        List<FailureJson> firsts = [.. failures.DistinctBy(one => (one.Workflow, one.Step, one.Kind))];
        var lines = firsts.Take(ShortSamplesMax).SelectMany(failure => Whole(
            failure with { RequestHeaders = [], Headers = [], Body = OneLine(failure.Body) }));
        return firsts.Count <= ShortSamplesMax
            ? lines
            : lines.Append($"failure: {Figures.Count(firsts.Count - ShortSamplesMax)} more are not shown");
    }

    /// <summary>One sample in as few lines as possible. None repeats what the kind of error says.</summary>
    public static IEnumerable<string> Brief(FailureJson failure, int width)
    {
        var isStatus = failure.Kind == $"status {failure.Status}";
        var lines = Whole(failure with
        {
            RequestHeaders = [],
            Headers = [],
            Body = OneLine(failure.Body),
            Status = isStatus ? null : failure.Status,
            Expected = isStatus && failure.Status >= 400 ? null : failure.Expected,
            Actual = failure.Actual == failure.Kind ? null : failure.Actual,
        });
        return lines.Select((line, index) => index == 0 ? line : Figures.Clipped(line, width));
    }

    private static IEnumerable<string> Whole(FailureJson failure)
    {
        var step = failure.Step is null ? "" : $"step '{failure.Step}' of ";
        var after = Figures.Rate(failure.AfterJobMs.GetValueOrDefault() / 1000d);
        List<string> lines =
            [$"failure: {failure.Kind}, in {step}workflow '{failure.Workflow}' at {after} s"];
        if (failure.Request != "") lines.Add($"  > {failure.Request}");
        lines.AddRange(failure.RequestHeaders.Select(header => $"  > {header}"));
        if (failure.Status is { } status) lines.Add($"  < status {Figures.Count(status)}");
        lines.AddRange(failure.Headers.Select(header => $"  < {header}"));
        if (failure.Body.Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\n') is not "" and var body)
            lines.AddRange(body.Split('\n').Select(line => $"  | {line}"));
        if (failure.Expected is not null) lines.Add($"  expected: {failure.Expected}");
        if (failure.Actual is not null) lines.Add($"  actual:   {failure.Actual}");
        if (failure.TraceId is not null) lines.Add($"  trace: {failure.TraceId}");
        return lines.Select(Visible);
    }

    // Pages of errors are mostly indentation.
    private static string OneLine(string body)
    {
        var words = body.Split([' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        var line = string.Join(' ', words);
        return line.Length <= ShortBodyLengthMax ? line : $"{ClippedText.Of(line, ShortBodyLengthMax)}...";
    }

    // A blank in place of such a character would hide why two values differ.
    private static string Visible(string text)
    {
        var visible = new StringBuilder();
        foreach (var character in text)
        {
            if (!Figures.IsUnsafe(character)) visible.Append(character);
            else if (character is '\n') visible.Append("\\n");
            else if (character is '\r') visible.Append("\\r");
            else if (character is '\t') visible.Append("\\t");
            else visible.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
        }

        return visible.ToString();
    }
}
