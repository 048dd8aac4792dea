using System.Collections.Immutable;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Scenarios.Bodies;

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
            Match = Choice(source, fields, ChoicesOfExtract) ?? MatchChoice.First,
            Default =
                fields.FindNull("default") is null ? Wanted(fields, "default") : TextTemplate.Literal(""),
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

    private MatchChoice? Choice(AnswerSource source, JsonFields fields, ImmutableArray<MatchChoice> allowed)
    {
        if (fields.Find("match") is not { } match) return null;
        if (source is AnswerSource.Json && _format is null or StreamFormat.Chunks)
            match.Note("has one match to choose from, also if that is a list; for the elements of a list, "
                + $"write {FoundText.Shown(source.Written)}[*]");
        return match.Choice([.. allowed.Select(AnswerNames.Of)]) is { } at ? allowed[at] : null;
    }

    private CheckSpec? Check(string name, JsonValue at)
    {
        if (name.Length > JobLimits.NameLengthMax || name.Trim() == "" || name.Any(char.IsControl))
            at.Fault($"needs a name of 1 to {JobLimits.NameLengthMax} characters");
        if (!at.IsObject && (Conditions.Contains(name) || OfCondition.Contains(name)))
        {
            at.Fault("""belongs to a check with a name, such as { "is ok": { "status": 200 } }""");
            return null;
        }

        if (Test(at, Conditions, OfCondition) is not { } test) return null;
        if (test is AnswerTest.BodyText { Text.Written: "" } or AnswerTest.Value { Contains.Written: "" })
            at.Note("looks for an empty text, which every text contains; for an empty value, use is: \"\"");
        return new CheckSpec(name, test);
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
                if (at.IsEmptyList) at.Fault("is empty, so no answer has it; list at least one status");
                return new AnswerTest.Status(RequestReader.Statuses(at));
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
        var test = new AnswerTest.Value(source, Wanted(fields, "is"), Wanted(fields, "contains"))
        {
            Bounds = Bounds(fields),
            Count = fields.Find("count") is { } count ? Count(count) : [],
            Match = Choice(source, fields, ChoicesOfCheck),
        };
        fields.NoteNull("contains", "to find a null in a list, end the path with [*] and use is: null");
        fields.NoteNull("count", "for no match, use count: 0");
        if (fields.FindNull("is") is null) return test;
        if (source is not (AnswerSource.Json or AnswerSource.JsonQuery))
            fields.NoteNull("is", "only JSON has null; for something that must not be there, use not: true");
        else if (test.Contains is not null || test.Bounds.Count > 0)
            fields.NoteNull("is", "a null cannot meet the other conditions, so give it a check of its own");
        else return test with { IsNull = true };
        return test;
    }

    private List<NumberBound> Count(JsonValue at)
    {
        if (!at.IsObject) return Bound(NumberRelation.Exactly, at) is { } exact ? [exact] : [];
        if (at.Fields(AnswerNames.Comparisons) is not { } fields) return [];
        if (fields.InOrder.All(field => field.Value.IsNull))
            at.Fault($"is empty; use a number, or {FoundText.Alternatives(AnswerNames.Comparisons)}");
        return Bounds(fields);
    }

    private List<NumberBound> Bounds(JsonFields fields)
    {
        foreach (var name in AnswerNames.Comparisons) fields.NoteNull(name, "use a number, or remove it");
        return
        [
            .. AnswerNames.Comparisons
                .Select((name, i) => fields.Find(name) is { } at ? Bound((NumberRelation)i, at) : null)
                .OfType<NumberBound>(),
        ];
    }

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
