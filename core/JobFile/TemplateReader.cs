using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads texts with placeholders, and refuses those that name an unknown value.</summary>
/// <param name="isTemplated">Whether texts have placeholders at all: in jobs without <c>variables</c>,
/// <c>data</c> and <c>steps</c> they stay as written.</param>
internal sealed class TemplateReader(JobValues values, TargetPlaceholder target, bool isTemplated)
{
    private readonly SortedKeys<string> _known = new(
        [.. JobValues.BuiltIn, .. values.Variables.Select(variable => variable.Name)]);

    private readonly SortedKeys<string> _tables = new(
        values.Data.Select(data => data.Name));

    private readonly SortedKeys<string> _used = [];

    public bool IsTemplated => isTemplated;

    /// <summary>The variables that any text used, and all secrets: the target can repeat what another
    /// workflow has sent, and a load masks only what it knows.</summary>
    public IReadOnlyList<VariableSpec> UsedVariables =>
        [.. values.Variables.Where(one => _used.Contains(one.Name) || one.Source is VariableSource.Secret)];

    /// <summary>The files with rows that any text used.</summary>
    public IReadOnlyList<DataSpec> UsedData => [.. values.Data.Where(data => _used.Contains(data.Name))];

    /// <summary>Later texts can use the name.</summary>
    public void Know(string name) => _known.Add(name);

    public TextTemplate? Text(JsonValue at) => at.Text() is { } text ? Of(at, text) : null;

    public TextTemplate? Scalar(JsonValue at) => at.Scalar() is { } text ? Of(at, text) : null;

    /// <summary>A text that was found at a place.</summary>
    public TextTemplate? Of(JsonValue at, string text, int? lengthMax = null)
    {
        var use = isTemplated ? TextUse.Filled : TextUse.PlainRequest;
        if (target.Fill(at, text, lengthMax ?? at.Max, use) is not { } filled) return null;
        if (!isTemplated) return TextTemplate.Literal(filled);
        if (TextTemplate.TryParse(filled, out var fault) is { } template)
        {
            foreach (var name in template.Names) Use(at, name);
            return template;
        }

        at.Unreadable(fault);
        return null;
    }

    /// <summary>The text with constants filled in, and a stand-in for each other value.</summary>
    public string Sample(TextTemplate template, string standIn) =>
        template.Fill(name => ConstantOf(name) ?? standIn);

    /// <summary>Null for a name whose value is not known before, and for a secret.</summary>
    public string? ConstantOf(string name) => (SourceOf(name) as VariableSource.Constant)?.Value;

    /// <summary>Whether the value is known before, and no header can have it.</summary>
    public bool HasLineBreak(string name) => (SourceOf(name)?.Fixed).AsSpan().ContainsAny("\r\n\0");

    private VariableSource? SourceOf(string name) =>
        values.Variables.FirstOrDefault(variable => variable.Name == name)?.Source;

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
        if (!_tables.Contains(table))
        {
            var known = _known.Concat(_tables.Select(data => $"{data}.column"))
                .Append("TARGET").ToList();
            at.Fault($"uses ${{{FoundText.Shown(name)}}}, which has no value here; "
                + $"use one of {FoundText.Listed(known)}{NearestName.Hint(name, known)}");
        }
        else if (dot < 0)
            at.Fault($"uses ${{{table}}}, which is a file; name a column, such as ${{{table}.id}}");
        else
            _used.Add(table);
    }
}
