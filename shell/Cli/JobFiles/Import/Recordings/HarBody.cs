using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Finds the bytes that a recorded request had as its body.</summary>
/// <remarks>Recorders drop files and damage binary data. The length that was sent shows it.</remarks>
internal static partial class HarBody
{
    /// <returns>False if the recording has lost it.</returns>
    public static bool TryAddTo(RecordedRequest request, HarValue recorded, ConvertedJob job)
    {
        var data = recorded["postData"];
        var header = request.Header("Content-Length");
        long? length = long.TryParse(header, CultureInfo.InvariantCulture, out var sent) ? sent : null;
        if (data["text"].Text is { Length: > 0 } || data["params"].Items.Any())
        {
            if (request.Header("Content-Type") is null && data["mimeType"].Text is { Length: > 0 } type
                && type != MultipartBodies.AnyBytes)
                request.Headers.Add(("Content-Type", type));
            if (data["text"].Text is { Length: > 0 } text) AddText(request, text, data, length, job);
            else AddParameters(request, [.. data["params"].Items], length, job);
        }
        else if ((length ?? recorded["bodySize"].Number) > 0
            || data["text"] is { Kind: JsonValueKind.String, Text: null })
        {
            job.Note($"{request}: the recording does not have the body; save it as a file and name that in "
                + "bodyFile");
            return false;
        }

        // Some recorders count their own text for bodySize. So it can show a loss, but not the encoding.
        Check(request, length ?? recorded["bodySize"].Number, job);
        return true;
    }

    private static void Check(RecordedRequest request, double? length, ConvertedJob job)
    {
        if (request.Body is { } body && RawText.Bytes(body).Length is var has && length > 0 && has != length)
            job.Note($"{request}: the browser sent a body of {length} bytes, and the recording has {has}; "
                + "check the body of the step");
        if (request.HasBody && RawText.IsText(request.Body ?? "") && !IsBinary(request.Body ?? "")
            && request.Header("Content-Encoding") is { Length: > 0 } coding
            && !RecordedRequest.Is(coding, "identity"))
            job.Note($"{request}: the body is not compressed, but Content-Encoding is {RawText.Shown(coding)}"
                + "; remove the header, or name a compressed file in bodyFile");
    }

    private static bool IsBinary(string text) => text.Any(c => char.IsControl(c) && !"\t\r\n".Contains(c));

    // Without a length, a character such as U+0089 can stand for one byte or for its two bytes in UTF-8.
    private static string Guessed(RecordedRequest request, string text, string? type, ConvertedJob job)
    {
        var isBinary = IsBinary(text);
        if (Ascii.IsValid(text) || (!isBinary && Utf8Type().IsMatch(type ?? "text/plain"))) return text;
        var isBytes = isBinary && text.All(c => c <= '\u00FF');
        job.Note($"{request}: the recording does not show how the body was encoded; the job sends "
            + $"{(isBytes ? "one byte for each character" : "UTF-8")}; check the body of the step");
        return isBytes ? RawText.Of(Encoding.Latin1.GetBytes(text)) : text;
    }

    private static void AddText(
        RecordedRequest request, string text, HarValue data, long? length, ConvertedJob job)
    {
        request.Body = text;
        if ((data["encoding"].Text ?? data["_encoding"].Text) is { Length: > 0 } encoding)
        {
            var bytes = new byte[text.Length];
            if (encoding == "base64" && Convert.TryFromBase64String(text, bytes, out var count))
                request.Body = RawText.Of(bytes.AsSpan(0, count));
            else job.Note($"{request}: the body cannot be decoded as {encoding}; the job sends its text");
            return;
        }

        // Browsers write each byte as a character if the body is not UTF-8.
        if (text.Length == length && text.All(c => c <= '\u00FF'))
            request.Body = RawText.Of(Encoding.Latin1.GetBytes(text));
        else if (text.Contains('\uFFFD', StringComparison.Ordinal))
            job.Note($"{request}: the recording has lost bytes of the body; check the body of the step");
        else if (length is null) request.Body = Guessed(request, text, request.Header("Content-Type"), job);
        if (RawText.Bytes(request.Body).Length == length) return;
        var parts = MultipartBodies.Read(request.Body, request.Header("Content-Type"));
        if (parts.Exists(part => part.Path is not null)) AddParts(request, parts, job);
    }

    private static void AddParameters(
        RecordedRequest request, List<HarValue> parameters, long? length, ConvertedJob job)
    {
        if (request.Header("Content-Type")?.StartsWith("multipart/", StringComparison.OrdinalIgnoreCase)
            ?? parameters.Exists(parameter => parameter["fileName"].Text is not null))
        {
            AddParts(request, parameters.ConvertAll(parameter => PartOf(request, parameter, job)), job);
            return;
        }

        string Joined(Func<string, string> write) => string.Join('&', parameters.Select(parameter =>
            $"{write(parameter["name"].Text ?? "")}={write(parameter["value"].Text ?? "")}"));

        // The format does not say whether they are decoded, and recorders differ.
        var (asWritten, encoded) = (Joined(text => text), Joined(text => RawText.FormEncoded(text, "*-._")));
        request.Body = asWritten.Length == length && Ascii.IsValid(asWritten) && !asWritten.Contains(' ')
            ? asWritten
            : encoded;
        if (length is null && Escape().IsMatch(asWritten))
            job.Note($"{request}: the fields of the form may be percent-encoded twice; check them");
        if (request.Header("Content-Type") is not { } type)
            request.Headers.Add(("Content-Type", RequestBodies.Form));
        else if (!type.StartsWith(RequestBodies.Form, StringComparison.OrdinalIgnoreCase))
            job.Note($"{request}: the recording has only fields of a form for a body of the type "
                + $"{RawText.Shown(type)}; check the body of the step");
    }

    private static RecordedPart PartOf(RecordedRequest request, HarValue parameter, ConvertedJob job)
    {
        var (file, value) = (parameter["fileName"].Text, parameter["value"].Text ?? "");
        var isMissing = file is not (null or "") && value is "" or "(binary)";
        if (file is not null) value = Guessed(request, value, parameter["contentType"].Text, job);
        var path = isMissing ? JobFolder.BaseName(file!) : null;
        return new RecordedPart(parameter["name"].Text ?? "", isMissing ? null : value, path)
        {
            FileName = file,
            Type = parameter["contentType"].Text is { Length: > 0 } type ? type
                : file is null ? null : MultipartBodies.AnyBytes,
        };
    }

    private static void AddParts(RecordedRequest request, List<RecordedPart> parts, ConvertedJob job)
    {
        var type = request.Header("Content-Type")?.Split(';')[0].Trim() ?? MultipartBodies.FormData;
        request.Remove("Content-Type");
        request.Headers.Add(("Content-Type", type));
        (request.Body, request.Parts) = (null, parts);
        foreach (var part in parts)
        {
            if (part.Path is { } path)
                job.Note($"{request}: the recording does not have {path}; the job uploads your file of that "
                    + "name");
            else if (part.Content == "(binary)")
                job.Note($"{request}: the recording does not have the part '{part.Name}'; give it a file");
        }
    }

    [GeneratedRegex(
        "^(?!.*charset=(?!\"?utf-?8))(text/|multipart/|.*(json|xml|urlencoded|graphql|script|charset))",
        RegexOptions.IgnoreCase)]
    private static partial Regex Utf8Type();

    [GeneratedRegex(@"%[0-9A-Fa-f]{2}|\+")]
    private static partial Regex Escape();
}
