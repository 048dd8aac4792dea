using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Scenarios.Http;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads a request of a scenario: a step, or what all steps share.</summary>
internal sealed class RequestReader(TemplateReader texts, Duration timeout)
{
    public const string ForNull = "to send a null of JSON, write \"null\" in quotes";

    public static readonly ImmutableArray<string> Known =
    [
        "method", "url", "headers", "body", "bodyFile", "form", "multipart", "auth", "expect", "timeout",
        "redirects",
    ];

    /// <summary>Fields that steps can share.</summary>
    public static readonly ImmutableArray<string> Shared =
        ["headers", "auth", "expect", "timeout", "redirects"];

    /// <summary>Fields that a plain request does not have.</summary>
    public static readonly ImmutableArray<string> New =
        ["bodyFile", "form", "multipart", "auth", "redirects"];

    private static readonly ImmutableArray<string> StandIns = ["x", "1", "/x"];
    private static readonly ImmutableArray<string> Bodies = ["body", "bodyFile", "form", "multipart"];

    /// <param name="shared">What the request has unless it says otherwise; null without it.</param>
    public RequestSpec Read(JsonFields fields, RequestSpec? shared)
    {
        var body = Body(fields);
        var headers = fields.Find("headers") is { } own ? Headers(own) : [];
        var request = new RequestSpec(
            fields.Find("method") is { } method
                ? HttpSpecReader.Method(method)
                : body is null ? JobDefaults.Method : "POST",
            fields.Require("url", "an http or https URL") is { } url ? Url(url) : TextTemplate.Literal(""),
            Typed(Merged(shared, headers, fields), headers, body, fields),
            body,
            fields.Find("expect") is { } expect ? HttpSpecReader.Statuses(expect) : shared?.Expect ?? [],
            Timeout(fields) ?? shared?.Timeout ?? timeout)
        {
            Auth = Auth(fields, headers, shared),
            Redirects = Redirects(fields) ?? shared?.Redirects ?? 0,
        };
        NoteType(request, fields);
        return request;
    }

    /// <summary>Reads the handshake of a WebSocket; its URL is empty if the WebSocket is open.</summary>
    public RequestSpec ReadHandshake(JsonFields fields, RequestSpec? shared)
    {
        var headers = fields.Find("headers") is { } own ? Headers(own) : [];
        return new RequestSpec(
            JobDefaults.Method,
            fields.Find("url") is { } url ? Url(url, isWebSocket: true) : TextTemplate.Literal(""),
            Merged(shared, headers, fields),
            null,
            [],
            Timeout(fields) ?? shared?.Timeout ?? timeout)
        {
            Auth = Auth(fields, headers, shared),
        };
    }

    /// <summary>Reads what all steps share.</summary>
    public RequestSpec ReadShared(JsonFields fields)
    {
        foreach (var (name, value) in fields.InOrder)
            if (Known.Contains(name) && !Shared.Contains(name))
                value.Fault("belongs to a single step; move it there");
        return new RequestSpec(
            JobDefaults.Method,
            TextTemplate.Literal(""),
            fields.Find("headers") is { } headers ? Headers(headers) : [],
            null,
            fields.Find("expect") is { } expect ? HttpSpecReader.Statuses(expect) : [],
            Timeout(fields) ?? timeout)
        {
            Auth = fields.Find("auth") is { } auth ? Auth(auth) : null,
            Redirects = Redirects(fields) ?? 0,
        };
    }

    private static Duration? Timeout(JsonFields fields) =>
        fields.Find("timeout")?.Duration(Duration.FromSeconds(JobLimits.RequestTimeoutSecondsMax));

    private static int? Redirects(JsonFields fields) =>
        fields.Find("redirects")?.Integer(0, JobLimits.RedirectsMax);

    // A request's own headers and credentials replace the shared ones.
    private static List<TemplateField> Merged(RequestSpec? shared, List<TemplateField> own, JsonFields fields)
    {
        var names = own.Select(header => header.Name).ToList();
        if (fields.Find("auth") is { } auth)
        {
            if (names.Exists(name => IsSame(name, "Authorization")))
                auth.Note("is sent as a second Authorization header; remove one of them");
            names.Add("Authorization");
        }

        return [.. (shared?.Headers ?? []).Where(h => !names.Exists(name => IsSame(name, h.Name))), .. own];
    }

    // Only its own type makes a form readable, so a type that all steps share gives way.
    private static List<TemplateField> Typed(
        List<TemplateField> all, List<TemplateField> own, RequestBody? body, JsonFields fields)
    {
        var (word, what) = body switch
        {
            RequestBody.Form => ("x-www-form-urlencoded", "a form"),
            RequestBody.Multipart => ("multipart/", "a multipart form"),
            RequestBody.Text { IsObject: true } => ("json", "JSON"),
            _ => ("", ""),
        };
        if (all.Find(header => IsSame(header.Name, "Content-Type")) is not { Value.HasNames: false } type
            || type.Value.Written.Contains(word, StringComparison.OrdinalIgnoreCase)) return all;
        if (body is not RequestBody.Text && !own.Contains(type)) all.Remove(type);
        else fields.Note($"sends {what} with the Content-Type {FoundText.Quoted(type.Value.Written)}");
        return all;
    }

    private static bool IsSame(string a, string b) => a.Equals(b, StringComparison.OrdinalIgnoreCase);

    private TextTemplate Url(JsonValue at, bool isWebSocket = false)
    {
        if (at.Trimmed(JobLimits.UrlLengthMax) is not { } text) return TextTemplate.Literal("");
        if (texts.Of(at, text, JobLimits.UrlLengthMax) is not { } url) return TextTemplate.Literal("");
        // A URL that begins with what an answer or a file brings cannot be checked here.
        var isOpen = url.Parts is [{ IsName: true } first, ..] && texts.ConstantOf(first.Text) is null;
        // Before the path, a value can be a name, a port or the path itself.
        Func<string, string?> faultOf = isWebSocket ? UrlSyntax.WebSocketFaultOf : UrlSyntax.FaultOf;
        var faults = StandIns.Select(standIn => faultOf(Sample(url, standIn))).ToList();
        if (!isOpen && !faults.Contains(null) && faults[0] is { } fault)
        {
            var hint = isWebSocket && UrlSyntax.AsHttp(text) != text ? "" : UrlSyntax.HintFor(text);
            at.Fault($"{fault}: {FoundText.Quoted(url.Written)}{hint}");
        }
        else if (KnownStart(url) is { } start && faultOf(start) is null)
        {
            at.UseUrl(UrlSyntax.AsHttp(start));
        }

        return url;
    }

    /// <summary>The URL up to its first value that only a run brings; null if its host is such a
    /// value.</summary>
    private string? KnownStart(TextTemplate url)
    {
        var start = "";
        foreach (var part in url.Parts)
        {
            var known = part.IsName ? texts.ConstantOf(part.Text) : part.Text;
            if (known is null) return UrlPath.StartIn(start) < 0 ? null : start;
            start += known;
        }

        return start;
    }

    private string Sample(TextTemplate url, string standIn)
    {
        var sample = "";
        foreach (var part in url.Parts)
        {
            if (!part.IsName) sample += part.Text;
            else sample += UrlPath.StartIn(sample) < 0 ? texts.ConstantOf(part.Text) ?? standIn : "x";
        }

        return sample;
    }

    private List<TemplateField> Headers(JsonValue block) =>
    [
        .. HttpSpecReader.Headers(block, at =>
        {
            if (texts.Text(at, JobLimits.HeaderLengthMax) is not { } text) return null;
            if (text.Names.FirstOrDefault(texts.HasLineBreak) is { } name)
                at.FaultUnlessStored($"uses ${{{name}}}, which has a line break; remove it from the value");
            if (text.Parts.All(part => part.IsName || HttpSpecReader.IsInHeader(part.Text))) return text;
            at.Refuse(HttpSpecReader.HeaderText);
            return null;
        }).Select(header => new TemplateField(header.Name, header.Value)),
    ];

    private AuthSpec? Auth(JsonFields fields, IReadOnlyList<TemplateField> headers, RequestSpec? shared)
    {
        if (fields.Find("auth") is { } auth) return Auth(auth);
        if (shared?.Auth is null || headers.Any(header => IsSame(header.Name, "Authorization"))) return null;
        fields.NoteNull("auth", "the step sends the auth of http, so move that to the steps that need it");
        return shared.Auth;
    }

    private AuthSpec? Auth(JsonValue block)
    {
        if (block.Fields(["basic", "bearer"]) is not { } fields) return null;
        if (fields.InOrder.Count != 1)
        {
            block.Fault("""needs one of { "basic": "user:password" } and { "bearer": "token" }""");
            return null;
        }

        var (name, value) = fields.InOrder[0];
        if (texts.Text(value, JobLimits.HeaderLengthMax) is not { } text) return null;
        var isBearer = name == "bearer";
        if (!isBearer && !text.HasNames && !text.Written.Contains(':', StringComparison.Ordinal))
            value.Refuse("user name and password, joined by a colon");
        return new AuthSpec(isBearer, text);
    }

    private RequestBody? Body(JsonFields fields)
    {
        var found = Bodies.Where(name => fields.Find(name) is not null).ToList();
        if (found.Count == 0) HttpSpecReader.NoteNullBody(fields);
        if (found.Count == 0) return null;
        if (found.Count > 1) fields.Fault($"has {FoundText.Listed(found)}; use one of them");
        var at = fields.Find(found[0])!.Value;
        return found[0] switch
        {
            "body" => TextBody(at),
            "bodyFile" => JobValues.FileName(at) is { } file ? new RequestBody.File(file) : null,
            "form" => Form(at),
            _ => new RequestBody.Multipart([.. at
                .Items("parts with a name and a text or a file", 1, JobLimits.StepPartsMax)
                .Select(Part).OfType<FormPart>()]),
        };
    }

    /// <summary>A text, or an object or a list that is sent as JSON.</summary>
    public RequestBody.Text? TextBody(JsonValue at)
    {
        if (at.IsObject || at.IsList)
        {
            if (at.Json(JobLimits.BodyLengthMax) is not { } json) return null;
            var written = texts.Of(at, json, JobLimits.BodyLengthMax);
            return written is null ? null : new RequestBody.Text(written, IsObject: true);
        }

        if (texts.Text(at, JobLimits.BodyLengthMax) is not { } text) return null;
        return new RequestBody.Text(text, IsObject: false);
    }

    // Servers ignore a body whose type they are not told, and misread one in another charset.
    private void NoteType(RequestSpec request, JsonFields fields)
    {
        var type = request.Headers.FirstOrDefault(header => IsSame(header.Name, "Content-Type"))?.Value;
        var text = request.Body is RequestBody.Text body ? body.Value : null;
        var needsType = text is not null
            ? (string[])[text.Fill(_ => "1"), texts.Sample(text, "1")] is var samples
                && samples.All(sample => BodyType.Of(sample) is null)
                && samples.Any(sample =>
                    Regex.IsMatch(sample, @"^(\s*\{|[^\s=]+=\S*$)", RegexOptions.NonBacktracking))
            : request.Body is RequestBody.File file && file.Name.Split('.')[^1] is "json" or "xml";
        if (type is null && needsType) fields.Note("sends its body without a Content-Type; add that header");
        if (type is null || text is null || (!text.HasNames && Ascii.IsValid(text.Written))) return;
        if (type.Written.ToLowerInvariant().Split("charset=") is [_, var rest]
            && Charsets.Find(rest.Split(';')[0].Trim('"', ' ')) is not (null or UTF8Encoding))
            fields.Note("sends its body in UTF-8, but Content-Type names another charset; correct it");
    }

    private RequestBody.Form Form(JsonValue at)
    {
        if (at.AnyFields("an object of names and texts") is not { } fields) return new RequestBody.Form([]);
        if (fields.InOrder.Count > JobLimits.StepPartsMax)
            at.Fault($"has {fields.InOrder.Count} fields; at most {JobLimits.StepPartsMax} are allowed");
        return new RequestBody.Form([
            .. from field in fields.InOrder.Take(JobLimits.StepPartsMax)
               let text = field.Value.Scalar(JobLimits.VariableLengthMax)
               where text is not null
               let template = texts.Of(field.Value, text, JobLimits.VariableLengthMax)
               where template is not null
               select new TemplateField(field.Name, template),
        ]);
    }

    private FormPart? Part(JsonValue at)
    {
        if (at.Fields(["name", "text", "file", "type"]) is not { } fields) return null;
        var name = fields.Require("name", "the name of the part")?.Name();
        var text = fields.Find("text") is { } given ? texts.Text(given, JobLimits.VariableLengthMax) : null;
        var file = fields.Find("file") is { } named ? JobValues.FileName(named) : null;
        var type = fields.Find("type")?.Name();
        if (fields.Find("text") is null == fields.Find("file") is null)
            at.Fault("needs either a text or a file");
        return name is null ? null : new FormPart(name, text, file, type);
    }
}
