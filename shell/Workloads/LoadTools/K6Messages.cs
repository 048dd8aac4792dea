using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.Workloads.LoadTools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads what k6 tells only in its log and its progress: exceptions, invalid requests, scenarios,
/// and iterations that were cut off.</summary>
/// <param name="hasVus">Whether the job file sets the load.</param>
internal sealed partial class K6Messages(bool hasVus)
{
    private const int ScenariosMax = 1000;

    // A text in the quotes of Go or JSON, and the beginning of a line of the log.
    private const string Quoted = """(?<text>(?>[^"\\]+|\\.)*)""";
    private const string Level = """^time="[^"]*" level=""";

    private static readonly (string Unit, int Seconds)[] Units =
        [("d", 86_400), ("h", 3600), ("m", 60), ("s", 1)];

    private readonly HashSet<string> _withMaxDuration = [];
    private long _interrupted;
    private bool _isInProgress;

    // Null before the first scenario.
    private bool? _hasOnlyRates;

    /// <summary>Whether the user sees the line. Progress would push all else out of the output.</summary>
    public bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        var text = Encoding.UTF8.GetString(line);
        if (Progress().Match(text) is { Success: true } progress)
        {
            _interrupted = long.Parse(progress.Groups["cut"].ValueSpan, CultureInfo.InvariantCulture);
            results.Facts.SecondsMax = Units.Where(unit => progress.Groups[unit.Unit].Success).Sum(unit =>
                unit.Seconds * double.Parse(progress.Groups[unit.Unit].Value, CultureInfo.InvariantCulture));
            _isInProgress = true;
            return false;
        }

        if (_isInProgress && (text == "" || text.Contains("% ]", StringComparison.Ordinal))) return false;
        _isInProgress = false;
        if (Scenario().Match(text) is { Success: true } listed)
            _hasOnlyRates = _hasOnlyRates != false && listed.Groups["rate"].Success;
        results.Facts.Users.HasRate = _hasOnlyRates == true;
        if (CountedScenario().Match(text) is { Success: true } scenario)
        {
            if (_withMaxDuration.Count < ScenariosMax) _withMaxDuration.Add(scenario.Groups["name"].Value);
        }
        else if (!FromConsole().IsMatch(text)) ReadLog(text, results);

        return true;
    }

    /// <summary>Whether the scenario has a number of iterations, and a time to make them in.</summary>
    public bool HasMaxDuration(string scenario) => _withMaxDuration.Contains(scenario);

    public void End(ToolResults results)
    {
        results.Facts.Script.AddCut(_interrupted);
        results.Facts.Users.SeeInterrupted(_interrupted);
        results.Note("k6 cut off an iteration; its open request is not in the result", _interrupted);
    }

    private void ReadLog(string text, ToolResults results)
    {
        if (IterationError().Match(text) is { Success: true } thrown)
            results.AddScriptErrors(MessageOf(thrown), 1, ScenarioOfError().Match(text).Groups["name"].Value);
        else if (InvalidRequest().Match(text) is { Success: true } invalid)
        {
            results.Drop(1, DropReason.InvalidRequest);
            results.Note("k6 did not send a request", MessageOf(invalid), 1);
        }
        else if (hasVus && text.Contains("function 'default' not found", StringComparison.Ordinal))
            results.ExitCause = "vus runs the default function of the script, and it has none; leave out vus "
                + "to run its scenarios";
        else if (OtherError().Match(text) is { Success: true } error)
            results.Note("k6 logged an error", MessageOf(error), 1);
        else if (text.Contains("configuration overrode scenarios configuration", StringComparison.Ordinal))
            results.Note(hasVus
                ? "vus of the job file replaces the scenarios of the script, so only its default function "
                    + "runs; leave out vus to keep them"
                : "the arguments replace the scenarios of the script, so only its default function runs");
    }

    // The message has the escapes of Go, and ends with the stack.
    private static string MessageOf(Match match) => Escape().Replace(
        match.Groups["text"].Value.Split(@"\n\tat ")[0],
        escape => escape.Value[1] is 'n' or 'r' or 't' ? " " : escape.Value[1..]);

    [GeneratedRegex(
        @"^running \(((?<d>[0-9]{1,6})d)?((?<h>[0-9]{1,2})h)?((?<m>[0-9]{1,2})m)?"
        + @"(?<s>[0-9]{1,2}(\.[0-9])?)s\), .* and (?<cut>[0-9]{1,15}) interrupted iterations")]
    private static partial Regex Progress();

    // Only errors of iterations name their executor. The second form is that of --log-format json.
    [GeneratedRegex(
        $"""{Level}error msg=("{Quoted}"|(?<text>[^" ]+)) executor="""
        + $$"""|^\{"executor":"[^"]*",("hint":"[^"]*",)?"level":"error","msg":"{{Quoted}}""")]
    private static partial Regex IterationError();

    [GeneratedRegex($$"""{{Level}}error msg="{{Quoted}}|^\{.*"level":"error","msg":"{{Quoted}}""")]
    private static partial Regex OtherError();

    // k6 has no metrics for a request that it cannot build. All other failed requests have them.
    [GeneratedRegex(
        $$"""({{Level}}warning msg="(Request Failed|A batch request failed)" error=|^\{"error":)"""
        + $"\"(?=invalid URL|invalid timeout value|unknown request body type){Quoted}")]
    private static partial Regex InvalidRequest();

    [GeneratedRegex(""" source=console$|,"source":"console",""")]
    private static partial Regex FromConsole();

    // The fields of a line are sorted by name, so only the source follows.
    [GeneratedRegex("""( scenario=|"scenario":")(?<name>[\w-]{1,200})""", RegexOptions.RightToLeft)]
    private static partial Regex ScenarioOfError();

    [GeneratedRegex(@"^ +\* [\w-]{1,200}: (Up to )?[0-9.]+ (?<rate>iterations/s )?")]
    private static partial Regex Scenario();

    [GeneratedRegex(@"^ +\* (?<name>[\w-]{1,200}): [0-9]+ iterations .*\(maxDuration: ")]
    private static partial Regex CountedScenario();

    [GeneratedRegex("""\\["\\nrt]""")]
    private static partial Regex Escape();
}
