using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Finds and changes the names of values in the placeholders of a job.</summary>
internal sealed class ValueNames
{
    // Strings, members and functions are no values.
    private readonly Regex _words = new(
        """'(\\.|[^'\\])*'|"(\\.|[^"\\])*"|\.[\w-]*|[\w-]+\s*\(|(?<name>[\w-]+)(?=(?<member>\.)?)""",
        RegexOptions.ExplicitCapture);

    private readonly SortedKeys<string> _tables;
    private readonly SortedMap<string, JobNode> _variables = [];

    public ValueNames(JobNode job)
    {
        _tables = new((job["data"]?.Fields ?? []).Select(table => table.Name));
        foreach (var (name, value) in job["variables"]?.Fields ?? []) _variables[name] = value;
    }

    public void Declare(string name, JobNode value) => _variables[name] = value;

    public bool IsTable(string name) => _tables.Contains(name);

    public bool IsDeclared(string name) =>
        IsTable(name) || _variables.ContainsKey(name) || name is "TARGET" or "vu" or "run";

    /// <summary>The text with each placeholder replaced. It stops at the size of a job.</summary>
    /// <param name="replace">Gets what stands in the braces, and the text so far. Null keeps it.</param>
    public static string Replace(string text, Func<string, StringBuilder, string?> replace)
    {
        var (changed, copied) = (new StringBuilder(), 0);
        for (var start = 0; (start = text.IndexOf("${", start, StringComparison.Ordinal)) >= 0; start++)
        {
            if (start > 0 && text[start - 1] == '$') continue;
            var end = TextTemplate.EndOf(text, start);
            if (end < 0 || changed.Length > JobLimits.SpecBytesMax) break;

            changed.Append(text, copied, start - copied);
            var replaced = replace(text[(start + 2)..end].Trim(), changed);
            changed.Append(replaced ?? text[start..(end + 1)]);
            (copied, start) = (end + 1, end);
        }

        return copied == 0 ? text : changed.Append(text, copied, text.Length - copied).ToString();
    }

    /// <summary>What the job extracts, and the items of its loops.</summary>
    public static IEnumerable<string> ListMade(JobNode part) => part.ListAll().SelectMany(node =>
        (node["extract"]?.Fields ?? []).Select(field => field.Name)
            .Concat(node["forEach"] is null ? [] : [node["as"]?.Scalar ?? "item"]));

    /// <summary>The placeholder with other names; null if none has changed.</summary>
    /// <param name="rename">Gets a name, and whether a member or a column follows.</param>
    public string? Rename(string formula, Func<string, bool, string> rename)
    {
        var isColumn = false;
        var renamed = _words.Replace(formula, word =>
        {
            if (isColumn || !word.Groups["name"].Success) return word.Value;

            var hasMember = word.Groups["member"].Success;
            var name = rename(word.Value, hasMember);
            // The name of a column can have any characters.
            isColumn = word.Index == 0 && hasMember && IsTable(name);
            return name;
        });
        return renamed == formula ? null : $"${{{renamed}}}";
    }

    /// <summary>The names that a part uses, also through variables.</summary>
    public SortedKeys<string> ListUsed(JobNode part)
    {
        var (used, open) = (new SortedKeys<string>(), new Stack<JobNode>([part]));
        while (open.TryPop(out var next))
        {
            foreach (var text in next.ListAll().SelectMany(ListTexts))
                Replace(text, (formula, _) => Rename(formula, Note));
        }

        return used;

        string Note(string name, bool hasMember)
        {
            if (used.Add(name) && _variables.TryGetValue(name, out var value)) open.Push(value);
            return name;
        }
    }

    private static IEnumerable<string> ListTexts(JobNode node) =>
        node is JobNode.Text text ? [text.Value] : node.Fields.Select(field => field.Name);
}
