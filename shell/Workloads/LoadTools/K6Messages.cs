using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Tools;
using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads what k6 tells only in its log and its progress: exceptions, invalid requests, scenarios,
/// and iterations that were cut off.</summary>
/// <param name="hasVus">Whether the job file sets the load.</param>
internal sealed partial class K6Messages(bool hasVus)
{
    private const int ScenariosMax = 1000;
    private const string LoggedError = "k6 logged an error";
    private const string NoSummary = "failed to handle the end-of-test summary";

    // A text in the quotes of Go or JSON, and the beginning of a line of the log.
    private const string Quoted = """(?<text>(?>[^"\\]+|\\.)*)""";
    private const string Level = """^time="[^"]*" level=""";

    private static readonly (string Unit, int Seconds)[] Units =
        [("d", 86_400), ("h", 3600), ("m", 60), ("s", 1)];

    private readonly HashSet<string> _withMaxDuration = [];
    private long _interrupted;
    private long _failedSummaries;
    private bool _isInProgress;

    // Null before the first scenario.
    private bool? _hasOnlyRates;

    // Null unless all scenarios begin at once, and have a constant rate for this time.
    private Duration? _constantFor;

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
        // The list comes first. A summary of the script can have similar lines.
        if (results.Facts.SecondsMax is null && Scenario().Match(text) is { Success: true } listed)
            ReadScenario(listed, results.Facts.Users);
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
        // As for job files, the end may cut off up to a quarter of the iterations without a note.
        if (3 * _interrupted > (results.Facts.Script.Runs ?? 0))
            results.Note("k6 cut off an iteration at the end; open requests are not counted", _interrupted);
        // k6 cannot sum up nothing, on a worker that the script has no work for.
        if (!results.IsEmpty) results.Note(LoggedError, NoSummary, _failedSummaries);
    }

    private void ReadScenario(Match listed, ScriptUsers users)
    {
        var isConstant = Duration.TryParse(listed.Groups["length"].Value, out var length)
            && !listed.Groups["ramps"].Success && length.Nanoseconds <= JobLimits.NanosecondsMax;
        _constantFor = isConstant && (_hasOnlyRates is null || _constantFor == length) ? length : null;
        _hasOnlyRates = _hasOnlyRates != false && listed.Groups["rate"].Success;
        users.HasRate = _hasOnlyRates == true;
        users.SeeConstantRate(_constantFor);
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
        {
            if (MessageOf(error) == NoSummary) _failedSummaries++;
            else results.Note(LoggedError, MessageOf(error), 1);
        }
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

    [GeneratedRegex(
        @"^ +\* [\w-]{1,200}: (?<ramps>Up to )?[0-9.]+ "
        + @"(?<rate>iterations/s (for (?<length>\S+) (?!.*startTime: ))?)?")]
    private static partial Regex Scenario();

    [GeneratedRegex(@"^ +\* (?<name>[\w-]{1,200}): [0-9]+ iterations .*\(maxDuration: ")]
    private static partial Regex CountedScenario();

    [GeneratedRegex("""\\["\\nrt]""")]
    private static partial Regex Escape();
}
