using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>The values of one user by their numbers. It computes those that follow from others.</summary>
internal sealed class IterationValues(ScenarioProgram program)
{
    // Within one question, each formula is computed once, however many others use it.
    private FormulaValue?[]? _computed;
    private Func<string, string>? _textOf;
    private Func<string, string>? _textOrEmpty;
    private string? _fault;

    // Why the values of the current step's rules cannot be computed; null until one has failed.
    private string?[]? _faults;

    public string[] Texts { get; } = [.. Enumerable.Repeat("", program.ValueCount)];

    /// <summary>How many values steps have extracted for this user.</summary>
    public long Extractions { get; private set; }

    /// <summary>The <see cref="Extractions"/> that each value has made; 0 if no step has extracted it.
    /// </summary>
    public long[] ExtractedAt { get; } = new long[program.ValueCount];

    /// <inheritdoc cref="FormulaValue.IsString"/>
    public bool[] IsString { get; } = new bool[program.ValueCount];

    public void Put(int slot, FormulaValue value, bool isExtracted = false) =>
        (Texts[slot], IsString[slot], ExtractedAt[slot]) =
            (value.Text, value.IsString, isExtracted ? ++Extractions : 0);

    /// <summary>Puts these values into <see cref="Texts"/>.</summary>
    /// <returns>Why one of them cannot be computed; null if all can.</returns>
    public string? Compute(ImmutableArray<int> slots, byte[]? body = null)
    {
        if (slots.IsEmpty) return null;
        if (body is not null) Computed()[program.SlotOf(Formula.Body)] = FormulaValue.Of(body);
        foreach (var slot in slots) Texts[slot] = TextOf(program.At(slot).Name);
        return TakeFault();
    }

    /// <summary>The same for values of rules. Their faults stay for <see cref="FaultIn"/>.</summary>
    public void ComputeEach(ImmutableArray<int> slots, byte[]? body = null)
    {
        foreach (var slot in slots)
            if (Compute([slot], body) is var fault && (fault is not null || _faults is not null))
                (_faults ??= new string?[Texts.Length])[slot] = fault;
    }

    /// <summary>Why a rule with these computed values cannot be used; null if it can.</summary>
    public string? FaultIn(ImmutableArray<int> slots) =>
        _faults is { } faults ? FirstOf(faults, slots) : null;

    /// <summary>Null if it needs a number and a value is none, or cannot be computed.</summary>
    /// <param name="isStrict">False to take a missing part as null.</param>
    public bool? Holds(StepCondition condition, bool isStrict, out string? fault)
    {
        var holds = condition.Holds(isStrict
            ? _textOf ??= TextOf
            : _textOrEmpty ??= name => ValueOf(name).IsMissing ? "" : TextOf(name));
        fault = TakeFault();
        return fault is null ? holds : null;
    }

    public string Fill(TextTemplate text, out string? fault)
    {
        var filled = text.Fill(_textOf ??= TextOf);
        fault = TakeFault();
        return filled;
    }

    private static string? FirstOf(string?[] faults, ImmutableArray<int> slots) =>
        slots.Select(slot => faults[slot]).FirstOrDefault(fault => fault is not null);

    private FormulaValue?[] Computed() => _computed ??= new FormulaValue?[Texts.Length];

    private string? TakeFault()
    {
        _computed.AsSpan().Clear();
        (var fault, _fault) = (_fault, null);
        return fault;
    }

    private string TextOf(string name)
    {
        var value = ValueOf(name);
        if (value.IsBinary) value = FormulaValue.NoText;
        if (value.Fault is null) return value.Text;
        if (program.Scenario.StandInValue is null) _fault ??= value.Fault;
        return program.Scenario.StandInValue ?? "";
    }

    private FormulaValue ValueOf(string name)
    {
        var (constant, slot, _) = program.Prepare(name);
        if (constant is not null) return constant;
        if (_computed?[slot] is { } known) return known;
        if (program.At(slot).Formula is not { } formula)
            return new(Texts[slot]) { IsString = IsString[slot] };
        Computed()[slot] = FormulaValue.Failed("a variable uses itself");
        var value = formula.ValueOf(ValueOf);
        (Computed()[slot], Texts[slot]) = (value, value.Text);
        return value;
    }
}
