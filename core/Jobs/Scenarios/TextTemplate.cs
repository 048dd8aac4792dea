using System.Collections.Immutable;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A text with placeholders, such as <c>/items/${id}</c>. <c>$${</c> stands for a plain
/// <c>${</c>.</summary>
public sealed class TextTemplate
{
    private const string Start = "${";
    private const string Escaped = "$${";

    private TextTemplate(string written, ImmutableArray<TemplatePart> parts) =>
        (Written, Parts) = (written, parts);

    /// <summary>As it stands in the job file.</summary>
    public string Written { get; }

    /// <summary>No two texts follow each other, and none is empty.</summary>
    public ImmutableArray<TemplatePart> Parts { get; }

    public bool HasNames => Parts.Any(part => part.IsName);

    public IEnumerable<string> Names => Parts.Where(part => part.IsName).Select(part => part.Text);

    /// <summary>A text that has no placeholders, whatever it contains.</summary>
    public static TextTemplate Literal(string text) => new(
        text.Replace(Start, Escaped, StringComparison.Ordinal),
        text == "" ? [] : [new TemplatePart(text, IsName: false)]);

    /// <summary>Null, with the rest of a sentence about the text, if a placeholder is malformed.</summary>
    /// <param name="isJson">Whether its placeholders stand in texts of JSON, and so have its escapes.</param>
    public static TextTemplate? TryParse(string written, out string fault, bool isJson = false)
    {
        fault = "";
        var parts = ImmutableArray.CreateBuilder<TemplatePart>();
        var text = "";
        var at = 0;
        while (written.IndexOf(Start, at, StringComparison.Ordinal) is >= 0 and var start)
        {
            if (start > at && written[start - 1] == '$')
            {
                text += string.Concat(written.AsSpan(at, start - at - 1), Start);
                at = start + Start.Length;
                continue;
            }

            text += written[at..start];
            var end = EndOf(written, start);
            var name = end < 0 ? "" : written[(start + Start.Length)..end].Trim();
            if (isJson && name.Contains('\\', StringComparison.Ordinal))
                name = ValueParts.ItemsOf($"[\"{name}\"]") is [var plain] ? plain.Text : "";
            if (name == "")
            {
                fault = "has a ${ that begins no placeholder such as ${name}; write $${ for the text itself";
                if (written.AsSpan(start).Contains('(')) fault += ". In a function, write names without ${}";
                return null;
            }

            if (text != "") parts.Add(new TemplatePart(text, IsName: false));
            parts.Add(new TemplatePart(name, IsName: true));
            (text, at) = ("", end + 1);
        }

        text += written[at..];
        if (text != "") parts.Add(new TemplatePart(text, IsName: false));
        return new TextTemplate(written, parts.ToImmutable());
    }

    /// <summary>The text with a value for each name.</summary>
    /// <remarks>It stops once the values are longer than a request may use. An iteration fails before that,
    /// so only a sample for checks or messages is ever cut.</remarks>
    public string Fill(Func<string, string> valueOf)
    {
        var filled = new StringBuilder();
        var valuesLength = 0L;
        foreach (var part in Parts)
        {
            var text = part.IsName ? valueOf(part.Text) : part.Text;
            if (part.IsName) valuesLength += text.Length;
            if (valuesLength > JobLimits.ComputedLengthMax) break;
            filled.Append(text);
        }

        return filled.ToString();
    }

    /// <summary>Where the placeholder that begins there has its closing brace; -1 if it has none.</summary>
    internal static int EndOf(string written, int start)
    {
        var (quote, mayQuote, isInFirstWord) = ('\0', true, true);
        for (var at = start + Start.Length; at < written.Length; at++)
        {
            var c = written[at];
            // The name of a column can have an apostrophe.
            if (isInFirstWord && c == '.') mayQuote = false;
            isInFirstWord &= Formula.IsOfName(c) || c == ' ';
            if (mayQuote && c == '\\') at++;
            else if (quote != '\0') quote = c == quote ? '\0' : quote;
            else if (mayQuote && c is '\'' or '"') quote = c;
            else if (c is '{' or '$' or '}') return c == '}' ? at : -1;
        }

        return -1;
    }
}

/// <summary>A text as it is, or what stands in a placeholder: a name or a formula.</summary>
public readonly record struct TemplatePart(string Text, bool IsName);
