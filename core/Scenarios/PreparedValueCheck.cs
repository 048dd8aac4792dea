using static Hyperscale.Det.Scenarios.AnswerWords;

namespace Hyperscale.Det.Scenarios;

/// <summary>Judges the matches of a check that looks at a part of the answer.</summary>
internal sealed class PreparedValueCheck(AnswerTest.Value test, ScenarioProgram program)
{
    private readonly PreparedSource _source = new(test.Source, program, isOfCheck: true);
    private readonly SlotText? _is = test.Is is null ? null : program.Prepare(test.Is);
    private readonly SlotText? _contains = test.Contains is null ? null : program.Prepare(test.Contains);
    private readonly PreparedBounds? _bounds = test.Bounds.Count == 0 ? null : new(test.Bounds, program);
    private readonly PreparedBounds? _count = test.Count.Count == 0 ? null : new(test.Count, program);

    private bool Compares => _is is not null || _contains is not null || _bounds is not null;

    /// <summary>Whether its condition holds, also if the check is negated.</summary>
    public bool Holds(in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values)
    {
        var choice = ChoiceFor(answer);
        if (_count is null && (choice == MatchChoice.First || !Compares))
            return _source.First(answer, parts, values) is { } first && Fits(first, values);
        var found = Judged(choice, answer, parts, values);
        var fitting = Fitting(found, values);
        return _count?.Allow(fitting, values)
            ?? (fitting > 0 && (choice != MatchChoice.All || fitting == found.Count));
    }

    public (string Expected, string Actual) Explain(
        in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values)
    {
        var choice = ChoiceFor(answer);
        var found = Judged(choice, answer, parts, values);
        if (_count is not null)
            return (
                $"a count {(test.IsNegated ? "that is not" : "of")} {_count.Wanted(values)}"
                    + (Compares ? $", counting only {Wanted(values)}" : ""),
                found.Count == 0 ? PreparedSource.Nothing(answer, parts)
                : Compares ? $"{Text(Fitting(found, values))} of {Counted(found.Count, "match", "matches")}"
                : Counted(found.Count, "match", "matches"));
        var wanted = choice == MatchChoice.All ? $"each match to be {Wanted(values)}" : Wanted(values);
        if (test.IsNegated) wanted = Compares ? $"not {wanted}" : "no match";
        if (found.Count == 0) return (wanted, PreparedSource.Nothing(answer, parts));
        // The match to show is the first one that speaks against the check.
        var at = Math.Max(0, found.FindIndex(one => Fits(one.Text, values) == test.IsNegated));
        var place = found.Count == 1 ? "" : $" (match {Text(at + 1)} of {Text(found.Count)})";
        return (wanted, Quoted(found[at].Text) + place);
    }

    // A simple path and a cookie have one match in a whole body. A regex is judged by its first one there.
    private MatchChoice ChoiceFor(in AnswerView answer) => test.Match
        ?? (test.Source is AnswerSource.Json or AnswerSource.Regex or AnswerSource.Cookie
            && answer.Events is null && _count is null
            ? MatchChoice.First
            : MatchChoice.Any);

    private List<FoundValue> Judged(
        MatchChoice choice, in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values)
    {
        var found = _source.All(answer, parts, values);
        return found.Count == 0 ? found
            : choice == MatchChoice.First ? [found[0]]
            : choice == MatchChoice.Last ? [found[^1]]
            : found;
    }

    private int Fitting(List<FoundValue> found, IReadOnlyList<string> values)
    {
        var count = 0;
        foreach (var one in found)
            if (Fits(one.Text, values)) count++;
        return count;
    }

    private bool Fits(string found, IReadOnlyList<string> values) =>
        (_is is null || found == _is.Value.Fill(values))
        && (_contains is null || found.Contains(_contains.Value.Fill(values), StringComparison.Ordinal))
        && (_bounds is null
            || (ConditionSide.NumberOf(found) is { } number && _bounds.Allow(number, values)));

    private string Wanted(IReadOnlyList<string> values)
    {
        var text = (_is, _contains) switch
        {
            ({ } whole, null) => Quoted(whole.Fill(values)),
            (null, { } part) => $"a value that contains {Quoted(part.Fill(values))}",
            ({ } whole, { } part) => $"{Quoted(whole.Fill(values))}, containing {Quoted(part.Fill(values))}",
            _ => null,
        };
        var number = _bounds is null ? null : $"a number {_bounds.Wanted(values)}";
        return text is not null && number is not null ? $"{text}, {number}" : text ?? number ?? "any value";
    }
}
