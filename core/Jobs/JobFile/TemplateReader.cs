using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads texts with placeholders, and refuses those that name an unknown value.</summary>
internal sealed class TemplateReader(JobValues values, TargetPlaceholder target)
{
    private readonly SortedKeys<string> _known = new(
        [.. JobValues.BuiltIn, .. values.Variables.Select(variable => variable.Name)]);

    private readonly ValueScope _scope = values.Scope();
    private readonly SortedKeys<string> _used = [];
    private readonly SortedKeys<string> _changing = [];
    private readonly List<string> _compared = [];

    // Shared texts can name what a step extracts later.
    private readonly List<(JsonValue At, TextTemplate Text)> _postponed = [];
    private long _constantsLength;

    /// <summary>The variables that any text used, and all secrets: the target can repeat what another
    /// workflow has sent, and a load masks only what it knows.</summary>
    public IReadOnlyList<VariableSpec> UsedVariables =>
    [
        .. values.Variables.Where(one => _used.Contains(one.Name) || one.Source is VariableSource.Secret)
            .Select(one => _compared.Contains(one.Name) ? one : one.Untyped()),
    ];

    /// <summary>The files with rows that any text used.</summary>
    public IReadOnlyList<DataSpec> UsedData => [.. values.Data.Where(data => _used.Contains(data.Name))];

    /// <summary>Later texts can use the name.</summary>
    public void Know(string name)
    {
        _known.Add(name);
        _changing.Add(name);
    }

    /// <summary>The name has a value no more.</summary>
    public void Forget(string name) => _known.Remove(name);

    /// <summary>Whether a value or a data file has the name here.</summary>
    public bool Has(string name) => _known.Contains(name) || _scope.IsData(name.Split('.')[0]);

    public List<string> ListKnown() => [.. _known];

    public bool IsComputed(string name) => _scope.FormulaOf(name) is not null;

    /// <summary>Whether all its values are known at this step.</summary>
    public bool Knows(TextTemplate text) =>
        _scope.Behind(text.Names)
            .TrueForAll(name => Has(name) || IsComputed(name) || Formula.IsBuiltIn(name));

    public bool Uses(IEnumerable<string> placeholders, string name) =>
        _scope.Behind(placeholders).Contains(name);

    /// <summary>Whether the text has a value that is not known before the load.</summary>
    public bool Varies(string written) => TextTemplate.TryParse(written, out _) is { } text
        && _scope.Behind(text.Names)
            .Exists(name => _changing.Contains(name) || !(IsComputed(name) || ConstantOf(name) is not null));

    /// <summary>A check compares with this text, so the type of its value matters.</summary>
    public void Compare(TextTemplate? text) => _compared.AddRange(_scope.Behind(text?.Names ?? []));

    /// <summary>While it is set, unknown names wait for <see cref="CheckPostponed"/>.</summary>
    public bool Postpones { get; set; }

    public void CheckPostponed(IReadOnlyList<StepSpec> steps)
    {
        foreach (var (at, text) in _postponed)
        {
            Use(at, text);
            if (!steps.Any(step => step.Texts.Contains(text)))
                at.Note("is never sent, because no step that shares it comes after its value is extracted");
        }
    }

    /// <summary>For what is needed before the request has a body.</summary>
    public void RefuseBody(JsonValue? at, IEnumerable<string> placeholders)
    {
        if (Uses(placeholders, Formula.Body))
            at?.Fault($"uses {Formula.Body}, which only the URL, headers, auth and rules of a request have");
    }

    /// <summary>A regular expression with the job's constants in it. To build one takes too long for the
    /// values of each run.</summary>
    public string Pattern(JsonValue at, string written) =>
        Regex.Replace(written, @"(?<!\\)\$\{([^{}]+)\}", found =>
        {
            at.UseText("", TextUse.Filled);
            var changes = _scope.Behind([found.Groups[1].Value.Trim()]).Exists(_changing.Contains);
            if (!changes && values.Fixed(found.Value) is { } text) return Regex.Escape(text);
            at.Fault($"uses {FoundText.Shown(found.Value)}, but a regular expression can use only constant "
                + "variables; use json, css or xpath, or compare its match with is");
            return "";
        });

    public TextTemplate? Text(JsonValue at) => at.Text() is { } text ? Of(at, text) : null;

    public TextTemplate? Scalar(JsonValue at) => at.Scalar() is { } text ? Of(at, text) : null;

    /// <summary>A text that was found at a place.</summary>
    public TextTemplate? Of(JsonValue at, string text, int? lengthMax = null, bool isJson = false)
    {
        if (target.Fill(at, text, lengthMax ?? at.Max) is not { } filled) return null;
        if (TextTemplate.TryParse(filled, out var fault, isJson) is { } template)
        {
            if (!at.IsStored && !HasRoomFor(at, template)) return null;
            if (Postpones && !Knows(template)) _postponed.Add((at, template));
            else Use(at, template);
            return template;
        }

        at.Unreadable(fault);
        return null;
    }

    /// <summary>The text with constants filled in, and a stand-in for each other value.</summary>
    public string Sample(TextTemplate template, string standIn) =>
        template.Fill(name => ConstantOf(name) ?? standIn);

    /// <summary>Null for a name whose value is not known before, and for a secret.</summary>
    public string? ConstantOf(string name) => (_scope.SourceOf(name) as VariableSource.Constant)?.Value;

    /// <summary>Whether the value is known before, and no header can have it.</summary>
    public bool HasLineBreak(string name) => (_scope.SourceOf(name)?.Fixed).AsSpan().ContainsAny("\r\n\0");

    private void Use(JsonValue at, TextTemplate text)
    {
        foreach (var name in _scope.Behind(text.Names))
        {
            if (_scope.FormulaOf(name) is Formula.Call { Arguments: [Formula.Named(var own)] } call
                && call.Function == Function.Json && IsQuotedNumber(own))
                at.Note($"sends the variable {own} as a number; for a string, write \"${{{own}}}\"");
            if ((_scope.FaultOf(name) ?? (at.IsStored ? null : FaultOfConstants(name))) is { } fault)
                at.Fault($"cannot compute ${{{FoundText.Shown(name)}}}: {fault}");
            else if (name == "TARGET" && !Has(name))
                at.Fault($"cannot compute with TARGET; put {TargetPlaceholder.Written} into a variable");
            else if (Has(name) || !(IsComputed(name) || Formula.IsBuiltIn(name))) Use(at, name);
        }
    }

    // Clients and templates write numbers in quotes, so these say nothing about the type.
    private bool IsQuotedNumber(string name) => !_changing.Contains(name)
        && _scope.SourceOf(name) is VariableSource.Constant(var text) { Kind: ValueKind.Text }
        && JsonValues.IsNumber(text);

    // Constants are filled in before the load begins, where no iteration could refuse them.
    private bool HasRoomFor(JsonValue at, TextTemplate text)
    {
        var length = text.Parts.Where(part => part.IsName)
            .Sum(part => _scope.SourceOf(part.Text)?.Fixed?.Length ?? 0L);
        var fits = _constantsLength + length <= JobLimits.FilledLengthMax;
        if (fits) _constantsLength += length;
        else at.Unreadable("makes its workflow longer than 32 MiB with the variables in it; send less");
        return fits;
    }

    private string? FaultOfConstants(string name) =>
        IsComputed(name) && !Has(name) && !_scope.Behind([name]).Exists(_changing.Contains)
            ? _scope.ConstantOf(name)?.Fault
            : null;

    private void Use(JsonValue at, string name)
    {
        if (_known.Contains(name))
        {
            _used.Add(name);
            values.Used.Add(name);
            return;
        }

        // A column's name may have dots.
        var dot = name.IndexOf('.', StringComparison.Ordinal);
        var table = dot < 0 ? name : name[..dot];
        if (!_scope.IsData(table))
        {
            var known = _known.Concat(values.Data.Select(data => $"{data.Name}.column"))
                .Append("TARGET").ToList();
            at.Fault($"uses ${{{FoundText.Shown(name)}}}, which has no value here; "
                + $"use one of {FoundText.Listed(known)}"
                + (name.Split('-') is [var first, _, ..] && Has(first)
                    ? "; a minus needs spaces around it"
                    : Formula.IsBuiltIn($"{name}()") ? $"; did you mean ${{{name}()}}?"
                    : NearestName.Hint(name, known)));
        }
        else if (dot < 0)
            at.Fault($"uses ${{{table}}}, which is a file; name a column, such as ${{{table}.id}}. "
                + "Only the command hyperscale sends whole rows");
        else
            _used.Add(table);
    }
}
