using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads one step of a scenario.</summary>
internal sealed partial class StepReader(TemplateReader texts, RequestReader requests, RequestSpec? shared)
{
    private readonly SourceReader _sources = new(texts);

    public StepNames Names { get; } = new();

    /// <summary>Whether the steps that it reads are in a parallel group.</summary>
    public bool IsInParallel { get; set; }

    public StepSpec Read(JsonFields fields)
    {
        var step = fields.Find("webSocket") is { } webSocket
            ? WebSocketStep(fields, webSocket)
            : RequestStep(fields);
        step = fields.Plain(WithStream(step, fields)) with
        {
            Condition = fields.Find("if") is { } condition ? Condition(condition) : null,
            Checks = fields.Find("check") is { } checks ? Named(checks, "names and conditions", Check) : [],
            Extracts = fields.Find("extract") is { } extracts ? Extracts(extracts) : [],
            Think = fields.Find("think") is { } think ? Think(think) : null,
        };
        if (fields.Find("undecided") is { } open)
            open.Fault($"needs your decision: {open.Text()}. Check the step, and then remove this field");
        foreach (var note in WeakRules.NotesOn(step)) fields.Find("check")?.Note(note);
        if (texts.Uses(step.RuleTexts.SelectMany(text => text.Names), Formula.Status))
            fields.Fault($"uses {Formula.Status} in a check or an extract; use their field status");
        texts.RefuseBody(fields.Find("webSocket"), step.WebSocket is null ? [] : step.Placeholders);
        texts.RefuseBody(fields.Find("click"), step.Request.Click is null ? [] : step.Placeholders);
        if (IsInParallel || step.Stream is not null) step = PageReader.WithoutAssets(step, fields);
        return step.WebSocket is null ? step : Awaiting(step);
    }

    private StepSpec RequestStep(JsonFields fields)
    {
        var request = requests.Read(fields, shared);
        if (fields.Find("click") is { } click)
        {
            PageReader.CheckClick(fields);
            var selector = _sources.Query(click, QueryLanguage.Css);
            request = request with { Click = selector ?? TextTemplate.Literal("a") };
        }

        return new StepSpec(Names.Read(fields, StepNames.Of(request)), request);
    }

    public StepCondition? Condition(JsonValue at)
    {
        if (texts.Text(at) is not { } text) return null;
        texts.RefuseBody(at, text.Names);
        var condition = StepCondition.TryParse(text.Written, out var fault);
        if (condition is null)
        {
            var plain = StepCondition.TryParsePlain(text.Written);
            if (plain is null) at.Unreadable(fault);
            else at.Fault(fault);
            return plain;
        }

        foreach (var side in condition.Doubtful)
            at.Note($"takes {FoundText.Quoted(side)} as one string; put it in quotes if that is meant. "
                + "Both sides of 'and' and 'or' need a placeholder, and ${a + 1} calculates");
        if (WeakRules.NoteOn(condition) is { } weak) at.Note(weak);
        return condition;
    }

    private ThinkTime? Think(JsonValue at)
    {
        if (at.IsText(out var written) && texts.Varies(written))
        {
            var value = texts.Of(at, written, JobLimits.VariableLengthMax);
            texts.RefuseBody(at, value?.Names ?? []);
            return new(default, default) { Value = value };
        }

        if (at.IsText(out var text) && text.Contains('-', StringComparison.Ordinal) && text[0] != '$')
        {
            at.Refuse("""a duration, or a list of the shortest and the longest one, such as ["1s", "3s"]""");
            return null;
        }

        if (!at.IsList) return at.DurationOrZero() is { Nanoseconds: > 0 } time ? new(time, time) : null;
        var ends = at.Items("two durations, the shorter one first")
            .Select(end => end.DurationOrZero()).ToList();
        if (ends is not [{ } from, { } to]) return null;
        if (from <= to) return to == Duration.Zero ? null : new ThinkTime(from, to);
        at.Fault($"begins with {from}, which is longer than {to}; write the shorter time first");
        return null;
    }
}
