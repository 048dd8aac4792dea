using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Takes the value of one extract out of a response.</summary>
internal sealed class PreparedExtract(ExtractSpec extract, ScenarioProgram program)
{
    private readonly PreparedSource _source = new(extract.Source, program, isOfCheck: false);
    private readonly SlotText? _default = extract.Default is null ? null : program.Prepare(extract.Default);

    public int Slot { get; } = program.SlotOf(extract.Variable);

    public ImmutableArray<int> Computed { get; } = program.ComputedIn(extract.Texts);

    public ExtractSpec Extract => extract;

    public bool IsRandom => extract.Match == MatchChoice.Random;

    private bool IsOfJson => extract.Source is ResponseSource.Json or ResponseSource.JsonQuery;

    /// <summary>Null if nothing is found and it has no default.</summary>
    /// <param name="rng">Needed if it <see cref="IsRandom"/>.</param>
    public TypedValue? Find(
        in ResponseView response, ResponseParts parts, SlotValues values, Rng? rng, out bool isDefault)
    {
        var found = extract.Match == MatchChoice.First
            ? _source.First(response, parts, values)
            : Pick(Matches(response, parts, values), rng);
        isDefault = found is null;
        if (found is { } one)
            return new(one.Text, one.IsJson ? ValueKind.Json : IsOfJson ? ValueKind.Quoted : ValueKind.Text);
        if (_default is not { } fallback) return null;
        return values.Of(fallback);
    }

    /// <summary>What it made of the response, after its value was put into <paramref name="values"/>.
    /// </summary>
    public RuleOutcome Explain(in ResponseView response, ResponseParts parts, SlotValues values)
    {
        var name = $"extract {extract.Variable}";
        return _default is null && Matches(response, parts, values).Count == 0
            ? new RuleOutcome(name, Holds: false, _source.Wanted(), PreparedSource.Nothing(response, parts))
            : new RuleOutcome(name, Holds: true, Actual: values[Slot]);
    }

    private FoundValue? Pick(List<FoundValue> found, Rng? rng) =>
        found.Count == 0 ? null
        : extract.Match == MatchChoice.All ? new FoundValue(JsonValues.ListOf(found), IsJson: true)
        : IsRandom ? rng!.Pick(found)
        : found[^1];

    private List<FoundValue> Matches(
        in ResponseView response, ResponseParts parts, SlotValues values) =>
        _source.All(
            response, parts, values,
            keepsNulls: extract is { Match: MatchChoice.All, Source: ResponseSource.JsonQuery });
}
