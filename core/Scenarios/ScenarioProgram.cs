using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>A scenario in which every value has a number, so that users need not look names up.</summary>
public sealed class ScenarioProgram
{
    private readonly SortedMap<string, int> _slots = [];
    private readonly SortedMap<string, string> _constants = [];

    public ScenarioProgram(ScenarioSpec scenario)
    {
        Scenario = scenario;
        // What a step extracts replaces the variable of that name.
        var extracted = scenario.Steps.SelectMany(step => step.Extracts)
            .Select(extract => extract.Variable).ToList();
        foreach (var variable in scenario.Variables)
            if (variable.Source is VariableSource.Constant constant && !extracted.Contains(variable.Name))
                _constants.Add(variable.Name, constant.Value);
        User = SlotOf("vu");
        Run = SlotOf("run");
        Drawn = [.. scenario.Variables.Where(variable => !_constants.ContainsKey(variable.Name))
            .Select(variable => (SlotOf(variable.Name), variable))];
        Steps = [.. scenario.Steps.Select(step => new ProgramStep(step, this))];
        Tables = [.. scenario.Data.Select(TableOf)];
    }

    public ScenarioSpec Scenario { get; }

    public ImmutableArray<ProgramStep> Steps { get; }

    /// <summary>The columns that texts use, of each data file.</summary>
    public ImmutableArray<ProgramTable> Tables { get; }

    /// <summary>How many values a run has.</summary>
    public int ValueCount => _slots.Count;

    internal int User { get; }

    internal int Run { get; }

    /// <summary>The variables that each run draws.</summary>
    internal ImmutableArray<(int Slot, VariableSpec Variable)> Drawn { get; }

    /// <summary>The template with constants filled in and a number for each other name.</summary>
    internal SlotText Prepare(TextTemplate template)
    {
        var parts = ImmutableArray.CreateBuilder<SlotPart>();
        foreach (var part in template.Parts)
        {
            if (part.IsName && !_constants.ContainsKey(part.Text))
                parts.Add(new SlotPart(null, SlotOf(part.Text), IsValue: true));
            else
                parts.Add(new SlotPart(part.IsName ? _constants[part.Text] : part.Text, -1, part.IsName));
        }

        return new SlotText(parts.ToImmutable());
    }

    internal int SlotOf(string name)
    {
        if (_slots.TryGetValue(name, out var slot)) return slot;
        _slots.Add(name, _slots.Count);
        return _slots.Count - 1;
    }

    private ProgramTable TableOf(DataSpec data)
    {
        var start = $"{data.Name}.";
        return new ProgramTable(data,
        [
            .. _slots.Where(slot => slot.Key.StartsWith(start, StringComparison.Ordinal))
                .Select(slot => (slot.Key[start.Length..], slot.Value)),
        ]);
    }
}

/// <summary>A step with its texts prepared.</summary>
public sealed class ProgramStep
{
    internal ProgramStep(StepSpec step, ScenarioProgram program)
    {
        Step = step;
        if (step.Condition is { } condition)
            Condition = (
                program.Prepare(condition.Left), program.Prepare(condition.Right), condition.IsEqual);
        Checks = [.. step.Checks.Select(check => new PreparedCheck(check, program))];
        Extracts = [.. step.Extracts.Select(extract => (program.SlotOf(extract.Variable), extract))];
        Request = PreparedRequest.Of(step.Request, program);
        Messages = [.. (step.WebSocket?.Sends ?? []).Select(text => program.Prepare(text.Value))];
        Awaited = step.WebSocket?.Awaits is { } test
            ? new PreparedCheck(new CheckSpec("await", test), program)
            : null;
        NeedsBody = step.Extracts.Any(extract => IsInBody(extract.Source)) || step.Checks.Any(check =>
            check.Test is AnswerTest.BodyText
            || (check.Test is AnswerTest.Value value && IsInBody(value.Source)));
    }

    public StepSpec Step { get; }

    public PreparedRequest Request { get; }

    /// <summary>The texts that the step sends over a WebSocket.</summary>
    public ImmutableArray<SlotText> Messages { get; }

    /// <summary>Whether anything in the answer's body matters.</summary>
    public bool NeedsBody { get; }

    internal (SlotText Left, SlotText Right, bool IsEqual)? Condition { get; }

    /// <summary>Which message of a WebSocket the step waits for.</summary>
    internal PreparedCheck? Awaited { get; }

    internal ImmutableArray<PreparedCheck> Checks { get; }

    internal ImmutableArray<(int Slot, ExtractSpec Extract)> Extracts { get; }

    private static bool IsInBody(AnswerSource source) => source is AnswerSource.Json or AnswerSource.Regex;
}

/// <summary>A data file, and which of its columns has which number.</summary>
public sealed record ProgramTable(DataSpec Data, ImmutableArray<(string Column, int Slot)> Columns);

/// <summary>The texts of a request.</summary>
/// <param name="Body">Of a text body.</param>
/// <param name="Fields">Of a form, or the texts of a multipart form.</param>
public sealed record PreparedRequest(
    SlotText Url,
    ImmutableArray<(string Name, SlotText Value)> Headers,
    SlotText? Auth,
    SlotText? Body,
    ImmutableArray<(string Name, SlotText Value)> Fields)
{
    internal static PreparedRequest Of(RequestSpec request, ScenarioProgram program) => new(
        program.Prepare(request.Url),
        [.. request.Headers.Select(header => (header.Name, program.Prepare(header.Value)))],
        request.Auth is { } auth ? program.Prepare(auth.Value) : null,
        request.Body is RequestBody.Text text ? program.Prepare(text.Value) : null,
        request.Body switch
        {
            RequestBody.Form form => [.. form.Fields.Select(f => (f.Name, program.Prepare(f.Value)))],
            RequestBody.Multipart multipart =>
                [.. multipart.Parts.Where(part => part.Text is not null)
                    .Select(part => (part.Name, program.Prepare(part.Text!)))],
            _ => [],
        });
}
