using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>The body of a request, and its Content-Type.</summary>
internal sealed class ExpectedBody(JsonObject request, JobScript job, UserValues values)
{
    private readonly Meaning _meaning = new(values);

    /// <exception cref="DisagreementException">It is another body.</exception>
    public void Compare(SiteRequest got)
    {
        var (text, type) = (Encoding.UTF8.GetString(got.Body), got.Header("Content-Type"));
        if (request["bodyFile"] is { } file)
            Demand(text == job.Files[(string)file!], "the body", $"the file {file}", text);
        else if (request["multipart"] is JsonArray parts) CompareParts(parts, type, text);
        else if (request["form"] is JsonObject form)
        {
            Demand(type == Meaning.Form, "the Content-Type", Meaning.Form, type);
            var fields = form.SelectMany(field => ((field.Value as JsonArray)?.ToArray() ?? [field.Value])
                .Select(value => (field.Key, value!.ToString())));
            Demand(_meaning.IsSameForm(fields, text), "the form", form.ToJsonString(), text);
        }
        else
        {
            var template = request["body"]!.ToString();
            var wanted = (string?)request["headers"]?["Content-Type"]
                ?? (request["body"] is JsonValue ? Meaning.TypeOf(template) : Meaning.Json);
            var told = wanted ?? (template is ['$', '{', ..] ? Meaning.TypeOf(values.Fill(template)) : null);
            Demand(type == told, "the Content-Type", told, type);
            Demand(_meaning.IsSame(template, text, wanted), "the body", template, text);
        }
    }

    private void CompareParts(JsonArray parts, string? type, string text)
    {
        var boundary = MediaTypeHeaderValue.TryParse(type, out var parsed)
            && parsed.MediaType == "multipart/form-data"
                ? parsed.Parameters.FirstOrDefault(parameter => parameter.Name == "boundary")?.Value
                : null;
        Demand(boundary is not null, "the Content-Type", "multipart/form-data", type);
        var sent = $"\r\n{text}".Split($"\r\n--{boundary}");
        Demand(sent is ["", .., "--\r\n"] && sent.Length == parts.Count + 2, "the parts", $"{parts}", text);
        foreach (var (part, got) in parts.Zip(sent.Skip(1)))
        {
            var (head, content) = got.Split("\r\n\r\n", 2) is [var a, var b] ? (a + "\r\n", b) : ("", "");
            var template = (string?)part!["text"];
            Demand(
                head.Contains($"form-data; name=\"{part["name"]}\"", StringComparison.Ordinal)
                    && (part["type"] is not { } own
                        || head.Contains($"Content-Type: {own}\r\n", StringComparison.Ordinal))
                    && (template is null
                        ? content == job.Files[(string)part["file"]!]
                        : _meaning.IsSame(template, content, (string?)part["type"])),
                $"the part {part["name"]}", template ?? $"the file {part["file"]}", got);
        }
    }

    private void Demand(bool holds, string what, string? template, string? got)
    {
        if (!holds) throw DisagreementException.Of(what, template, got, values);
    }
}
