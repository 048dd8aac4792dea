namespace Hyperscale.Det.Jobs.Scenarios;

public sealed partial class StepCondition
{
    /// <summary>Reads it as one comparison of texts, as it was read when a ledger of data format 6 got
    /// it.</summary>
    public static StepCondition? TryParsePlain(string written) =>
        ConditionParser.Plain(written) is { } term ? new StepCondition(written, term) : null;
}

internal sealed partial class ConditionParser
{
    /// <summary>The text as one comparison of texts; null if data format 6 cannot have it.</summary>
    public static ConditionTerm.Comparison? Plain(string written)
    {
        if (Has(written, "&&") || Has(written, "||")) return null;
        var (at, relation) = Equality(written);
        var rest = at < 0 ? "" : written[(at + 2)..].TrimStart('=');
        var isTwice = relation == Relation.Equal ? Has(rest, "!=")
            : Has(rest, "==") && written[at + 2] != '=';
        if (isTwice || Text(at < 0 ? written : written[..at]) is not { } left) return null;
        if (Text(rest) is not { } right || !(left.HasNames || right.HasNames)) return null;
        if (at < 0 && left.Parts.Length > 1) return null;
        return new(new(left) { IsQuoted = true }, relation, new(right));
    }
}
