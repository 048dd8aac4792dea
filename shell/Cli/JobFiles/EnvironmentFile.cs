using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>The file of <c>--env</c>: lines of <c>NAME=VALUE</c>, or YAML with names and values.</summary>
/// <remarks>No fault quotes a line, because it can have a secret.</remarks>
internal static partial class EnvironmentFile
{
    /// <returns>The strongest value first: of two with the same name, the later one.</returns>
    /// <exception cref="CliException">The file cannot be read.</exception>
    public static IEnumerable<SavedValue> Read(string file)
    {
        var saved = WrittenFiles.Read(file, out var fault) ?? throw Refuse(file, fault);
        var utf8 = SavedText.ToUtf8(saved, out fault) ?? throw Refuse(file, fault);
        var text = Encoding.UTF8.GetString(utf8.Span).ReplaceLineEndings("\n");
        var isYaml = Path.GetExtension(file).ToUpperInvariant() is ".YAML" or ".YML" or ".JSON";
        return (isYaml ? ReadYaml(file, text) : ReadLines(file, text)).Reverse();
    }

    private static IEnumerable<SavedValue> ReadLines(string file, string text)
    {
        var end = 0;
        foreach (Match line in Line().Matches(text))
        {
            end = line.Index + line.Length;
            if (line.Groups["name"] is not { Success: true, Value: var name }) continue;

            var value = line.Groups["escaped"] is { Success: true, Value: var escaped }
                ? Escape().Replace(escaped, found => found.Value == "\\n" ? "\n" : found.Value[1..])
                : line.Groups["value"].Value;
            yield return new SavedValue(name, value, file);
        }

        if (end < text.Length)
            throw Refuse(file, $"line {text.AsSpan(0, end).Count('\n') + 1} is not NAME=VALUE, or lacks its "
                + "closing quote; a file in YAML must end with .yaml");
    }

    private static IEnumerable<SavedValue> ReadYaml(string file, string text)
    {
        if (YamlReader.Read(text, out var fault) is not YamlNode.Map root)
            throw Refuse(
                file, fault == "" ? "has no names and values; write lines such as tenant: acme" : fault);

        return root.Fields.SelectMany(
            field => field is { Name: "variables" or "secrets", Value: YamlNode.Map part }
            ? part.Fields.Select(inner => ReadField(file, inner) with { IsSecret = field.Name == "secrets" })
            : [ReadField(file, field)]);
    }

    private static SavedValue ReadField(string file, YamlField field)
    {
        if (field.Value is YamlNode.Scalar scalar) return new SavedValue(field.Name, scalar.Text, file);
        if (field.Value is not YamlNode.List || YamlJson.Of(field.Value, shape: null, out _) is not { } json)
            throw Refuse(file, $"line {field.Line} has an object; write name: value, and put secrets under "
                + "'secrets:'");

        return new SavedValue(field.Name, Encoding.UTF8.GetString(json).ReplaceLineEndings(""), file);
    }

    private static CliException Refuse(string file, string fault) => new(ExitCode.Usage, $"{file}: {fault}");

    [GeneratedRegex(
        """
        \G[ \t]*(?>(export[ \t]+)?(?<name>[\w.-]+)[ \t]*=
            ( [ \t]*'(?<value>[^']*)' | [ \t]*"(?<escaped>(\\.|[^"\\])*)"
            | (?![ \t]*['"])([ \t]*(?=[^\s\#]))?(?<value>((?![ \t]\#)[^\n])*(?<![ \t])|) ) )?
        [ \t]*(\#[^\n]*)?(\n|\z)
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Line();

    [GeneratedRegex("""\\[n"\\$]""")]
    private static partial Regex Escape();
}
