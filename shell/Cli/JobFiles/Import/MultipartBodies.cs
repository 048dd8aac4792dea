using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Reads and writes multipart bodies (RFC 7578).</summary>
internal static partial class MultipartBodies
{
    public const string FormData = "multipart/form-data";
    public const string AnyBytes = "application/octet-stream";

    private const string Boundary = "------------------------5c0e7b1d94a3f286";

    /// <summary>The field <c>multipart</c> of a step. Null if that cannot say all about the parts: then the
    /// request has them as its body.</summary>
    public static JsonArray? ListOf(RecordedRequest request, ConvertedJob job)
    {
        var (parts, type) = (request.Parts!, request.Header("Content-Type") ?? FormData);
        request.Remove("Content-Type");
        var fits = type == FormData && parts.Count <= JobLimits.StepPartsMax && parts.All(Fits);
        if (!fits && Written(parts, type, job.Folder) is { } body)
        {
            request.Body = body;
            request.Headers.Add(("Content-Type", $"{type}; boundary={Boundary}"));
            return null;
        }

        if (type != FormData) job.Note($"{request}: the job sends the parts as {FormData}, not as {type}");
        foreach (var part in parts.Where(part => !Fits(part)))
            job.Note($"{request}: the file name or the headers of the part '{RawText.Shown(part.Name)}' "
                + "differ; to keep them, convert again in the folder that has the files");
        return new JsonArray(parts.Select(JsonNode? (part) => FieldsOf(part, job)).ToArray());
    }

    /// <summary>The parts of a body; none if it is not multipart. A file without content becomes a path,
    /// because browsers leave the content out.</summary>
    public static List<RecordedPart> Read(string body, string? type)
    {
        if (BoundaryOf().Match(type ?? "") is not { Success: true } boundary) return [];
        var parts = new List<RecordedPart>();
        foreach (var piece in body.Split($"--{boundary.Groups[1].Value}"))
        {
            if (Part().Match(piece) is not { Success: true, Groups: var found }) continue;
            var fileName = found["file"].Success ? found["file"].Value : null;
            var isMissing = fileName is not (null or "") && found["content"].Length == 0;
            // A recording must not choose a file outside of the job's folder.
            var path = isMissing ? JobFolder.BaseName(fileName!) : null;
            parts.Add(new RecordedPart(found["name"].Value, isMissing ? null : found["content"].Value, path)
            {
                FileName = fileName,
                Type = found["type"].Success ? found["type"].Value : null,
            });
        }

        return parts;
    }

    private static bool Fits(RecordedPart part) =>
        IsName(part.Name) && (part.Type is null || IsName(part.Type)) && part.Headers.Count == 0
        && (part.Path is { } path
            ? part.FileName == JobFolder.BaseName(path) && JobFolder.IsName(part.FileName)
                && part.Type is not null
            : part.FileName is null && RawText.IsText(part.Content!)
                && RequestParts.Literal(part.Content!).Length <= JobLimits.VariableLengthMax);

    private static bool IsName(string name) =>
        name.Length is > 0 and <= JobLimits.NameLengthMax && name == name.Trim() && RawText.IsText(name)
        && !name.Any(char.IsControl) && RequestParts.Literal(name) == name;

    private static JsonObject FieldsOf(RecordedPart part, ConvertedJob job)
    {
        static string Text(string raw) => RequestParts.Literal(RawText.Mended(raw));

        var fields = new JsonObject { ["name"] = Text(part.Name) };
        if (part.Path is { } path) fields["file"] = job.Use(path);
        else fields["text"] = Text(part.Content!);
        if (part.Type is not null && (part.Path is null || part.Type != AnyBytes))
            fields["type"] = Text(part.Type);
        return fields;
    }

    // Null if a file cannot be read.
    private static string? Written(IReadOnlyList<RecordedPart> parts, string type, JobFolder folder)
    {
        var isForm = type.StartsWith(FormData, StringComparison.OrdinalIgnoreCase);
        var body = new StringBuilder();
        foreach (var part in parts)
        {
            var content = part.Content ?? (folder.Read(part.Path!) is { } bytes ? RawText.Of(bytes) : null);
            if (content is null) return null;
            var names = (part.Name == "" ? "" : $"; name=\"{Quoted(part.Name)}\"")
                + (part.FileName is null ? "" : $"; filename=\"{Quoted(part.FileName)}\"");
            List<string> head = [];
            if (isForm || names != "")
                head.Add($"Content-Disposition: {(isForm ? "form-data" : "attachment")}{names}");
            if (part.Type is not null) head.Add($"Content-Type: {part.Type}");
            // A part's own header replaces the usual one.
            head.RemoveAll(usual => part.Headers.Any(own =>
                RecordedRequest.Is(own.Split(':')[0], usual.Split(':')[0])));
            body.AppendJoin("\r\n", [$"--{Boundary}", .. head, .. part.Headers, "", content, ""]);
        }

        return $"{body}--{Boundary}--\r\n";
    }

    private static string Quoted(string name) => name
        .Replace("\"", "%22", StringComparison.Ordinal)
        .Replace("\r", "%0D", StringComparison.Ordinal)
        .Replace("\n", "%0A", StringComparison.Ordinal);

    [GeneratedRegex("""^multipart/.*boundary="?([^";]+)""", RegexOptions.IgnoreCase)]
    private static partial Regex BoundaryOf();

    // Firefox leaves out the line end after a missing file, too.
    [GeneratedRegex(
        """
        ^\r?\n
        (?>Content-Disposition:[ ]*form-data;[ ]*name="(?<name>[^"]*)"(;[ ]*filename="(?<file>[^"]*)")?.*\n
          | Content-Type:[ ]*(?<type>[^\r\n]*)\r?\n | [^\r\n]+\r?\n)+
        \r?\n(?<content>[\s\S]*?)(\r?\n)?\z
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Part();
}
