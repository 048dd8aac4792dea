using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>Writes a YAML document as JSON. Each value stays on its line, so that faults name the line in the
/// user's file.</summary>
internal sealed partial class YamlJson
{
    private readonly ArrayBufferWriter<byte> _json = new();
    private int _line = 1;

    /// <summary>The JSON. Null, with a fault that continues a sentence about the file, if it is too
    /// large.</summary>
    /// <param name="shape">What may stand in the file: whether <c>200</c> is a text, for example.</param>
    public static byte[]? Of(YamlNode node, JobFileShape? shape, out string fault)
    {
        var json = new YamlJson();
        fault = json.Write(node, shape, 1) ? ""
            : $"has more than {JobLimits.SpecBytesMax} bytes or {YamlReader.DepthMax} levels "
                + "with its anchors written out";
        return fault == "" ? json._json.WrittenSpan.ToArray() : null;
    }

    private bool Write(YamlNode node, JobFileShape? shape, int depth)
    {
        if (depth > YamlReader.DepthMax || _json.WrittenCount > JobLimits.SpecBytesMax) return false;
        switch (node)
        {
            case YamlNode.Scalar scalar:
                GoTo(scalar.Line);
                Write(scalar, shape);
                return true;
            case YamlNode.List list:
                return WriteAll("["u8, "]"u8, list.Items, item =>
                {
                    GoTo(item.Line);
                    return Write(item, shape?.Each, depth + 1);
                });
            default:
                // The fields of an object that is sent as JSON are the user's own.
                if (shape?.Has(Forms.Json) == true) shape = null;
                return WriteAll("{"u8, "}"u8, ((YamlNode.Map)node).Fields, field =>
                {
                    GoTo(field.Line);
                    WriteText(field.Name);
                    _json.Write(":"u8);
                    return Write(field.Value, shape?.Field(field.Name), depth + 1);
                });
        }
    }

    private bool WriteAll<T>(
        ReadOnlySpan<byte> open, ReadOnlySpan<byte> close, IReadOnlyList<T> items, Func<T, bool> write)
    {
        _json.Write(open);
        for (var i = 0; i < items.Count; i++)
        {
            if (i > 0) _json.Write(","u8);
            if (!write(items[i])) return false;
        }

        _json.Write(close);
        return true;
    }

    // An alias stands below its anchor, so its value stays on the alias's line.
    private void GoTo(int line)
    {
        for (; _line < line; _line++) _json.Write("\n"u8);
    }

    private void Write(YamlNode.Scalar scalar, JobFileShape? shape)
    {
        var text = scalar.Text;
        var types = shape?.Forms ?? Forms.Scalar;
        var isText = types.HasFlag(Forms.Text) && !types.HasFlag(Forms.Scalar);
        var isFlag = text is "true" or "True" or "TRUE" or "false" or "False" or "FALSE";
        if (!scalar.IsPlain) WriteText(text);
        else if (text is "" or "~" or "null" or "Null" or "NULL") _json.Write("null"u8);
        else if (isText && !(isFlag && types.HasFlag(Forms.Flag))) WriteText(text);
        else if (isFlag) _json.Write(text[0] is 't' or 'T' ? "true"u8 : "false"u8);
        else if (types.HasFlag(Forms.Flag) && YesOrNo(text) is { } flag)
            _json.Write(flag ? "true"u8 : "false"u8);
        else if (Number().IsMatch(text)) _json.Write(Encoding.UTF8.GetBytes(text));
        else WriteText(text);
    }

    private void WriteText(string text)
    {
        var encoded = JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping);
        _json.Write("\""u8);
        _json.Write(encoded.EncodedUtf8Bytes);
        _json.Write("\""u8);
    }

    // Only where true or false is wanted: elsewhere, no can be the text for Norway.
    private static bool? YesOrNo(string text) => text.ToLowerInvariant() switch
    {
        "yes" or "on" => true,
        "no" or "off" => false,
        _ => null,
    };

    [GeneratedRegex(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z")]
    private static partial Regex Number();
}
