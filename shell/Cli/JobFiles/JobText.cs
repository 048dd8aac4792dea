using System.Text;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>The text of a job file in JSON, in whichever format it was written.</summary>
/// <param name="Json">Has each value on its line in the user's file.</param>
/// <param name="Fault">Why there is no JSON, as the rest of a sentence about the file; null if there
/// is.</param>
internal sealed record JobText(ReadOnlyMemory<byte> Json, string? Fault)
{
    /// <param name="file">Its name tells YAML from JSON, or else its beginning.</param>
    public static JobText Of(string file, byte[] saved)
    {
        if (SavedText.ToUtf8(saved, out _) is not { } utf8) return new JobText(saved, null);
        var text = Encoding.UTF8.GetString(utf8.Span);
        var isYaml = Path.GetExtension(file).ToUpperInvariant() is ".YAML" or ".YML"
            ? JsonText.Parse(saved, out _) is null
            : text.AsSpan().TrimStart() is [var first, ..]
                && (char.IsLetter(first) || first is '#' or '-' or '%');
        if (!isYaml) return new JobText(saved, null);
        if (YamlReader.Read(text, out var fault) is { } node)
        {
            if (node is YamlNode.Scalar)
                fault = "is a string, not a job; write a field on each line, such as name: checkout";
            else if (YamlJson.Of(node, JobSpecReader.Shape, out fault) is { } json)
                return new JobText(json, null);
        }

        return new JobText(default, fault);
    }
}
