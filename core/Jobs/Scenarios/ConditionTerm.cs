using System.Collections.Immutable;
using System.Globalization;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A part of a step's condition. It is neither true nor false if a number is missing.</summary>
internal abstract record ConditionTerm
{
    private ConditionTerm() { }

    public abstract IEnumerable<ConditionSide> Sides { get; }

    public abstract bool? Holds(Func<string, string> valueOf);

    /// <param name="IsAny">True for <c>or</c>, false for <c>and</c>.</param>
    public sealed record Joined(bool IsAny, ImmutableArray<ConditionTerm> Terms) : ConditionTerm
    {
        public override IEnumerable<ConditionSide> Sides => Terms.SelectMany(term => term.Sides);

        public override bool? Holds(Func<string, string> valueOf)
        {
            bool? holds = !IsAny;
            foreach (var term in Terms)
            {
                var own = term.Holds(valueOf);
                if (own == IsAny) return IsAny;
                if (own is null) holds = null;
            }

            return holds;
        }
    }

    public sealed record Not(ConditionTerm Term) : ConditionTerm
    {
        public override IEnumerable<ConditionSide> Sides => Term.Sides;

        public override bool? Holds(Func<string, string> valueOf) => !Term.Holds(valueOf);
    }

    public sealed record Comparison(ConditionSide Left, Relation Relation, ConditionSide Right)
        : ConditionTerm
    {
        public override IEnumerable<ConditionSide> Sides => [Left, Right];

        /// <summary>Whether the left side stands alone, and is compared with all that counts as false.
        /// </summary>
        public bool IsAlone { get; init; }

        public bool IsOfTexts =>
            Relation is Relation.Equal or Relation.Unequal && Left.Divisor is null && Right.Divisor is null;

        public override bool? Holds(Func<string, string> valueOf)
        {
            if (IsOfTexts)
                return AreEqual(Left.Text.Fill(valueOf), Right.Text.Fill(valueOf))
                    == (Relation == Relation.Equal);
            if (Left.Number(valueOf) is not { } left || Right.Number(valueOf) is not { } right) return null;
            return Relation switch
            {
                Relation.Equal => left == right,
                Relation.Unequal => left != right,
                Relation.Less => left < right,
                Relation.AtMost => left <= right,
                Relation.Greater => left > right,
                Relation.AtLeast => left >= right,
            };
        }

        // A null in a data file, and a default of null, give an empty value.
        private bool AreEqual(string left, string right) =>
            Left.IsQuoted || Right.IsQuoted ? left == right
            : IsAlone ? JsonValues.IsFalse(left)
            : JsonValues.AreEqual(left, right) || (left, right) is ("", "null") or ("null", "");
    }
}

internal enum Relation : byte { Equal, Unequal, Less, AtMost, Greater, AtLeast }

/// <summary>One side of a comparison: a text, or the remainder of a division.</summary>
internal sealed record ConditionSide(TextTemplate Text, TextTemplate? Divisor = null)
{
    public bool IsDoubtful { get; init; }

    /// <summary>Whether it is a text only, also if it looks like a number or a null.</summary>
    public bool IsQuoted { get; init; }

    public IEnumerable<string> Names => Text.Names.Concat(Divisor?.Names ?? []);

    public static decimal? NumberOf(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    public decimal? Number(Func<string, string> valueOf)
    {
        var number = NumberOf(Text.Fill(valueOf));
        if (Divisor is null) return number;
        var divisor = NumberOf(Divisor.Fill(valueOf));
        return divisor == 0 ? null : number % divisor;
    }
}
