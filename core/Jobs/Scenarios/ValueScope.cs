using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Knows which placeholders and variables are computed, and from what.</summary>
internal sealed class ValueScope(IReadOnlyList<VariableSpec> variables, IReadOnlyList<DataSpec> data)
{
    private readonly SortedMap<string, (Formula? Formula, string? Fault)> _parsed = [];

    public ValueScope(ScenarioSpec scenario)
        : this(scenario.Variables, scenario.Data)
    {
    }

    public VariableSource? SourceOf(string name) => variables.FirstOrDefault(one => one.Name == name)?.Source;

    public bool IsData(string name) => data.Any(one => one.Name == name);

    /// <summary>Null for a value that is not computed, and for a malformed placeholder.</summary>
    public Formula? FormulaOf(string placeholder) => Parsed(placeholder).Formula;

    /// <summary>Why a placeholder is neither a name nor a formula; null if it is one.</summary>
    public string? FaultOf(string placeholder) => Parsed(placeholder).Fault;

    /// <summary>The placeholders and all that they are computed from, each once.</summary>
    /// <param name="sources">What a value that is no formula comes from.</param>
    public List<string> Behind(
        IEnumerable<string> placeholders, Func<string, IEnumerable<string>>? sources = null)
    {
        var seen = new SortedKeys<string>();
        var all = placeholders.Where(seen.Add).ToList();
        for (var i = 0; i < all.Count; i++)
            all.AddRange((FormulaOf(all[i])?.Names ?? sources?.Invoke(all[i]) ?? []).Where(seen.Add));
        return all;
    }

    /// <summary>The value of a placeholder that follows from constants alone; null for any other.</summary>
    public FormulaValue? ConstantOf(string placeholder, bool withSecrets = false)
    {
        if (Behind([placeholder]).Exists(IsOpen)) return null;
        var known = new SortedMap<string, FormulaValue>();
        return ValueOf(placeholder);

        bool IsOpen(string name) => FormulaOf(name) is null && SourceOf(name) is not VariableSource.Constant
            && !(withSecrets && SourceOf(name)?.Fixed is not null);

        FormulaValue ValueOf(string name) => !known.TryAdd(name, "") ? known[name]
            : known[name] = FormulaOf(name)?.ValueOf(ValueOf) ?? SourceOf(name)!.Fixed!;
    }

    private (Formula? Formula, string? Fault) Parsed(string text)
    {
        if (_parsed.TryGetValue(text, out var known)) return known;
        if (SourceOf(text) is not VariableSource.Computed(var template))
            return _parsed[text] = (FormulaParser.Parse(text, IsData, out var fault), fault);
        var parts = template.Parts.Select(Formula (part) =>
            part.IsName ? new Formula.Named(part.Text) : new Formula.Literal(part.Text)).ToList();
        var formula = parts is [var only] ? only : new Formula.Call(Function.Concat, [.. parts]);
        return _parsed[text] = (formula, null);
    }
}
