using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>Writes JSON as YAML that people like to read.</summary>
/// <param name="isDense">Whether each step takes only one line.</param>
internal sealed partial class YamlWriter(bool isDense)
{
    /// <summary>JSON in one line, with as few escapes as a job file's reader writes.</summary>
    public static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        TypeInfoResolver = ApiJson.Compact,
    };

    private readonly StringBuilder _text = new();

    /// <param name="comments">One line each, above the document.</param>
    public static string Write(JsonObject document, params IEnumerable<string> comments)
    {
        var text = new YamlWriter(isDense: false).Document(document, comments);
        // Indentation is half of a long recording, and counts against the size of a job file.
        return Encoding.UTF8.GetByteCount(text) <= JobLimits.SpecBytesMax
            ? text
            : new YamlWriter(isDense: true).Document(document, comments);
    }

    private string Document(JsonObject document, IEnumerable<string> comments)
    {
        foreach (var comment in comments)
            _text.Append("# ").Append(NotInComments().Replace(comment, " ")).Append('\n');
        Fields(document, "");
        return _text.ToString();
    }

    // Each field begins where its line has been indented already.
    private void Fields(JsonObject fields, string indent)
    {
        var isFirst = true;
        foreach (var (name, value) in fields)
        {
            if (!isFirst) _text.Append(indent);
            isFirst = false;
            _text.Append(Scalar(name)).Append(':');
            Value(value, indent);
        }
    }

    private void Value(JsonNode? value, string indent)
    {
        switch (value)
        {
            case JsonObject { Count: > 0 } inner:
                _text.Append('\n').Append(indent).Append("  ");
                Fields(inner, $"{indent}  ");
                break;
            case JsonArray { Count: > 0 } items when items.Any(item => item is JsonObject or JsonArray):
                _text.Append('\n');
                foreach (var item in items)
                {
                    _text.Append(indent).Append("  -");
                    if (isDense && items.Parent is JsonObject && items.GetPropertyName() == "steps")
                        _text.Append(' ').Append(item?.ToJsonString(Readable)).Append('\n');
                    else if (item is JsonObject { Count: > 0 } first)
                    {
                        _text.Append(' ');
                        Fields(first, $"{indent}    ");
                    }
                    else Value(item, $"{indent}  ");
                }

                break;
            case JsonValue text when text.GetValueKind() == JsonValueKind.String:
                _text.Append(' ').Append(Text(text.GetValue<string>(), indent)).Append('\n');
                break;
            default:
                _text.Append(' ').Append(value?.ToJsonString(Readable) ?? "null").Append('\n');
                break;
        }
    }

    private static string Text(string text, string indent)
    {
        var lines = text.Split('\n');
        var isBlock = lines.Length > 1 && lines[0] != "" && lines[^1].Trim() == lines[^1] && lines[^2] != ""
            && !lines[0].StartsWith(' ') && text.All(IsInBlock);
        if (!isBlock) return Scalar(text);
        var hasEnd = lines[^1] == "";
        var body = lines.Take(hasEnd ? lines.Length - 1 : lines.Length)
            .Select(line => line == "" ? "" : $"{indent}  {line}");
        return $"{(hasEnd ? "|" : "|-")}\n{string.Join('\n', body)}";
    }

    private static bool IsInBlock(char c) =>
        c is '\n' or (>= ' ' and < '\u007F') or (>= '\u00A1' and < '\u2000');

    private static string Scalar(string text)
    {
        return Plain().IsMatch(text) && !Word().IsMatch(text)
            ? text
            : JsonValue.Create(text).ToJsonString(Readable);
    }

    // Other characters, or these at other places, could mean something in YAML.
    [GeneratedRegex(
        @"^(([0-9]+(ms|s|m|h))+\z|[A-Za-z/$])([A-Za-z0-9 _./${}=&?%+~@*;,()-]|:(?=[^ ]))*\z(?<! )")]
    private static partial Regex Plain();

    [GeneratedRegex(@"[\p{Cc}\p{Cs}\u2028\u2029\uFEFF\uFFFE\uFFFF]")]
    private static partial Regex NotInComments();

    // These mean something else without quotes, at least to some readers.
    [GeneratedRegex(@"^(null|true|false|yes|no|on|off|y|n)\z", RegexOptions.IgnoreCase)]
    private static partial Regex Word();
}
