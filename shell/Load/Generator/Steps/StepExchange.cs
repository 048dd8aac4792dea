using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Load;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.WebSockets;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Does for one user what a browser does between a step and its last response: it writes the
/// requests, keeps cookies, follows redirects and makes the body readable.</summary>
internal sealed class StepExchange(ILoadHost host, IRequester first, CookieJar cookies)
{
    // A sample of a failure looks at no more of a body.
    private const int SampledBytesMax = 16 * 1024;

    private readonly OutgoingRequest _request = new() { Capture = new ResponseCapture() };

    private IRequester _requester = first;
    private CookieJar _cookies = cookies;

    // Parallel steps take turns at the jar.
    private long _cookieStep;

    // A user of fixed requests needs neither.
    private RequestBuffer? _buffer;
    private ByteBuffer? _targetBuffer;

    // Path and query of the request under way.
    private ReadOnlyMemory<byte> _target;
    private StepRequest _step = null!;
    private StreamReading? _stream;
    private WebSocketKey? _key;

    // Where the step's own request went, and where the one under way goes.
    private Destination _own;
    private Hop _hop;

    // Null unless a page has decided the request.
    private PageRequest? _fromPage;

    // The page that the user keeps for clicks, and the server of the step that has led to it.
    private (PageUrl? Url, Destination Own) _page;

    // How many redirects it may still follow, and where the last one leads.
    private int _redirects;
    private (Hop Hop, string Target) _next;

    // Why the last response is a redirect that cannot be followed.
    private string? _redirectFault;

    public ResponseCapture Capture => _request.Capture!;

    /// <summary>Where the request under way goes.</summary>
    public Destination To => _hop.To;

    /// <summary>Whether the last response is one to the request for a WebSocket.</summary>
    public bool IsKeyAnswered => _key!.IsAnsweredBy(new ResponseView(101, Capture.Headers, default, default));

    private string Target => Encoding.ASCII.GetString(_target.Span);

    private CookieSite Site => new(To.Origin.IsTls, To.Host, _target.Span);

    private bool IsAsset => _fromPage is { IsAsset: true };

    private IterationTrace? Trace => _requester.User.Trace;

    public void Serve(IRequester requester, CookieJar jar) => (_requester, _cookies) = (requester, jar);

    public void BeginVisit() => _cookies.Clear();

    /// <summary>Writes the step's own request; false, with what is wrong, if a value makes it impossible.
    /// </summary>
    public bool TryBegin(StepRequest step, out string fault)
    {
        (_step, _redirects, _fromPage, fault) = (step, step.Spec.Redirects, null, "");
        if (step.SignsBody) fault = _requester.OnBodyWritten(step.BodyWith(_requester.Values)) ?? "";
        if (fault != "") return false;
        BeginCookies();
        if (step.Spec.Click is not null && _requester.User.Click is { } click)
            return TryBegin(step.RequestOf(click), _page.Own, out fault);
        if (step.Fixed is { } known && _cookies.IsEmpty && Trace is null)
        {
            Begin(known.To, known.Target);
            Use(known.Bytes);
            return true;
        }

        var (buffer, target) = EmptyBuffers();
        if (step.Url.WriteTo(target, _requester.Values, out fault) is not { } to) return false;
        Begin(to, target.Written);
        if (!step.TryWrite(buffer, to, _target.Span, _cookies, _requester.Values, out fault, Trace))
            return false;
        if (step.WebSocket is not null) (_key ??= new WebSocketKey()).AddTo(buffer.Own, host);
        Use(buffer.Written);
        return true;
    }

    /// <summary>The same for an asset.</summary>
    /// <param name="ofPage">Has got the page that names it.</param>
    public bool TryBegin(StepRequest step, AssetRequest asset, StepExchange ofPage, out string fault)
    {
        (_step, _redirects) = (step, 0);
        BeginCookies();
        var request =
            new PageRequest(asset.Page, asset.Url) { Asset = asset.Kind, Validators = asset.Validators };
        return TryBegin(
            request, ofPage._own, out fault, asset.Url.HasServerOf(asset.Page) ? ofPage._hop : null);
    }

    /// <summary>The user has taken the last response, and may keep it as its page.</summary>
    public void NotePage()
    {
        if (_step.NeedsPage && !ReferenceEquals(_page.Url, _requester.User.Page))
            _page = (_requester.User.Page, _own);
    }

    /// <summary>The request to send. It gets ready for the response, which may be a stream.</summary>
    public OutgoingRequest Expect(IStreamListener listener)
    {
        _request.IsHead = _request.Bytes.Span.StartsWith("HEAD "u8);
        _request.ClosesConnection = _step.ClosesConnection;
        _request.IsHandshake = _step.WebSocket is not null;
        _request.TimeoutNanoseconds = (_step.Step.Stream?.Duration ?? _step.Spec.Timeout).Nanoseconds;
        (Capture.WantsBody, Capture.WantsPage) =
            IsAsset ? (false, false) : (_step.NeedsBody, _step.NeedsPage);
        Capture.WantsStart = _requester.MayShowSuccess;
        (Capture.OnlyFor, Capture.Stream) = (_step.NeedsOnlyStatus ? _requester.User : null, null);
        if (_step.Step.Stream is { } stream) (Capture.Stream = _stream ??= new(listener)).Expect(stream);
        return _request;
    }

    /// <summary>Takes the cookies of a response. True if it is a redirect to <see cref="Follow"/>.</summary>
    public bool TakeResponse(int status)
    {
        var headers = Capture.Headers;
        _cookies.Step = _cookieStep;
        if (!headers.IsEmpty) _cookies.Take(headers, Site, host.Wall);
        _redirectFault = null;
        if (_step.Spec.Redirects == 0 || IsAsset || _step.WebSocket is not null || !Redirect.IsStatus(status))
            return false;
        // Without a Location, browsers show the response itself.
        if (!HeaderLines.TryNext(ref headers, "Location", out var location) || location.IsEmpty) return false;
        var fault = _redirects == 0 ? RequestErrors.TooManyRedirects : PlanRedirect(status, location);
        if (fault is not null && !_step.Step.Names(status)) _redirectFault = fault;
        return fault is null;
    }

    /// <summary>Writes the request that the redirect asks for.</summary>
    public void Follow()
    {
        var (buffer, target) = EmptyBuffers();
        target.Add(_next.Target);
        (_redirects, _hop, _target) = (_redirects - 1, _next.Hop, target.Written);
        _cookies.Step = _cookieStep;
        _step.WriteHop(buffer, _hop, _target.Span, _cookies, _requester.Values, Trace, _fromPage);
        Use(buffer.Written);
    }

    /// <summary>The last response as checks and extracts see it. It is valid until the capture is cleared.
    /// </summary>
    public ResponseView View(Response response, out ResponseFaults faults)
    {
        Capture.Stream?.TakeEnd();
        var events = Capture.WantsBody ? Capture.Stream?.EventsIn(Capture.Body.Span) : null;
        string? fault = null, hint = null;
        if (events is not null && Capture.IsTooLong) fault = RequestErrors.BodyTooLong;
        var body = Capture.WantsBody && events is null ? ReadableBody(out fault, out hint) : default;
        faults = new ResponseFaults(_redirectFault ?? Capture.Stream?.Fault, fault, hint);
        return new(response.Status, Capture.Headers, body, response.Latency)
        {
            Cookies = _cookies,
            Site = _step.NeedsOnlyStatus ? default : Site,
            IsFromOtherHost = !_hop.IsOwnHost,
            Events = events,
        };
    }

    /// <summary>With the last request as it was sent, and with its response if it has one.</summary>
    /// <param name="isWhole">False leaves out the ends of long bodies.</param>
    public SeenRequest WithBytes(SeenRequest seen, bool isWhole)
    {
        var headLength = _request.Bytes.Span.IndexOf("\r\n\r\n"u8);
        var bytes = _request.Whole.Start(isWhole ? long.MaxValue : headLength + 4 + SampledBytesMax);
        var lines = Encoding.UTF8.GetString(bytes, 0, headLength).Split("\r\n");
        var (words, headers, origin) = (lines[0].Split(' '), lines[1..], To.Origin);
        var server = origin.Host.Contains(':', StringComparison.Ordinal) ? $"[{origin.Host}]" : origin.Host;
        var named = headers.First(line => line.StartsWith("Host:", StringComparison.OrdinalIgnoreCase));
        seen = seen with
        {
            Method = words[0],
            Url = $"{(origin.IsTls ? "https" : "http")}://{named[5..].Trim()}{words[1]}",
            Server = $"{server}:{origin.Port}",
            RequestHeaders = headers,
            RequestBody = bytes.AsMemory(headLength + 4),
        };
        return seen.Status is null ? seen : seen with
        {
            Headers = Encoding.UTF8.GetString(Capture.Headers)
                .Split('\n', StringSplitOptions.RemoveEmptyEntries),
            Body = Capture.BodyText(RequestWatch.TextLengthMax(isWhole)),
        };
    }

    private void BeginCookies()
    {
        // Only cookies expire, so without any the clock is not read.
        _cookies.BeginStep(_cookies.IsEmpty ? default : host.Wall);
        _cookieStep = _cookies.Step;
    }

    // A page can name any server, so its requests get the job's credentials only as redirects do.
    private bool TryBegin(PageRequest request, Destination own, out string fault, Hop? known = null)
    {
        fault = "the page names an invalid URL";
        if ((known ?? default(Hop).Toward(request.Url.Server, own)) is not { } hop) return false;

        var (buffer, target) = EmptyBuffers();
        target.Add(request.Url.Target);
        (_fromPage, _own, _hop, _target) = (request, own, hop with { KeepsMethod = true }, target.Written);
        _step.WriteHop(buffer, _hop, _target.Span, _cookies, _requester.Values, Trace, request);
        Use(buffer.Written);
        return true;
    }

    private void Begin(Destination to, ReadOnlyMemory<byte> target) =>
        (_own, _hop, _target) = (to, new Hop(to, IsOwnServer: true, KeepsMethod: true), target);

    private void Use(RequestBytes bytes) => (_request.Bytes, _request.Shared) = bytes;

    private (RequestBuffer Request, ByteBuffer Target) EmptyBuffers()
    {
        (_targetBuffer ??= new ByteBuffer()).Clear();
        return (_buffer ??= new RequestBuffer(), _targetBuffer);
    }

    /// <param name="hint">May explain why a rule fails.</param>
    private ReadOnlySpan<byte> ReadableBody(out string? fault, out string? hint)
    {
        hint = null;
        var plain = ContentDecoder.Unpack(
            Capture.Body, Capture.Headers, ResponseCapture.BodyBytesMax, out fault);
        if (fault is not null)
        {
            if (Capture.IsTooLong) fault = RequestErrors.BodyTooLong;
            return default;
        }

        var body = BodyCharset.ToUtf8(plain.Span, Capture.Headers, out var unknown);
        if (Capture.IsTooLong && ResponseSyntax.NeedsWholeBody(_step.Step)) fault = RequestErrors.BodyTooLong;
        else if (Capture.IsTooLong) hint = RequestErrors.BodyTooLong;
        else if (_step.ReadsJson && JsonSearch.IsCut(body)) fault = RequestErrors.JsonCut;
        else if (unknown is not null) hint = $"unknown charset: {RequestErrors.Shown(unknown)}";
        return body;
    }

    // Returns why the redirect cannot be followed; null if it can.
    private string? PlanRedirect(int status, ReadOnlySpan<byte> location)
    {
        if (Redirect.Of(location, To.Origin.IsTls, Target) is not { } redirect)
            return RequestErrors.RedirectNotHttp;
        if ((redirect.Server is null ? _hop : _hop.Toward(redirect.Server, _own)) is not { } hop)
            return RequestErrors.RedirectInvalid;
        var method = _fromPage?.Method ?? _step.Spec.Method;
        var keepsMethod = _hop.KeepsMethod && Redirect.KeepsMethod(status, method);
        var hasBody = _fromPage is null ? _step.Spec.Body is not null : _fromPage.Body is not null;
        if (keepsMethod && !hop.IsOwnHost && !_step.Hosts.AllowsRedirect(method, hasBody, hop.To.ToUrl()))
            return RequestErrors.RedirectForbidden(method, hop.To.ToUrl());

        _next = (hop with { KeepsMethod = keepsMethod }, redirect.Target);
        return null;
    }
}
