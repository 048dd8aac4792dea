using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads what a step checks in its answer, and what it takes out of it.</summary>
internal sealed partial class StepReader
{
    private static readonly ImmutableArray<string> Sources = ["json", "header", "regex", "cookie"];
    private static readonly ImmutableArray<string> Tests =
        ["status", "text", "latency", .. Sources, "is", "contains"];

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
}
