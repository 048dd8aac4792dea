using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using static Hyperscale.Det.Jobs.Scenarios.Bodies.ResponseWords;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Judges the matches of a check that looks at a part of the response.</summary>
internal sealed class PreparedValueCheck(ResponseTest.Value test, ScenarioProgram program)
{
    private readonly PreparedSource _source = new(test.Source, program, isOfCheck: true);
    private readonly SlotText? _is = test.Is is null ? null : program.Prepare(test.Is);
    private readonly SlotText? _contains = test.Contains is null ? null : program.Prepare(test.Contains);
    private readonly PreparedBounds? _bounds = test.Bounds.Count == 0 ? null : new(test.Bounds, program);
    private readonly PreparedBounds? _count = test.Count.Count == 0 ? null : new(test.Count, program);

    private bool Compares => test.IsNull || _is is not null || _contains is not null || _bounds is not null;

    // Elsewhere a null is no match. Here that would let it pass for one that fits.
    private bool SeesNulls => test.IsNull || test.Match == MatchChoice.All;

    /// <summary>Whether its condition holds, also if the check is negated.</summary>
    public bool Holds(in ResponseView response, ResponseParts parts, SlotValues values)
    {
        var choice = ChoiceFor(response);
        if (_count is null && !SeesNulls && (choice == MatchChoice.First || !Compares))
            return _source.First(response, parts, values) is { } first && Fits(first, values);
        var found = Judged(choice, response, parts, values);
        // What is missing is neither null nor "not null".
        if (test.IsNull && _count is null && found.Count == 0) return test.IsNegated;
        var fitting = Fitting(found, values);
        return _count?.Allow(fitting, values)
            ?? (fitting > 0 && (choice != MatchChoice.All || fitting == found.Count));
    }

    public (string Expected, string Actual) Explain(
        in ResponseView response, ResponseParts parts, SlotValues values)
    {
        var choice = ChoiceFor(response);
        var found = Judged(choice, response, parts, values);
        if (_count is not null)
            return (
                $"a count {(test.IsNegated ? "that is not" : "of")} {_count.Wanted(values)}"
                    + (Compares ? $", counting only {Wanted(values)}" : ""),
                found.Count == 0 ? PreparedSource.Nothing(response, parts)
                : Compares ? $"{Text(Fitting(found, values))} of {Counted(found.Count, "match", "matches")}"
                : Counted(found.Count, "match", "matches"));
        var wanted = choice == MatchChoice.All ? $"each match to be {Wanted(values)}" : Wanted(values);
        if (test.IsNegated) wanted = Compares ? $"not {wanted}" : "no match";
        if (found.Count == 0) return (wanted, PreparedSource.Nothing(response, parts));
        // The match to show is the first one that speaks against the check.
        var at = Math.Max(0, found.FindIndex(one => Fits(one, values) == test.IsNegated));
        var place = found.Count == 1 ? "" : $" (match {Text(at + 1)} of {Text(found.Count)})";
        return (wanted, (found[at].IsNull ? "null" : Quoted(found[at].Text)) + place);
    }

    // A simple path and a cookie have one match in a whole body. A regex is judged by its first one there.
    private MatchChoice ChoiceFor(in ResponseView response) => test.Match
        ?? (test.Source is ResponseSource.Json or ResponseSource.Regex or ResponseSource.Cookie
            && response.Events is null && _count is null
            ? MatchChoice.First
            : MatchChoice.Any);

    private List<FoundValue> Judged(
        MatchChoice choice, in ResponseView response, ResponseParts parts, SlotValues values)
    {
        var found = _source.All(response, parts, values, keepsNulls: SeesNulls);
        // A simple path has one match, so who counts a list means its elements.
        if (_count is not null && test.Source is ResponseSource.Json && response.Events is null
            && found is [var only]) return JsonSearch.ElementsOf(only) ?? found;
        return found.Count == 0 ? found
            : choice == MatchChoice.First ? [found[0]]
            : choice == MatchChoice.Last ? [found[^1]]
            : found;
    }

    private int Fitting(List<FoundValue> found, SlotValues values)
    {
        var count = 0;
        foreach (var one in found)
            if (Fits(one, values)) count++;
        return count;
    }

    private bool Fits(FoundValue found, SlotValues values) =>
        ((!Compares && !SeesNulls) || found.IsNull == test.IsNull)
        && (Compares || !IsFalseOfXPath(found))
        && (_is is null || Is(found, values.Of(_is.Value)))
        && (_contains is null || found.Text.Contains(_contains.Value.Fill(values), StringComparison.Ordinal))
        && (_bounds is null
            || (ConditionSide.NumberOf(found.Text) is { } number && _bounds.Allow(number, values)));

    // Otherwise a check of count(//x) alone would always hold.
    private bool IsFalseOfXPath(FoundValue found) =>
        test.Source is ResponseSource.XPath && found is { IsJson: true, Text: "0" or "false" };

    // If one side is a number, 59.70 is 59.7. Two texts, such as versions, must be the same. A version in
    // YAML looks like a number, so a written number proves nothing against a string of JSON.
    private bool Is(FoundValue found, TypedValue wanted) =>
        found.IsJson || wanted.Kind == ValueKind.Json
        || test is { IsNumber: true, Source: not (ResponseSource.Json or ResponseSource.JsonQuery) }
            ? JsonValues.AreEqual(found.Text, wanted.Text)
            : found.Text == wanted.Text;

    private string Wanted(SlotValues values)
    {
        var text = (_is, _contains) switch
        {
            ({ } whole, null) => Quoted(whole.Fill(values)),
            (null, { } part) => $"a value that contains {Quoted(part.Fill(values))}",
            ({ } whole, { } part) => $"{Quoted(whole.Fill(values))}, containing {Quoted(part.Fill(values))}",
            _ => test.IsNull ? "null" : null,
        };
        var number = _bounds is null ? null : $"a number {_bounds.Wanted(values)}";
        return text is not null && number is not null ? $"{text}, {number}" : text ?? number ?? "any value";
    }
}

/// <summary>Compares a number with the bounds of a check.</summary>
internal sealed class PreparedBounds(IReadOnlyList<NumberBound> bounds, ScenarioProgram program)
{
    private readonly ImmutableArray<(NumberRelation Relation, SlotText Number)> _bounds =
        [.. bounds.Select(bound => (bound.Relation, program.Prepare(bound.Number)))];

    // A check can compare thousands of matches with each.
    private readonly ImmutableArray<decimal?> _written =
        [.. bounds.Select(bound => ConditionSide.NumberOf(bound.Number.Written))];

    /// <summary>False also if a bound's value is no number.</summary>
    public bool Allow(decimal number, SlotValues values)
    {
        for (var i = 0; i < _bounds.Length; i++)
        {
            var (relation, text) = _bounds[i];
            var bound = _written[i] ?? ConditionSide.NumberOf(text.Fill(values));
            var holds = relation switch
            {
                NumberRelation.Above => number > bound,
                NumberRelation.AtLeast => number >= bound,
                NumberRelation.Below => number < bound,
                NumberRelation.AtMost => number <= bound,
                NumberRelation.Exactly => number == bound,
            };
            if (!holds) return false;
        }

        return true;
    }

    /// <summary>Such as <c>at least 1 and below 5</c>.</summary>
    public string Wanted(SlotValues values) => string.Join(" and ", _bounds.Select(bound =>
        WordsOf(bound.Relation) + Shown(bound.Number.Fill(values))));

    private static string Shown(string bound) =>
        ConditionSide.NumberOf(bound) is null ? $"{ResponseWords.Quoted(bound)} (not a number)" : bound;

    private static string WordsOf(NumberRelation relation) => relation switch
    {
        NumberRelation.Above => "above ",
        NumberRelation.AtLeast => "at least ",
        NumberRelation.Below => "below ",
        NumberRelation.AtMost => "at most ",
        NumberRelation.Exactly => "",
    };
}
