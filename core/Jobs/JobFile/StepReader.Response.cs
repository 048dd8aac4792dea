using System.Collections.Immutable;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads what a step checks in its response, and what it takes out of it.</summary>
internal sealed partial class StepReader
{
    private static readonly ImmutableArray<string> Sources =
        [.. ResponseSource.Declared.All.Select(one => one.Name).Where(name => name != "attribute")];

    private static readonly ImmutableArray<string> Conditions = ["status", "text", "latency", .. Sources];

    private static readonly ImmutableArray<string> Comparisons =
        [.. NumberBounds.Declared.All.Select(one => one.Name)];

    private List<ExtractSpec> Extracts(JsonValue block)
    {
        var names = new List<string>();
        var extracts = Named(block, "variables and where they are in the response", (name, at) =>
        {
            if (!JobValues.IsName(name) || JobValues.BuiltIn.Contains(name))
                at.Fault("is not a name for a variable; use letters, digits, _ and -");
            else if (texts.IsComputed(name)) at.Fault("is a computed variable; use another name");
            names.Add(name);
            return Extract(name, at);
        });
        // Only later texts can use them.
        names.ForEach(texts.Know);
        return extracts;
    }

    private ExtractSpec? Extract(string name, JsonValue at)
    {
        if (!at.IsObject) return _sources.Path(at) is { } path ? new ExtractSpec(name, path) : null;
        if (at.Fields() is not { } fields) return null;
        if (fields.Find("status") is { } status)
        {
            if (status.Flag() == false) status.Refuse("true");
            foreach (var (_, other) in fields.InOrder.Where(field => field.Name != "status"))
                other.Fault("does not belong to status; remove it");
            return new ExtractSpec(name, new ResponseSource.Status());
        }

        var kinds = KindsIn(fields, Sources);
        if (kinds is not [var (kind, value)])
        {
            at.Unreadable($"has {kinds.Count} sources; use one of {FoundText.Listed(Sources.Add("status"))}");
            return null;
        }

        if (_sources.Read(kind, value, fields) is not { } source) return null;
        NoteOneMatch(source, fields);
        return fields.Plain(new ExtractSpec(name, source)) with
        {
            Default =
                fields.FindNull("default") is null ? Wanted(fields, "default") : TextTemplate.Literal(""),
        };
    }

    private static List<T> Named<T>(JsonValue block, string allowed, Func<string, JsonValue, T?> read)
        where T : class => [.. block.Entries(allowed).Select(one => read(one.Name, one.Value)).OfType<T>()];

    // Beside another source, event only says which events that one looks at. Beside a header or the URL,
    // regex takes a part of it.
    private static List<(string Name, JsonValue Value)> KindsIn(
        JsonFields fields, ImmutableArray<string> known)
    {
        var kinds = fields.InOrder.Where(field => known.Contains(field.Name)).ToList();
        if (kinds.Count > 1) kinds.RemoveAll(field => field.Name == "event");
        if ((fields.Find("header") ?? fields.Find("url")) is not null)
            kinds.RemoveAll(field => field.Name == "regex");
        return kinds;
    }

    private void NoteOneMatch(ResponseSource source, JsonFields fields)
    {
        if (source is ResponseSource.Json && _sources.Format is null or StreamFormat.Chunks)
            fields.Find("match")?.Note("has one match to choose from, also if that is a list; for the "
                + $"elements of a list, write {FoundText.Shown(source.Written)}[*]");
    }

    private CheckSpec? Check(string name, JsonValue at)
    {
        if (name.Length > JobLimits.NameLengthMax || name.Trim() == "" || name.Any(char.IsControl))
            at.Fault($"needs a name of 1 to {JobLimits.NameLengthMax} characters");
        if (!at.IsObject && ResponseTest.Declared.Has(name))
        {
            at.Fault("""belongs to a check with a name, such as { "is ok": { "status": 200 } }""");
            return null;
        }

        if (Test(at) is not { } test) return null;
        if (test is ResponseTest.BodyText { Text.Written: "" } or ResponseTest.Value { Contains.Written: "" })
            at.Note("looks for an empty string, which is always found; for an empty value, use is: \"\"");
        return new CheckSpec(name, test);
    }

    private ResponseTest? Test(JsonValue at)
    {
        if (at.Fields() is not { } fields) return null;
        var kinds = KindsIn(fields, Conditions);
        if (kinds is [var (kind, value)])
            return Test(kind, value, fields) is { } test ? fields.Plain(test) : null;
        var conditions = Conditions.RemoveAll(name => at.Shape.Field(name) is null);
        at.Unreadable($"has {kinds.Count} conditions; use one of {FoundText.Listed(conditions)}");
        return null;
    }

    private ResponseTest? Test(string kind, JsonValue at, JsonFields fields)
    {
        if (kind is "status" or "text" or "latency")
        {
            foreach (var (name, value) in fields.InOrder)
                if (name != kind && name is not ("not" or "soft"))
                    value.Fault($"does not belong to {kind}; remove it");
        }

        switch (kind)
        {
            case "status":
                if (at.IsEmptyList) at.Fault("is empty, so no response has it; list at least one status");
                return new ResponseTest.Status(RequestReader.Statuses(at));
            case "text":
                return texts.Text(at) is { } text ? new ResponseTest.BodyText(text) : null;
            case "latency":
                return at.Duration() is { } most ? new ResponseTest.Latency(most) : null;
            default:
                return _sources.Read(kind, at, fields) is { } source ? ValueTest(source, fields) : null;
        }
    }

    private ResponseTest.Value ValueTest(ResponseSource source, JsonFields fields)
    {
        if (fields.Find("count") is not null)
            fields.Find("match")?.Fault("does not go with count, which looks at all matches; remove one");
        var test = new ResponseTest.Value(source, Wanted(fields, "is"), Wanted(fields, "contains"))
        {
            IsNumber = fields.Find("is") is { IsNumber: true },
            Bounds = Bounds(fields),
            Count = fields.Find("count") is { } count ? Count(count) : [],
            Match = fields.Find("match") is { } match && match.Choice() is { } word
                ? Enum.Parse<MatchChoice>(match.Choices[word], ignoreCase: true)
                : null,
        };
        NoteOneMatch(source, fields);
        texts.Compare(test.Is);
        fields.NoteNull("contains", "to find a null in a list, end the path with [*] and use is: null");
        fields.NoteNull("count", "for no match, use count: 0");
        if (fields.FindNull("is") is null) return test;
        if (source is not (ResponseSource.Json or ResponseSource.JsonQuery))
            fields.NoteNull("is", "only JSON has null; for something that must not be there, use not: true");
        else if (test.Contains is not null || test.Bounds.Count > 0)
            fields.NoteNull("is", "a null cannot meet the other conditions, so give it a check of its own");
        else return test with { IsNull = true };
        return test;
    }

    private List<NumberBound> Count(JsonValue at)
    {
        if (!at.IsObject) return Bound(NumberRelation.Exactly, at) is { } exact ? [exact] : [];
        if (at.Fields() is not { } fields) return [];
        if (fields.InOrder.All(field => field.Value.IsNull))
            at.Fault($"is empty; use a number, or {FoundText.Alternatives(Comparisons)}");
        return Bounds(fields);
    }

    private List<NumberBound> Bounds(JsonFields fields)
    {
        foreach (var name in Comparisons) fields.NoteNull(name, "use a number, or remove it");
        return
        [
            .. Comparisons
                .Select((name, i) => fields.Find(name) is { } at ? Bound((NumberRelation)i, at) : null)
                .OfType<NumberBound>(),
        ];
    }

    private NumberBound? Bound(NumberRelation relation, JsonValue at)
    {
        if (texts.Scalar(at) is not { } number) return null;
        if (number.HasNames || ConditionSide.NumberOf(number.Written) is not null)
            return new NumberBound(relation, number);
        at.Refuse("a number or a placeholder");
        return null;
    }

    private TextTemplate? Wanted(JsonFields fields, string name) =>
        fields.Find(name) is { } at ? texts.Scalar(at) : null;
}
