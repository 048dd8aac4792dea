using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Writes the requests of a step. What is the same each time is made once.</summary>
internal sealed class StepRequest
{
    // A fixed request up to this length leaves with one system call.
    private const int JoinedBytesMax = 512 * 1024;

    private readonly byte[] _method;
    private readonly (string Name, PlacedText Value)[] _headers;
    private readonly byte[] _fixedHeaders;
    private readonly (bool IsBearer, SlotText Value)? _auth;
    private readonly PlacedText? _cookie;
    private readonly RequestRole _role;
    private readonly bool _hasHost;
    private readonly bool _hasLength;
    private readonly bool _isTypedByValue;
    private readonly PlacedText[] _body;
    private readonly Func<string, bool> _hasHeader;

    // What a click may upload, by name.
    private readonly Dictionary<string, byte[]> _uploads = [];

    // Bodies are written here first, as the head tells their length; so are the step's own cookies.
    private readonly RequestBuffer _content = new();

    /// <param name="fileOf">The bytes of a file that came with the job.</param>
    /// <param name="hasPauses">Whether its users leave their connections idle.</param>
    public StepRequest(ProgramStep step, Func<string, byte[]> fileOf, bool hasPauses)
    {
        var texts = step.Request;
        (Step, Spec, NeedsBody) = (step.Step, step.Step.Request, step.NeedsBody);
        (SignsBody, NeedsPage, _role) = (step.SignsBody, step.NeedsPage, step.Role);
        ReadsJson = ResponseSyntax.SourcesOf(Step)
            .Any(one => one is ResponseSource.Json or ResponseSource.JsonQuery);
        _method = Encoding.ASCII.GetBytes($"{Spec.Method} ");
        _auth = Spec.Auth is { } auth ? (auth.IsBearer, texts.Auth!.Value) : null;
        if (Spec is { Click: not null, Body: RequestBody.Multipart form })
            foreach (var file in form.Parts.Select(part => part.File).OfType<string>())
                _uploads[file] = fileOf(file);
        var body =
            Spec.Body is null || Spec.Click is not null ? null : new StepBody(Spec.Body, texts, fileOf);
        _body = [.. body?.Pieces ?? []];
        // RFC 9110, 8.6: these say that they have no body.
        _hasLength = body is not null || Spec.Method is "POST" or "PUT" or "PATCH" or "QUERY";
        var headers = HeadersOf(texts, body, hasPauses);
        _isTypedByValue =
            body is { IsTypedByValue: true } && !headers.Exists(h => Is(h.Name, "Content-Type"));
        // A request has one line of cookies, so the visitor's follow the step's own.
        if (headers.Find(header => Is(header.Name, "Cookie")) is { Name: not null } cookie)
        {
            _cookie = new PlacedText(cookie.Value, TextPlace.Cookie);
            headers.Remove(cookie);
        }

        _headers = [.. headers.Select(h => ($"{h.Name}: ", new PlacedText(h.Value, TextPlace.Header)))];
        _fixedHeaders = [.. _headers.Where(header => header.Value.Fixed is not null)
            .SelectMany(header =>
                (byte[])[.. Encoding.UTF8.GetBytes(header.Name), .. header.Value.Fixed!, .. "\r\n"u8])];
        _hasHeader = name => Array.Exists(_headers, header => Is(header.Name, name));
        var host = headers.Find(header => Is(header.Name, "Host")).Value;
        _hasHost = !host.Parts.IsDefault;
        WebSocket = step.Step.WebSocket;
        Messages = [.. step.Messages.Select(message => new PlacedText(message, TextPlace.Untyped))];
        Url = new StepUrl(texts.Url, _hasHost ? host : null, WebSocket is not null);
        ClosesConnection = headers.Exists(header => Is(header.Name, "Connection")
            && header.Value.Fixed?.Split(',').Any(option => Is(option.Trim(), "close")) == true);
        Fixed = WriteFixed(texts);
    }

    public StepSpec Step { get; }

    public RequestSpec Spec { get; }

    /// <summary>Whether a check or an extract reads the body as JSON.</summary>
    public bool ReadsJson { get; }

    /// <summary>Whether a value is computed from the body of its request.</summary>
    public bool SignsBody { get; }

    /// <summary>Null for a plain request.</summary>
    public WebSocketSpec? WebSocket { get; }

    /// <summary>What it sends over the WebSocket.</summary>
    public PlacedText[] Messages { get; }

    public StepUrl Url { get; }

    public bool ClosesConnection { get; }

    /// <inheritdoc cref="ProgramStep.NeedsBody"/>
    public bool NeedsBody { get; }

    /// <inheritdoc cref="ProgramStep.NeedsPage"/>
    public bool NeedsPage { get; }

    /// <summary>Whether nothing reads the headers of its last response, not even for cookies.</summary>
    public bool NeedsOnlyStatus { get; init; }

    /// <summary>Those of its scenario.</summary>
    public required NamedHosts Hosts { get; init; }

    /// <summary>The headers that stay on its host.</summary>
    public required IReadOnlyList<string> SecretNames { get; init; }

    /// <summary>The request of every user that has no cookies; null if it has values.</summary>
    public FixedRequest? Fixed { get; }

    /// <summary>Writes the step's own request; false, with what is wrong, if a value makes it
    /// impossible.</summary>
    /// <param name="target">Path and query.</param>
    public bool TryWrite(
        RequestBuffer request, Destination to, ReadOnlySpan<byte> target, CookieJar cookies,
        IReadOnlyList<string> values, out string fault, IterationTrace? trace = null)
    {
        request.Clear();
        var buffer = request.Own;
        buffer.Add(_method);
        AddTarget(buffer, to, target, withHost: !_hasHost);
        AddTrace(buffer, trace);
        buffer.Add(_fixedHeaders);
        foreach (var (name, value) in _headers)
            if (value.Fixed is null && !TryAddHeader(buffer, name, value, values, out fault)) return false;
        if (!TryAddAuth(buffer, values, out fault)) return false;
        var site = new CookieSite(to.Origin.IsTls, to.Host, target);
        if (!TryAddCookies(buffer, _cookie, cookies, site, values, out fault)) return false;
        AddBody(request, values);
        return true;
    }

    /// <summary>The body as it is sent with these values.</summary>
    public byte[] BodyWith(IReadOnlyList<string> values)
    {
        _content.Clear();
        foreach (var piece in _body) piece.WriteTo(_content.Own, values);
        return _content.Own.Written.ToArray();
    }

    public PageRequest RequestOf(ClickedRequest click) => PageRequest.Of(click, file => _uploads[file]);

    /// <summary>Writes the request that a redirect (RFC 9110, 15.4) or a page asks for.</summary>
    /// <param name="page">Null if the step has its own URL.</param>
    public void WriteHop(
        RequestBuffer request, Hop hop, ReadOnlySpan<byte> target, CookieJar cookies,
        IReadOnlyList<string> values, IterationTrace? trace, PageRequest? page)
    {
        request.Clear();
        var buffer = request.Own;
        var posted = hop.KeepsMethod ? page?.Body : null;
        var hasOwnMethod = page is null && (hop.KeepsMethod || Spec.Method == "HEAD");
        buffer.Add(hasOwnMethod ? _method : posted is null ? "GET "u8 : "POST "u8);
        AddTarget(buffer, hop.To, target, withHost: !_hasHost || !hop.IsOwnServer);
        AddTrace(buffer, trace);

        // A header with a line break in a value is left out.
        foreach (var (name, value) in _headers)
            if (GoesAlong(name, hop) && page?.Replaces(name) != true)
                _ = TryAddHeader(buffer, name, value, values, out _);
        page?.AddHeaders(buffer, hop, _hasHeader);
        if (hop.IsOwnServer) _ = TryAddAuth(buffer, values, out _);
        var site = new CookieSite(hop.To.Origin.IsTls, hop.To.Host, target);
        _ = TryAddCookies(buffer, hop.IsOwnServer ? _cookie : null, cookies, site, values, out _);

        if (posted is var (type, pieces)) AddForm(request, type, pieces);
        else if (page is null && hop.KeepsMethod) AddBody(request, values);
        else buffer.Add("\r\n"u8);
    }

    private static void AddForm(RequestBuffer request, string type, List<byte[]> pieces)
    {
        request.Own.Add($"Content-Type: {type}\r\nContent-Length: ");
        request.Own.Add(pieces.Sum(piece => (long)piece.Length));
        request.Own.Add("\r\n\r\n"u8);
        foreach (var piece in pieces) request.Share(piece);
    }

    private static void AddTrace(ByteBuffer buffer, IterationTrace? trace)
    {
        if (trace is not null) buffer.Add($"{ScenarioSpec.TraceHeader}: {trace.NextParent()}\r\n");
    }

    private List<(string Name, SlotText Value)> HeadersOf(
        PreparedRequest texts, StepBody? body, bool hasPauses)
    {
        var headers = texts.Headers.Select(header => (header.Name, Value: header.Value)).ToList();
        var typed = headers.FindIndex(header => Is(header.Name, "Content-Type"));
        if (typed < 0 && body?.ContentType is { } type) headers.Add(("Content-Type", SlotText.Of(type)));
        else if (Spec is { Body: RequestBody.Multipart, Click: null }
            && headers[typed].Value.Fixed is { } own)
            headers[typed] = (headers[typed].Name, SlotText.Of(StepBody.WithBoundary(own)));
        foreach (var (name, value) in BrowserHeaders.List(Step, _role))
            if (!headers.Exists(header => Is(header.Name, name))) headers.Add((name, SlotText.Of(value)));
        // Apache tells when it closes an idle connection only if it is asked, as browsers ask.
        if (hasPauses && Step.WebSocket is null && !headers.Exists(header => Is(header.Name, "Connection")))
            headers.Add(("Connection", SlotText.Of("keep-alive")));
        return headers;
    }

    private FixedRequest? WriteFixed(PreparedRequest texts)
    {
        var hasValues = texts.Url.Fixed is null || texts.Auth is { Fixed: null }
            || texts.Headers.Any(header => header.Value.Fixed is null)
            || _body.Any(piece => piece.Fixed is null);
        var (target, request) = (new ByteBuffer(), new RequestBuffer());
        if (hasValues || WebSocket is not null || Spec.Click is not null
            || Url.WriteTo(target, [], out _) is not { } to
            || !TryWrite(request, to, target.Written.Span, new CookieJar(), [], out _)) return null;
        var bytes = request.Written;
        if (bytes.Length <= JoinedBytesMax) bytes = new RequestBytes(bytes.Start(bytes.Length), default);
        return new FixedRequest(to, target.Written, bytes);
    }

    private bool GoesAlong(string header, Hop hop)
    {
        if (Is(header, "Host: ") || Is(header, "Authorization: ") || Is(header, "Proxy-Authorization: "))
            return hop.IsOwnServer;
        if (!hop.IsOwnHost && SecretNames.Contains(header[..^": ".Length])) return false;
        if (hop.KeepsMethod) return true;

        // A browser names the origin of a form only while it posts.
        var isOfPost = header.StartsWith("Content-", StringComparison.OrdinalIgnoreCase)
            || (_role == RequestRole.Navigation
                && header.StartsWith("Origin:", StringComparison.OrdinalIgnoreCase));
        return !isOfPost;
    }

    private static bool Is(string a, string b) => a.Equals(b, StringComparison.OrdinalIgnoreCase);

    private static void AddTarget(ByteBuffer buffer, Destination to, ReadOnlySpan<byte> target, bool withHost)
    {
        buffer.Add(target);
        buffer.Add(" HTTP/1.1\r\n"u8);
        if (!withHost) return;
        buffer.Add("Host: "u8);
        buffer.Add(to.Host);
        buffer.Add("\r\n"u8);
    }

    private static bool TryAddHeader(
        ByteBuffer buffer, string name, PlacedText value, IReadOnlyList<string> values, out string fault)
    {
        var start = buffer.Length;
        buffer.Add(name);
        value.WriteTo(buffer, values);
        return TryEndLine(buffer, start, out fault);
    }

    // A line break would end the header, and the rest would be sent as something else.
    private static bool TryEndLine(ByteBuffer buffer, int start, out string fault)
    {
        fault = "a header has a line break";
        if (buffer.Written.Span[start..].ContainsAny((byte)'\r', (byte)'\n', (byte)0))
        {
            buffer.CutTo(start);
            return false;
        }

        fault = "";
        buffer.Add("\r\n"u8);
        return true;
    }

    private bool TryAddCookies(
        ByteBuffer buffer, PlacedText? own, CookieJar cookies, in CookieSite site,
        IReadOnlyList<string> values, out string fault)
    {
        fault = "";
        if (own is null && cookies.IsEmpty) return true;
        _content.Clear();
        own?.WriteTo(_content.Own, values);
        var line = buffer.Length;
        buffer.Add("Cookie: "u8);
        var start = buffer.Length;
        cookies.Write(buffer, site, _content.Own.Written.Span);
        if (buffer.Length > start) return TryEndLine(buffer, line, out fault);
        buffer.CutTo(line);
        return true;
    }

    private bool TryAddAuth(ByteBuffer buffer, IReadOnlyList<string> values, out string fault)
    {
        fault = "";
        if (_auth is not var (isBearer, text)) return true;
        var value = text.Fill(values);
        var start = buffer.Length;
        buffer.Add(isBearer ? "Authorization: Bearer "u8 : "Authorization: Basic "u8);
        buffer.Add(isBearer ? value : Convert.ToBase64String(Encoding.UTF8.GetBytes(value)));
        return TryEndLine(buffer, start, out fault);
    }

    private void AddBody(RequestBuffer request, IReadOnlyList<string> values)
    {
        _content.Clear();
        foreach (var piece in _body)
        {
            if (piece.Fixed is { } bytes) _content.Share(bytes);
            else piece.WriteTo(_content.Own, values);
        }

        if (_isTypedByValue && BodyType.Of(Encoding.UTF8.GetString(_content.Own.Written.Span)) is { } type)
            request.Own.Add($"Content-Type: {type}\r\n");
        if (_hasLength)
        {
            request.Own.Add("Content-Length: "u8);
            request.Own.Add(_content.Written.Length);
            request.Own.Add("\r\n"u8);
        }

        request.Own.Add("\r\n"u8);
        request.Add(_content.Written);
    }
}

/// <param name="Target">Path and query.</param>
internal sealed record FixedRequest(Destination To, ReadOnlyMemory<byte> Target, RequestBytes Bytes);
