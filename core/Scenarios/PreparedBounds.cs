using System.Collections.Immutable;

namespace Hyperscale.Det.Scenarios;

/// <summary>Compares a number with the bounds of a check.</summary>
internal sealed class PreparedBounds(IReadOnlyList<NumberBound> bounds, ScenarioProgram program)
{
    private readonly ImmutableArray<(NumberRelation Relation, SlotText Number)> _bounds =
        [.. bounds.Select(bound => (bound.Relation, program.Prepare(bound.Number)))];

    /// <summary>False also if a bound's value is no number.</summary>
    public bool Allow(decimal number, IReadOnlyList<string> values)
    {
        foreach (var (relation, text) in _bounds)
        {
            var bound = ConditionSide.NumberOf(text.Fill(values));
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
    public string Wanted(IReadOnlyList<string> values) => string.Join(" and ", _bounds.Select(bound =>
        WordsOf(bound.Relation) + Shown(bound.Number.Fill(values))));

    private static string Shown(string bound) =>
        ConditionSide.NumberOf(bound) is null ? $"{AnswerWords.Quoted(bound)} (not a number)" : bound;

    private static string WordsOf(NumberRelation relation) => relation switch
    {
        NumberRelation.Above => "above ",
        NumberRelation.AtLeast => "at least ",
        NumberRelation.Below => "below ",
        NumberRelation.AtMost => "at most ",
        NumberRelation.Exactly => "",
    };
}
