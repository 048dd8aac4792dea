using System.Collections.Immutable;
using System.Globalization;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>The values of one user by their numbers. It computes those that follow from others.</summary>
internal sealed class IterationValues(ScenarioProgram program)
{
    // Within one question, each formula is computed once, however many others use it.
    private FormulaValue?[]? _computed;
    private Func<string, string>? _textOf;
    private Func<string, string>? _textOrEmpty;
    private Func<FormulaValue, FormulaValue>? _spend;
    private long _spent;
    private string? _fault;

    // Why the values of the current step's rules cannot be computed; null until one has failed.
    private string?[]? _faults;

    public SlotValues All { get; } = new([.. Enumerable.Repeat<TypedValue>("", program.ValueCount)]);

    /// <summary>Whether a step has given each value.</summary>
    public bool[] IsExtracted { get; } = new bool[program.ValueCount];

    /// <summary>Whether each value is the default of the extract that gave it last.</summary>
    public bool[] IsDefault { get; } = new bool[program.ValueCount];

    public static TypedValue Number(long number) =>
        new(number.ToString(CultureInfo.InvariantCulture), ValueKind.Json);

    public void Put(int slot, TypedValue value, bool isExtracted = false) =>
        (All.Typed[slot], IsExtracted[slot]) = (value, isExtracted);

    /// <param name="slot">Null for a built-in value that no text names.</param>
    public void PutNumber(int? slot, long number)
    {
        if (slot is { } at) Put(at, Number(number));
    }

    /// <summary>The work for another request begins.</summary>
    public void RenewAllowance() => _spent = 0;

    /// <summary>Puts these values into <see cref="All"/>.</summary>
    /// <returns>Why one of them cannot be computed; null if all can.</returns>
    public string? Compute(ImmutableArray<int> slots, byte[]? body = null)
    {
        if (slots.IsEmpty) return null;
        if (body is not null) Computed()[program.SlotOf(Formula.Body)] = FormulaValue.Of(body);
        foreach (var slot in slots) All.Typed[slot] = Sendable(program.At(slot).Name);
        return TakeFault();
    }

    /// <summary>The same for values of rules. Their faults stay for <see cref="FaultIn"/>.</summary>
    public void ComputeEach(ImmutableArray<int> slots, byte[]? body = null)
    {
        foreach (var slot in slots)
            if (Compute([slot], body) is var fault && (fault is not null || _faults is not null))
                (_faults ??= new string?[All.Count])[slot] = fault;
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

    private FormulaValue?[] Computed() => _computed ??= new FormulaValue?[All.Count];

    private string? TakeFault()
    {
        _computed.AsSpan().Clear();
        (var fault, _fault) = (_fault, null);
        return fault;
    }

    private string TextOf(string name) => Sendable(name).Text;

    private TypedValue Sendable(string name)
    {
        var value = ValueOf(name);
        if (value.IsBinary) value = FormulaValue.NoText;
        if (value.Fault is null) return value.Typed;
        if (program.Scenario.StandInValue is null) _fault ??= value.Fault;
        return program.Scenario.StandInValue ?? "";
    }

    private FormulaValue Spend(FormulaValue value) =>
        (_spent += value.Text.Length) > JobLimits.ComputedLengthMax
            ? FormulaValue.Failed("formulas and conditions use more than 128 MiB for one request")
            : value;

    private FormulaValue ValueOf(string name) => Spend(Find(name));

    private FormulaValue Find(string name)
    {
        var part = program.Prepare(name);
        if (part.Text is { } constant) return new(constant) { Kind = part.Kind };
        var slot = part.Slot;
        if (_computed?[slot] is { } known) return known;
        if (program.At(slot).Formula is not { } formula) return FormulaValue.Of(All.Typed[slot]);
        Computed()[slot] = FormulaValue.Failed("a variable uses itself");
        var value = formula.ValueOf(ValueOf, _spend ??= Spend);
        (Computed()[slot], All.Typed[slot]) = (value, value.Typed);
        return value;
    }
}
