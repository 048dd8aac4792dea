using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Finds placeholders in a job file that nothing replaces.</summary>
/// <remarks>It hears of every text that is read. A reader that replaces placeholders takes its text back. So
/// a new field cannot send one as text unnoticed.</remarks>
public sealed class UnfilledTexts
{
    private const int NamesMax = 8;

    private readonly SortedMap<string, (string Text, TextUse Use)> _texts = [];
    private readonly SortedMap<string, string> _names = [];

    // Postman and Artillery write placeholders as {{name}}.
    private readonly SortedMap<string, string> _foreign = [];

    /// <summary>The different names that stand in <c>${...}</c>.</summary>
    public static IEnumerable<string> NamesIn(string text) => text.Split("${").Skip(1)
        .Select(rest => rest.IndexOf('}', StringComparison.Ordinal) is > 0 and var end ? rest[..end] : "")
        .Select(name => name.Trim()).Where(name => name != "").Distinct(StringComparer.Ordinal);

    internal void Read(string path, string text, TextUse use = TextUse.Fixed)
    {
        if (use != TextUse.Filled && text.Contains("${", StringComparison.Ordinal))
            _texts[path] = (text, use);
        else _texts.Remove(path);
        if (use == TextUse.Filled && text.Contains("{{", StringComparison.Ordinal)
            && Regex.Match(text, @"\{\{ ?([\w.$-]{1,64}) ?\}\}") is { Success: true } found)
            _foreign[path] = found.Groups[1].Value;
    }

    internal void ReadName(string path, string name)
    {
        if (name.Contains("${", StringComparison.Ordinal)) _names[path] = name;
    }

    internal void Report(JobFileFindings findings, JobValues values)
    {
        foreach (var (path, name) in _foreign)
            findings.Note(path, "keeps {{" + name + "}} as plain text: write a placeholder as ${name}");
        foreach (var (path, name) in _names)
            Tell(path, NamesIn(name), "in its name", "names of fields have no placeholders");
        foreach (var (path, (text, use)) in _texts)
        {
            var names = NamesIn(text).Where(name => use == TextUse.Fixed || name != "TARGET");
            if (use == TextUse.Command)
                Tell(path, names.Where(values.Has), "", "only requests of kind http get the job's values; "
                    + "scripts of k6, Locust and JMeter find them in their environment");
            else Tell(path, names, "", "this field has no placeholders");
        }

        void Tell(string path, IEnumerable<string> names, string where, string reason)
        {
            var shown = names.Take(NamesMax).Select(name => $"${{{FoundText.Shown(name)}}}").ToList();
            if (shown.Count > 0)
                findings.Note(
                    path, $"keeps {$"{FoundText.Listed(shown)} {where}".TrimEnd()} as plain text: {reason}");
        }
    }
}

/// <summary>What becomes of the placeholders in a text of the job file.</summary>
internal enum TextUse : byte
{
    /// <summary>They stay as written.</summary>
    Fixed,
    Filled,

    /// <summary>Only the target is replaced, because a shell can have placeholders of its own.</summary>
    Command,
}
