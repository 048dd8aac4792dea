using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios.Bodies;

namespace Hyperscale.Det.Scenarios;

/// <summary>Takes the value of one extract out of an answer.</summary>
internal sealed class PreparedExtract(ExtractSpec extract, ScenarioProgram program)
{
    private readonly PreparedSource _source = new(extract.Source, program, isOfCheck: false);
    private readonly SlotText? _default = extract.Default is null ? null : program.Prepare(extract.Default);

    public int Slot { get; } = program.SlotOf(extract.Variable);

    public ExtractSpec Extract => extract;

    public bool IsRandom => extract.Match == MatchChoice.Random;

    /// <summary>Null if nothing is found and it has no default.</summary>
    /// <param name="rng">Needed if it <see cref="IsRandom"/>.</param>
    public string? Find(in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values, Rng? rng)
    {
        if (extract.Match == MatchChoice.First)
            return _source.First(answer, parts, values)?.Text ?? _default?.Fill(values);
        var found = Matches(answer, parts, values);
        return found.Count == 0 ? _default?.Fill(values)
            : extract.Match == MatchChoice.All ? JsonValues.ListOf(found)
            : IsRandom ? rng!.Pick(found).Text
            : found[^1].Text;
    }

    /// <summary>What it made of the answer, after its value was put into <paramref name="values"/>.
    /// </summary>
    public RuleOutcome Explain(in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values)
    {
        var name = $"extract {extract.Variable}";
        return _default is null && Matches(answer, parts, values).Count == 0
            ? new RuleOutcome(name, Holds: false, _source.Wanted(), PreparedSource.Nothing(answer, parts))
            : new RuleOutcome(name, Holds: true, Actual: values[Slot]);
    }

    private List<FoundValue> Matches(in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values) =>
        _source.All(
            answer, parts, values,
            keepsNulls: extract is { Match: MatchChoice.All, Source: AnswerSource.JsonQuery });
}
