using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Workloads.Tools;

/// <summary>Reads what k6 tells only in its log and its progress: exceptions, and iterations that were cut
/// off.</summary>
internal sealed partial class K6Messages
{
    private static readonly (string Unit, int Seconds)[] Units =
        [("d", 86_400), ("h", 3600), ("m", 60), ("s", 1)];

    private long _interrupted;
    private bool _isInProgress;

    /// <summary>Whether the user sees the line. Progress would push all else out of the output.</summary>
    public bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        var text = Encoding.UTF8.GetString(line);
        if (Progress().Match(text) is { Success: true } progress)
        {
            _interrupted = long.Parse(progress.Groups["cut"].ValueSpan, CultureInfo.InvariantCulture);
            results.SecondsMax = Units.Where(unit => progress.Groups[unit.Unit].Success).Sum(unit =>
                unit.Seconds * double.Parse(progress.Groups[unit.Unit].Value, CultureInfo.InvariantCulture));
            _isInProgress = true;
            return false;
        }

        if (_isInProgress && (text == "" || text.Contains("% ]", StringComparison.Ordinal))) return false;
        _isInProgress = false;
        if (IterationError().Match(text) is { Success: true } error)
            results.AddScriptErrors(MessageOf(error.Groups["text"].Value), 1);
        return true;
    }

    public void End(ToolResults results)
    {
        results.Script.AddUnfinished(_interrupted);
        results.Note("k6 cut off an iteration; its open request is not in the result", _interrupted);
    }

    // The message has the escapes of Go, and ends with the stack.
    private static string MessageOf(string quoted) => Escape().Replace(
        quoted.Split(@"\n\tat ")[0],
        escape => escape.Value[1] is 'n' or 'r' or 't' ? " " : escape.Value[1..]);

    [GeneratedRegex(
        @"^running \(((?<d>[0-9]{1,6})d)?((?<h>[0-9]{1,2})h)?((?<m>[0-9]{1,2})m)?"
        + @"(?<s>[0-9]{1,2}(\.[0-9])?)s\), .* and (?<cut>[0-9]{1,15}) interrupted iterations")]
    private static partial Regex Progress();

    // Only errors of iterations name their executor. The second form is that of --log-format json.
    [GeneratedRegex(
        """^time="[^"]*" level=error msg=("(?<text>(?>[^"\\]+|\\.)*)"|(?<text>[^" ]+)) executor="""
        + """|^\{"executor":"[^"]*","level":"error","msg":"(?<text>(?>[^"\\]+|\\.)*)""")]
    private static partial Regex IterationError();

    [GeneratedRegex("""\\["\\nrt]""")]
    private static partial Regex Escape();
}
