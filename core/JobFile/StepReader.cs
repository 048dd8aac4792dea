using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads one step of a scenario.</summary>
internal sealed partial class StepReader(TemplateReader texts, RequestReader requests, RequestSpec? shared)
{
    private static readonly ImmutableArray<string> Known =
        [.. RequestReader.Known, "webSocket", "name", "extract", "check", "think", "if", "repeat"];

    private static readonly ImmutableArray<string> Sources = ["json", "header", "regex", "cookie"];
    private static readonly ImmutableArray<string> Tests =
        ["status", "text", "latency", .. Sources, "is", "contains"];

    private static readonly Duration LongestThink = Duration.FromSeconds(JobLimits.DurationSecondsMax);
    private readonly SortedKeys<string> _names = [];

    public StepSpec? Read(JsonValue at)
    {
        if (at.Fields(Known) is not { } fields) return null;
        var step = fields.Find("webSocket") is { } webSocket
            ? WebSocketStep(fields, webSocket)
            : RequestStep(fields);
        step = step with
        {
            Condition = fields.Find("if") is { } condition ? Condition(condition) : null,
            Checks = fields.Find("check") is { } checks ? Named(checks, "names and conditions", Check) : [],
            Extracts = fields.Find("extract") is { } extracts ? Extracts(extracts) : [],
            Think = fields.Find("think") is { } think ? Think(think) : null,
            Repeat = fields.Find("repeat")?.Integer(1, JobLimits.StepRepeatMax) ?? 1,
        };
        return step.WebSocket is null ? step : Awaiting(step);
    }

    private StepSpec RequestStep(JsonFields fields)
    {
        var request = requests.Read(fields, shared);
        return new StepSpec(Name(fields, StepNames.Of(request)), request);
    }

    private string Name(JsonFields fields, string made)
    {
        if (fields.Find("name") is { } at)
        {
            if (at.Name() is not { } name) return "";
            if (!_names.Add(name)) at.Fault($"is {FoundText.Quoted(name)}, the name of an earlier step");
            return name;
        }

        var unique = made;
        for (var i = 2; !_names.Add(unique); i++) unique = $"{made} ({i})";
        return unique;
    }

    private StepCondition? Condition(JsonValue at)
    {
        if (texts.Text(at, JobLimits.VariableLengthMax) is not { } text) return null;
        var condition = StepCondition.TryParse(text.Written, out var fault);
        if (condition is null)
        {
            var plain = StepCondition.TryParsePlain(text.Written);
            if (plain is null) at.Fault(fault);
            else at.FaultUnlessStored(fault);
            return plain;
        }

        foreach (var side in condition.Doubtful)
            at.Note($"takes {FoundText.Quoted(side)} as one text; put it in quotes if that is meant. "
                + "Both sides of 'and' and 'or' need a placeholder, and only % calculates");
        if (IsOnlyForFirstRun(condition))
            at.Note("holds in a user's first run only, but each run begins as a new visitor: later runs "
                + "have neither the cookies nor the values of this step");
        return condition;
    }

    private static bool IsOnlyForFirstRun(StepCondition condition) =>
        condition.Names.All(name => name == "run") && condition.Holds(_ => "1") == true
        && Enumerable.Range(2, 100).All(run => condition.Holds(_ => $"{run}") != true);

    private List<ExtractSpec> Extracts(JsonValue block)
    {
        var names = new List<string>();
        var extracts = Named(block, "variables and where they are in the answer", (name, at) =>
        {
            if (!JobValues.IsName(name) || JobValues.BuiltIn.Contains(name))
                at.Fault("is not a name for a variable; use letters, digits, _ and -");
            names.Add(name);
            return Source(at) is { } source ? new ExtractSpec(name, source) : null;
        });
        // Only later texts can use them.
        names.ForEach(texts.Know);
        return extracts;
    }

    private static List<T> Named<T>(JsonValue block, string allowed, Func<string, JsonValue, T?> read)
        where T : class
    {
        if (block.AnyFields($"an object of {allowed}") is not { } fields) return [];
        if (fields.InOrder.Count > JobLimits.StepPartsMax)
            block.Fault($"has {fields.InOrder.Count} names; at most {JobLimits.StepPartsMax} are allowed");
        return [.. fields.InOrder.Take(JobLimits.StepPartsMax)
            .Select(field => read(field.Name, field.Value)).OfType<T>()];
    }

    private static AnswerSource? Source(JsonValue at)
    {
        if (!at.IsObject) return Path(at);
        if (at.Fields(Sources) is not { } fields) return null;
        if (fields.InOrder.Count == 1) return Source(fields.InOrder[0].Name, fields.InOrder[0].Value);
        at.Fault($"has {fields.InOrder.Count} fields; use one of {FoundText.Listed(Sources)}");
        return null;
    }

    private static AnswerSource? Source(string name, JsonValue at) => name switch
    {
        "json" => Path(at),
        "header" => at.Name() is { } header ? new AnswerSource.Header(header) : null,
        "cookie" => at.Name() is { } cookie ? new AnswerSource.Cookie(cookie) : null,
        _ => Pattern(at) is { } pattern ? new AnswerSource.Regex(pattern) : null,
    };

    private static AnswerSource.Json? Path(JsonValue at)
    {
        if (at.Text(JobLimits.VariableLengthMax) is not { } text) return null;
        if (JsonPath.TryParse(text) is { } path) return new AnswerSource.Json(path);
        at.Refuse(JsonPath.Grammar);
        return null;
    }

    private static string? Pattern(JsonValue at)
    {
        if (at.Text(JobLimits.VariableLengthMax) is not { } pattern) return null;
        try
        {
            _ = new Regex(pattern, AnswerSource.Regex.Options);
            return pattern;
        }
        // Look-arounds and back-references could take for ever, and are not supported.
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            at.Refuse($"a regular expression without look-arounds and back-references ({e.Message})");
            return null;
        }
    }

    private CheckSpec? Check(string name, JsonValue at)
    {
        if (name.Length > JobLimits.NameLengthMax || name.Trim() == "" || name.Any(char.IsControl))
            at.Fault($"needs a name of 1 to {JobLimits.NameLengthMax} characters");
        if (!at.IsObject && Tests.Contains(name))
        {
            at.Fault("""belongs to a check with a name, such as { "is ok": { "status": 200 } }""");
            return null;
        }

        return Test(at, Tests) is { } test ? new CheckSpec(name, test) : null;
    }

    /// <param name="known">The allowed fields, <c>is</c> and <c>contains</c> last.</param>
    private AnswerTest? Test(JsonValue at, ImmutableArray<string> known)
    {
        if (at.Fields(known) is not { } fields) return null;
        var kinds = fields.InOrder.Where(field => field.Name is not ("is" or "contains")).ToList();
        if (kinds.Count == 1) return Test(kinds[0].Name, kinds[0].Value, fields);
        at.Fault($"has {kinds.Count} conditions; use one of {FoundText.Listed(known[..^2])}");
        return null;
    }

    private AnswerTest? Test(string kind, JsonValue at, JsonFields fields)
    {
        if (kind is "status" or "text" or "latency")
        {
            foreach (var (name, value) in fields.InOrder)
                if (name != kind) value.Fault($"does not belong to {kind}; remove it");
        }

        switch (kind)
        {
            case "status" when at.IsList:
                return new AnswerTest.Status(HttpSpecReader.Statuses(at));
            case "status":
                return at.Integer(100, 599) is { } status ? new AnswerTest.Status([status]) : null;
            case "text":
                return texts.Text(at, JobLimits.VariableLengthMax) is { } text
                    ? new AnswerTest.BodyText(text)
                    : null;
            case "latency":
                return at.Duration(Duration.FromSeconds(JobLimits.RequestTimeoutSecondsMax)) is { } most
                    ? new AnswerTest.Latency(most)
                    : null;
            default:
                return Source(kind, at) is { } source
                    ? new AnswerTest.Value(source, Wanted(fields, "is"), Wanted(fields, "contains"))
                    : null;
        }
    }

    private TextTemplate? Wanted(JsonFields fields, string name) =>
        fields.Find(name) is { } at && at.Scalar(JobLimits.VariableLengthMax) is { } text
            ? texts.Of(at, text, JobLimits.VariableLengthMax)
            : null;

    private static ThinkTime? Think(JsonValue at)
    {
        if (at.IsText(out var text) && text.Contains('-', StringComparison.Ordinal))
        {
            at.Refuse("""a duration, or a list of the shortest and the longest one, such as ["1s", "3s"]""");
            return null;
        }

        if (!at.IsList) return at.Duration(LongestThink) is { } time ? new ThinkTime(time, time) : null;
        var ends = at.Items("two durations, the shorter one first", 2, 2)
            .Select(end => end.Duration(LongestThink)).ToList();
        if (ends is not [{ } from, { } to]) return null;
        if (from <= to) return new ThinkTime(from, to);
        at.Fault($"begins with {from}, which is longer than {to}; write the shorter time first");
        return null;
    }
}
