using System.Collections.Immutable;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads what a step checks in its answer, and what it takes out of it.</summary>
internal sealed partial class StepReader
{
    private static readonly ImmutableArray<string> Sources =
        ["json", "css", "header", "regex", "cookie", "event"];

    private static readonly ImmutableArray<string> OfExtract = [.. Sources, "attribute", "match", "default"];

    private static readonly ImmutableArray<string> Conditions = ["status", "text", "latency", .. Sources];

    // What may stand beside the condition of an awaited message or event, and of a check.
    private static readonly ImmutableArray<string> OfAwaited =
        ["attribute", "is", "contains", .. AnswerNames.Comparisons, "not"];

    private static readonly ImmutableArray<string> OfCondition = [.. OfAwaited, "count", "match"];

    private static readonly ImmutableArray<MatchChoice> ChoicesOfExtract =
        [MatchChoice.First, MatchChoice.Last, MatchChoice.Random, MatchChoice.All];

    private static readonly ImmutableArray<MatchChoice> ChoicesOfCheck =
        [MatchChoice.Any, MatchChoice.All, MatchChoice.First, MatchChoice.Last];

    private List<ExtractSpec> Extracts(JsonValue block)
    {
        var names = new List<string>();
        var extracts = Named(block, "variables and where they are in the answer", (name, at) =>
        {
            if (!JobValues.IsName(name) || JobValues.BuiltIn.Contains(name))
                at.Fault("is not a name for a variable; use letters, digits, _ and -");
            names.Add(name);
            return Extract(name, at);
        });
        // Only later texts can use them.
        names.ForEach(texts.Know);
        return extracts;
    }

    private ExtractSpec? Extract(string name, JsonValue at)
    {
        if (!at.IsObject) return Path(at) is { } path ? new ExtractSpec(name, path) : null;
        if (at.Fields(OfExtract) is not { } fields) return null;
        var kinds = KindsIn(fields, Sources);
        if (kinds is not [var (kind, value)])
        {
            at.Fault($"has {kinds.Count} sources; use one of {FoundText.Listed(Sources)}");
            return null;
        }

        if (Source(kind, value, fields) is not { } source) return null;
        return new ExtractSpec(name, source)
        {
            Match = Choice(fields, ChoicesOfExtract) ?? MatchChoice.First,
            Default = Wanted(fields, "default"),
        };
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

    // Beside another source, event only says which events that one looks at.
    private static List<(string Name, JsonValue Value)> KindsIn(
        JsonFields fields, ImmutableArray<string> known)
    {
        var kinds = fields.InOrder.Where(field => known.Contains(field.Name)).ToList();
        if (kinds.Count > 1) kinds.RemoveAll(field => field.Name == "event");
        return kinds;
    }

    private static MatchChoice? Choice(JsonFields fields, ImmutableArray<MatchChoice> allowed) =>
        fields.Find("match")?.Choice([.. allowed.Select(AnswerNames.Of)]) is { } at ? allowed[at] : null;

    private CheckSpec? Check(string name, JsonValue at)
    {
        if (name.Length > JobLimits.NameLengthMax || name.Trim() == "" || name.Any(char.IsControl))
            at.Fault($"needs a name of 1 to {JobLimits.NameLengthMax} characters");
        if (!at.IsObject && (Conditions.Contains(name) || OfCondition.Contains(name)))
        {
            at.Fault("""belongs to a check with a name, such as { "is ok": { "status": 200 } }""");
            return null;
        }

        return Test(at, Conditions, OfCondition) is { } test ? new CheckSpec(name, test) : null;
    }

    /// <param name="beside">The fields that may stand beside one of the conditions.</param>
    private AnswerTest? Test(JsonValue at, ImmutableArray<string> conditions, ImmutableArray<string> beside)
    {
        if (at.Fields([.. conditions, .. beside]) is not { } fields) return null;
        var kinds = KindsIn(fields, conditions);
        if (kinds is [var (kind, value)])
            return Test(kind, value, fields) is { } test
                ? test with { IsNegated = fields.Find("not")?.Flag() == true }
                : null;
        at.Fault($"has {kinds.Count} conditions; use one of {FoundText.Listed(conditions)}");
        return null;
    }

    private AnswerTest? Test(string kind, JsonValue at, JsonFields fields)
    {
        if (kind is "status" or "text" or "latency")
        {
            foreach (var (name, value) in fields.InOrder)
                if (name != kind && name != "not") value.Fault($"does not belong to {kind}; remove it");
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
                return Source(kind, at, fields) is { } source ? ValueTest(source, fields) : null;
        }
    }

    private AnswerTest.Value ValueTest(AnswerSource source, JsonFields fields)
    {
        if (fields.Find("count") is not null)
            fields.Find("match")?.Fault("does not go with count, which looks at all matches; remove one");
        return new AnswerTest.Value(source, Wanted(fields, "is"), Wanted(fields, "contains"))
        {
            Bounds = Bounds(fields),
            Count = fields.Find("count") is { } count ? Count(count) : [],
            Match = Choice(fields, ChoicesOfCheck),
        };
    }

    private List<NumberBound> Count(JsonValue at)
    {
        if (!at.IsObject) return Bound(NumberRelation.Exactly, at) is { } exact ? [exact] : [];
        if (at.Fields(AnswerNames.Comparisons) is not { } fields) return [];
        if (fields.InOrder.All(field => field.Value.IsNull))
            at.Fault($"is empty; use a number, or {FoundText.Alternatives(AnswerNames.Comparisons)}");
        return Bounds(fields);
    }

    private List<NumberBound> Bounds(JsonFields fields) =>
    [
        .. AnswerNames.Comparisons
            .Select((name, i) => fields.Find(name) is { } at ? Bound((NumberRelation)i, at) : null)
            .OfType<NumberBound>(),
    ];

    private NumberBound? Bound(NumberRelation relation, JsonValue at)
    {
        if (Scalar(at) is not { } number) return null;
        if (number.HasNames || ConditionSide.NumberOf(number.Written) is not null)
            return new NumberBound(relation, number);
        at.Refuse("a number or a placeholder");
        return null;
    }

    private TextTemplate? Wanted(JsonFields fields, string name) =>
        fields.Find(name) is { } at ? Scalar(at) : null;

    private TextTemplate? Scalar(JsonValue at) => at.Scalar(JobLimits.VariableLengthMax) is { } text
        ? texts.Of(at, text, JobLimits.VariableLengthMax)
        : null;
}
