using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Writes the body of a step's requests.</summary>
internal sealed class StepBody
{
    public const string FormType = "application/x-www-form-urlencoded";
    public const string MultipartType = $"multipart/form-data; boundary={Boundary}";
    public const string EndOfParts = $"--{Boundary}--\r\n";

    private const string Boundary = "----hyperscale-7d3f1c9a52e84b06";

    private readonly List<PlacedText> _pieces = [];

    /// <param name="fileOf">The bytes of a file that came with the job.</param>
    public StepBody(RequestBody body, PreparedRequest texts, Func<string, byte[]> fileOf)
    {
        switch (body)
        {
            case RequestBody.Text text:
                var sample = string.Concat(texts.Body!.Value.Parts.Select(part => part.Text ?? "1"));
                // The sample has the values of constants, but not their quotes.
                ContentType = text.IsObject
                    ? BodyType.Json
                    : BodyType.Of(text.Value.Fill(_ => "1")) ?? BodyType.Of(sample);
                if (text.Value.Parts is [{ IsName: true, Text: ['j', 's', 'o', 'n', '(', .., ')'] }])
                    ContentType = BodyType.Json;
                IsTypedByValue = ContentType is null && texts.Body.Value.Fixed is null;
                _pieces.Add(new PlacedText(texts.Body.Value, PlaceOf(text, texts)));
                break;
            case RequestBody.File file:
                _pieces.Add(new PlacedText(fileOf(file.Name)));
                break;
            case RequestBody.Form:
                ContentType = FormType;
                for (var i = 0; i < texts.Fields.Length; i++)
                {
                    var (name, value) = texts.Fields[i];
                    Add($"{(i == 0 ? "" : "&")}{System.Net.WebUtility.UrlEncode(name)}=");
                    _pieces.Add(new PlacedText(value, TextPlace.Field));
                }

                break;
            case RequestBody.Multipart multipart:
                ContentType = MultipartType;
                var fields = new Queue<SlotText>(texts.Fields.Select(field => field.Value));
                foreach (var part in multipart.Parts) AddPart(part, fields, fileOf);
                Add(EndOfParts);
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {body}");
        }
    }

    /// <summary>What the body is, unless the step has the header; null if that is up to the step.</summary>
    public string? ContentType { get; }

    /// <summary>Whether only its values can tell its type, as for an object that a step sends back.</summary>
    public bool IsTypedByValue { get; }

    /// <summary>One after another, they are the body.</summary>
    public IReadOnlyList<PlacedText> Pieces => _pieces;

    /// <summary>The content type with the boundary that the parts really have.</summary>
    public static string WithBoundary(string type) => string.Join("; ", type
        .Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Where(part => !part.StartsWith("boundary=", StringComparison.OrdinalIgnoreCase))
        .Append($"boundary={Boundary}"));

    /// <summary>By RFC 7578, with names as browsers write them.</summary>
    /// <param name="file">Null for a text.</param>
    public static string HeadOfPart(string name, string? file, string? type)
    {
        var named = file is null ? "" : $"; filename=\"{Quoted(file.Split('/')[^1])}\"";
        type ??= file is null ? null : "application/octet-stream";
        return $"--{Boundary}\r\nContent-Disposition: form-data; name=\"{Quoted(name)}\"{named}\r\n"
            + (type is null ? "\r\n" : $"Content-Type: {type}\r\n\r\n");
    }

    private static TextPlace PlaceOf(RequestBody.Text body, PreparedRequest texts) =>
        body.IsObject ? TextPlace.Json
        : texts.Headers
            .Where(header => header.Name.Equals("Content-Type", StringComparison.OrdinalIgnoreCase))
            .Select(header => header.Value.Fixed).FirstOrDefault() is { } type ? ValuePlaces.OfType(type)
        : TextPlace.Untyped;

    private void AddPart(FormPart part, Queue<SlotText> texts, Func<string, byte[]> fileOf)
    {
        var type = part.ContentType;
        Add(HeadOfPart(part.Name, part.File, type));
        _pieces.Add(part.File is null
            ? new PlacedText(texts.Dequeue(), type is null ? TextPlace.Inner : ValuePlaces.OfType(type))
            : new PlacedText(fileOf(part.File)));
        Add("\r\n");
    }

    private void Add(string text) => _pieces.Add(new PlacedText(Encoding.UTF8.GetBytes(text)));

    private static string Quoted(string name) => name.Replace("\"", "%22", StringComparison.Ordinal)
        .Replace("\r", "%0D", StringComparison.Ordinal).Replace("\n", "%0A", StringComparison.Ordinal);
}
