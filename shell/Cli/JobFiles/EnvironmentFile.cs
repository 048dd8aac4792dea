using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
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
        return (isYaml ? ReadYaml(file, text) : ReadLines(file, text)).AsEnumerable().Reverse();
    }

    private static List<SavedValue> ReadLines(string file, string text)
    {
        var (values, end) = (new List<SavedValue>(), 0);
        var earlier = new Dictionary<string, string>();
        foreach (Match line in Line().Matches(text))
        {
            if (line.Groups["name"] is { Success: true, Value: var name })
            {
                var value = line.Groups["escaped"].Success
                    ? EscapeOrReference().Replace(line.Groups["escaped"].Value, Replace)
                    : line.Groups["plain"].Value + Reference().Replace(line.Groups["value"].Value, Replace);
                if (value.Length > JobLimits.VariableLengthMax) throw RefuseLine("is too long");

                values.Add(new SavedValue(name, earlier[name] = value, file) { IsPlainText = true });
            }

            end = line.Index + line.Length;
        }

        return end == text.Length
            ? values
            : throw RefuseLine("is not NAME=VALUE, or lacks its closing quote; a YAML file ends with .yaml");

        string Replace(Match found) => found.Groups["name"] is { Success: true, Value: var other }
            ? earlier.GetValueOrDefault(other) ?? Environment.GetEnvironmentVariable(other)
                ?? throw RefuseLine("names a variable that is not set; for plain text, use single quotes")
            : found.Value == "\\n" ? "\n" : found.Value[1..];

        CliException RefuseLine(string fault) =>
            Refuse(file, $"line {text.AsSpan(0, end).Count('\n') + 1} {fault}");
    }

    private static List<SavedValue> ReadYaml(string file, string text)
    {
        var root = YamlReader.Read(text, out var fault) ?? throw Refuse(file, fault);
        if (root is not YamlNode.Map { Fields: var fields })
            throw Refuse(file, "has no names and values; write lines such as tenant: acme");

        var values = new List<SavedValue>();
        foreach (var field in fields)
        {
            var section = field.Name is "variables" or "secrets" ? field.Value as YamlNode.Map : null;
            var isSecret = section is not null && field.Name == "secrets";
            foreach (var inner in section?.Fields ?? [field])
                values.Add(ReadField(file, inner) with { IsSecret = isSecret });
        }

        return values;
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
            ( [ \t]*'(?<plain>[^']*)' | [ \t]*"(?<escaped>(\\.|[^"\\])*)"
            | (?![ \t]*['"])([ \t]*(?=[^\s\#]))?(?<value>((?![ \t]\#)[^\n])*(?<![ \t])|) ) )?
        [ \t]*(\#[^\n]*)?(\n|\z)
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Line();

    [GeneratedRegex(@"\$\{(?<name>\w+)\}")]
    private static partial Regex Reference();

    [GeneratedRegex("""\\[n"\\$]|\$\{(?<name>\w+)\}""")]
    private static partial Regex EscapeOrReference();
}
