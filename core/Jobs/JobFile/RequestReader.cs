using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads a request: a step, the only one of a workflow, or what all steps share.</summary>
internal sealed class RequestReader(TemplateReader texts, Duration timeout)
{
    public const string ForNull = "to send a null of JSON, write \"null\" in quotes";

    /// <summary>Fields that steps can share.</summary>
    public static readonly ImmutableArray<string> Shared =
        ["headers", "auth", "expect", "timeout", "redirects", "assets", "skipAssets"];

    private static readonly ImmutableArray<string> StandIns = ["x", "1", "/x"];

    private static readonly ImmutableArray<string> Bodies =
        ["body", "bodyFile", "bodyTemplate", "form", "multipart"];

    private static readonly ImmutableArray<string> WellKnownMethods =
        ["GET", "POST", "PUT", "DELETE", "HEAD", "OPTIONS", "PATCH", "TRACE", "QUERY"];

    // The client sets these from the body.
    private static readonly ImmutableArray<string> ClientsHeaders = ["Content-Length", "Transfer-Encoding"];

    public static List<int> Statuses(JsonValue list)
    {
        if (!list.IsList) return list.Integer() is { } only ? [only] : [];

        var statuses = new List<int>();
        foreach (var item in list.Items("statuses from 100 to 599"))
        {
            if (item.Integer() is not { } status) continue;
            if (statuses.Contains(status)) item.Fault($"repeats {status}; list each status once");
            statuses.Add(status);
        }

        return statuses;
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
            fields.Find("timeout")?.Duration() ?? shared?.Timeout ?? timeout)
        {
            Auth = Auth(fields, headers, shared),
        };
    }

    /// <summary>Reads what all steps share.</summary>
    public RequestSpec ReadShared(JsonFields fields)
    {
        foreach (var (name, value) in fields.InOrder)
            if (RequestSpec.Declared.Has(name) && !Shared.Contains(name))
                value.Fault("belongs to a single step; move it there");
        texts.Postpones = true;
        var shared = fields.Plain(new RequestSpec(
            JobDefaults.Method,
            TextTemplate.Literal(""),
            fields.Find("headers") is { } own ? [.. Headers(own).OrderBy(h => !texts.Knows(h.Value))] : [],
            null,
            fields.Find("expect") is { } expect ? Statuses(expect) : [],
            timeout)
        {
            Auth = fields.Find("auth") is { } auth ? Auth(auth) : null,
            Redirects = fields.Find("redirects")?.Integer() ?? 0,
            AssetHosts = PageReader.ReadAssets(fields, null),
            SkipAssets = PageReader.ReadSkipped(fields, null),
        });
        texts.Postpones = false;
        return shared;
    }

    /// <param name="shared">What the request has unless it says otherwise; null without it.</param>
    public RequestSpec Read(JsonFields fields, RequestSpec? shared)
    {
        var method = fields.Find("method") is { } named ? Method(named) : null;
        var empty = fields.Find("url") is null ? fields.FindNull("click") : null;
        empty?.Fault("is empty; put a selector that begins with # in quotes, or YAML takes it for a comment");
        var clicks = (fields.Find("click") ?? empty) is not null;
        var url = !clicks && fields.Require("url", "an http or https URL") is { } at ? Url(at) : null;
        var headers = fields.Find("headers") is { } own ? Headers(own) : [];
        var body = Body(fields);
        var request = new RequestSpec(
            clicks ? "" : method ?? (body is null ? JobDefaults.Method : "POST"),
            url ?? TextTemplate.Literal(""),
            Typed(Merged(shared, headers, fields), headers, body, fields),
            body,
            fields.Find("expect") is { } expect ? Statuses(expect) : shared?.Expect ?? [],
            shared?.Timeout ?? timeout)
        {
            Auth = Auth(fields, headers, shared),
            Redirects = fields.Find("redirects")?.Integer() ?? shared?.Redirects ?? 0,
        };
        request = PageReader.WithAssets(request, fields, shared);
        NoteType(request, fields);
        return fields.Plain(request);
    }

    private static string Method(JsonValue at)
    {
        if (at.Trimmed() is not { } method) return "";
        var upper = method.ToUpperInvariant();
        if (!HttpToken.Is(method))
            at.Expect($"a method such as {FoundText.Listed(WellKnownMethods)}");
        else if (upper == "CONNECT")
            at.Expect("another method; a load test cannot open tunnels");
        // The case of any other method is its own (RFC 9110, 9.1).
        return WellKnownMethods.Contains(upper) ? upper : method;
    }

    /// <summary>With other methods, people write null for no body.</summary>
    private static void NoteNullBody(JsonFields fields)
    {
        if (fields.Find("method") is { } at && at.IsText(out var method)
            && method.Trim().ToUpperInvariant() is "POST" or "PUT" or "PATCH")
            fields.NoteNull("body", ForNull);
    }

    // A request's own headers and credentials replace the shared ones.
    private List<TemplateField> Merged(RequestSpec? shared, List<TemplateField> own, JsonFields fields)
    {
        var names = own.Select(header => header.Name).ToList();
        if (fields.Find("auth") is { } auth)
        {
            if (names.Exists(name => IsSame(name, "Authorization")))
                auth.Note("is sent as a second Authorization header; remove one of them");
            names.Add("Authorization");
        }

        var known = (shared?.Headers ?? []).Where(header => texts.Knows(header.Value));
        return [.. known.Where(h => !names.Exists(name => IsSame(name, h.Name))), .. own];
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
        if (at.Trimmed() is not { } text) return TextTemplate.Literal("");
        if (texts.Of(at, text) is not { } url) return TextTemplate.Literal("");
        // A URL that begins with what a response or a file brings cannot be checked here.
        var isOpen = url.Parts is [{ IsName: true } first, ..] && texts.ConstantOf(first.Text) is null;
        // Before the path, a value can be a name, a port or the path itself.
        Func<string, string?> faultOf = isWebSocket ? UrlSyntax.WebSocketFaultOf : UrlSyntax.FaultOf;
        if (url.Parts.Skip(1).Any(one => one.IsName && one.Text.StartsWith("urlEncode(", default)))
            at.Note("encodes a value twice, because a URL encodes its values itself; remove urlEncode");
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

    private List<TemplateField> Headers(JsonValue block)
    {
        var headers = new List<TemplateField>();
        var names = new SortedSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in block.Entries("header names and their values", "headers"))
        {
            if (name.Length > JobLimits.HeaderLengthMax || !HttpToken.Is(name))
                value.Unreadable($"is not a header name; use letters, digits and {HttpToken.Marks}");
            else if (!names.Add(name))
                value.Fault("appears more than once (letter case does not count); keep one");
            else if (ClientsHeaders.Contains(name, StringComparer.OrdinalIgnoreCase))
                value.Unreadable("is set from the body; remove it");
            if (HeaderValue(value) is { } text) headers.Add(new TemplateField(name, text));
        }

        return headers;
    }

    private TextTemplate? HeaderValue(JsonValue at)
    {
        if (texts.Text(at) is not { } text) return null;
        RefuseLineBreak(at, text);
        if (text.Parts.All(part => part.IsName || part.Text.All(c => c is (>= ' ' and <= '~') or '\t')))
            return text;
        at.Expect("a string of printable ASCII characters, spaces and tabs, without line breaks");
        return null;
    }

    private void RefuseLineBreak(JsonValue at, TextTemplate header)
    {
        if (header.Names.FirstOrDefault(texts.HasLineBreak) is { } name)
            at.Fault($"uses ${{{name}}}, which has a line break; remove it from the value");
    }

    private AuthSpec? Auth(JsonFields fields, IReadOnlyList<TemplateField> headers, RequestSpec? shared)
    {
        if (fields.Find("auth") is { } auth) return Auth(auth);
        if (shared?.Auth is null || headers.Any(header => IsSame(header.Name, "Authorization"))) return null;
        if (!texts.Knows(shared.Auth.Value)) return null;
        fields.NoteNull("auth", "the step sends the auth of http, so move that to the steps that need it");
        return shared.Auth;
    }

    private AuthSpec? Auth(JsonValue block)
    {
        if (block.Fields() is not { } fields) return null;
        if (fields.InOrder.Count != 1)
        {
            block.Fault("""needs one of { "basic": "user:password" } and { "bearer": "token" }""");
            return null;
        }

        var (name, value) = fields.InOrder[0];
        if (texts.Text(value) is not { } text) return null;
        var isBearer = name == "bearer";
        if (isBearer) RefuseLineBreak(value, text);
        if (!isBearer && !text.HasNames && !text.Written.Contains(':', StringComparison.Ordinal))
            value.Refuse("user name and password, joined by a colon");
        return new AuthSpec(isBearer, text);
    }

    private RequestBody? Body(JsonFields fields)
    {
        var found = Bodies.Where(name => fields.Find(name) is not null).ToList();
        if (found.Count == 0) NoteNullBody(fields);
        if (found.Count == 0) return null;
        if (found.Count > 1) fields.Fault($"has {FoundText.Listed(found)}; use one of them");
        var at = fields.Find(found[0])!.Value;
        RequestBody? body = found[0] switch
        {
            "body" => TextBody(at),
            "bodyFile" => JobValues.FileName(at) is { } file ? new RequestBody.File(file) : null,
            "bodyTemplate" => Template(at),
            "form" => Form(at),
            _ => new RequestBody.Multipart([.. at
                .Items("parts with a name and either text or file")
                .Select(Part).OfType<FormPart>()]),
        };
        texts.RefuseBody(at, body?.Texts.SelectMany(text => text?.Names ?? []) ?? []);
        return body;
    }

    // The command has put the text in; see FlowCalls.
    private RequestBody.Text? Template(JsonValue at)
    {
        const int most = JobLimits.BodyLengthMax;
        if (at.IsObject && at.AnyFields("")!.Find("text") is { } own)
            return own.Text(most) is { } file && texts.Of(own, file, most) is { } text
                ? new(text, IsObject: false)
                : null;
        at.Expect($"a file in UTF-8 of at most {most} characters, in the folder of the job file or below "
            + "it. Only the command hyperscale reads it; for the API, use body");
        return null;
    }

    /// <summary>A text, or an object or a list that is sent as JSON.</summary>
    public RequestBody.Text? TextBody(JsonValue at)
    {
        if (at.IsObject || at.IsList)
        {
            if (at.Json() is not { } json) return null;
            var written = texts.Of(at, json, isJson: true);
            return written is null ? null : new RequestBody.Text(written, IsObject: true);
        }

        if (texts.Text(at) is not { } text) return null;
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
        if (text is null || (!text.HasNames && Ascii.IsValid(text.Written))) return;
        if (IsOtherCharset(type?.Written ?? "", "charset *= *"))
            fields.Note("sends its body in UTF-8, but Content-Type names another charset; correct it");
        if (IsOtherCharset(text.Written, @"^\s*<\?xml[^>]*encoding *= *"))
            fields.Note("sends its body in UTF-8, but the XML names another encoding; correct it");
    }

    private static bool IsOtherCharset(string text, string before) =>
        Regex.Match(text.ToLowerInvariant(), before + "[\"']?([a-z0-9_-]+)") is { Success: true } found
        && Charsets.Find(found.Groups[1].Value) is not (null or UTF8Encoding);

    private RequestBody.Form Form(JsonValue at)
    {
        var (fields, emptied) = (new List<TemplateField>(), new List<string>());
        foreach (var (name, value) in at.Entries("names and strings", "fields"))
        {
            var values = value.IsList ? value.Items("strings") : [value];
            if (values.Count == 0) emptied.Add(name);
            fields.AddRange(values.Select(item => texts.Scalar(item)).OfType<TextTemplate>()
                .Select(text => new TemplateField(name, text)));
        }

        return new RequestBody.Form(fields) { Emptied = emptied };
    }

    private FormPart? Part(JsonValue at)
    {
        if (at.Fields() is not { } fields) return null;
        var text = fields.Find("text") is { } given ? texts.Text(given) : null;
        if (fields.Find("text") is null == fields.Find("file") is null)
            at.Unreadable("needs either text or file");
        return fields.Plain(new FormPart("", text, null, null));
    }
}
