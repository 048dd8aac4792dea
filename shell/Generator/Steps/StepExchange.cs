using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Scenarios.Bodies;
using Hyperscale.Det.Scenarios.Http;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Sockets;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>Does for one user what a browser does between a step and its last answer: it writes the requests,
/// keeps cookies, follows redirects and makes the body readable.</summary>
internal sealed class StepExchange
{
    // A sample of a failure looks at no more of a body.
    private const int SampledBytesMax = 16 * 1024;

    private readonly ILoadHost _host;
    private readonly RequestBuffer _buffer = new();
    private readonly CookieJar _cookies = new();
    private readonly ByteBuffer _target = new();
    private StepRequest _step = null!;
    private StreamReading? _stream;

    // Where the step's own request went, and where the one under way goes.
    private Destination _own;
    private Hop _hop;

    // How many redirects it may still follow, and where the last one leads.
    private int _redirects;
    private (Hop Hop, string Target) _next;

    // What is wrong with the last answer: its redirect, its body, and what may explain another error.
    private string? _redirectFault;
    private string? _bodyFault;
    private string? _hint;

    public StepExchange(ILoadHost host) =>
        (_host, Request) = (host, new OutgoingRequest { Capture = Capture });

    /// <summary>The bytes of the request under way, without the parts that all users share.</summary>
    public ByteBuffer Bytes => _buffer.Own;

    public AnswerCapture Capture { get; } = new();

    public OutgoingRequest Request { get; }

    /// <summary>Where the request under way goes.</summary>
    public Destination To => _hop.To;

    private WallTime Now => _host.Wall;

    private string Target => Encoding.ASCII.GetString(_target.Written.Span);

    private CookieSite Site => new(To.Origin.IsTls, To.Host, _target.Written.Span);

    public void BeginVisit() => _cookies.Clear();

    /// <summary>Writes the step's own request; false, with what is wrong, if a value makes it impossible.
    /// </summary>
    public bool TryBegin(StepRequest step, IReadOnlyList<string> values, out string fault)
    {
        (_step, _redirects) = (step, step.Spec.Redirects);
        _target.Clear();
        if (step.Url.WriteTo(_target, values, out fault) is not { } to) return false;
        (_own, _hop) = (to, new Hop(to, IsOwnServer: true, KeepsMethod: true));
        _cookies.BeginStep(Now);
        return step.TryWrite(_buffer, to, _target.Written.Span, _cookies, values, out fault);
    }

    /// <summary>A copy of the request under way, to be shown.</summary>
    /// <param name="isWhole">False leaves out the end of a long body.</param>
    public byte[] Shown(bool isWhole) =>
        _buffer.Written.Start(isWhole ? long.MaxValue : Bytes.Length + SampledBytesMax);

    /// <summary>Gets ready to send the request, and for its answer, which may be a stream.</summary>
    public void Expect(LoadUser user, ScenarioRun run)
    {
        (Request.Shared, Capture.Stream) = (_buffer.Written.Shared, null);
        if (_step.Step.Stream is not { } stream) return;
        Capture.Stream = _stream ??= new StreamReading(new StreamListener(user, run));
        _stream.Expect(stream);
        if (stream.Duration is { } duration) Request.TimeoutNanoseconds = duration.Nanoseconds;
    }

    /// <summary>Takes the cookies of an answer. True if it is a redirect to <see cref="Follow"/>.</summary>
    public bool TakeAnswer(int status)
    {
        var headers = Capture.Headers;
        _cookies.Take(headers, Site, Now);
        (_redirectFault, _bodyFault, _hint) = (null, null, null);
        if (_step.Spec.Redirects == 0 || _step.WebSocket is not null || !Redirect.IsStatus(status))
            return false;
        // Without a Location, browsers show the answer itself.
        if (!HeaderLines.TryNext(ref headers, "Location", out var location) || location.IsEmpty) return false;
        var fault = _redirects == 0 ? RequestErrors.TooManyRedirects : PlanRedirect(status, location);
        if (fault is not null && !Redirect.IsWantedBy(_step.Step, status)) _redirectFault = fault;
        return fault is null;
    }

    /// <summary>Writes the request that the redirect asks for.</summary>
    public void Follow(IReadOnlyList<string> values)
    {
        _redirects--;
        _hop = _next.Hop;
        _target.Clear();
        _target.Add(_next.Target);
        _step.WriteRedirect(_buffer, _hop, _target.Written.Span, _cookies, values);
    }

    /// <summary>The last answer as checks and extracts see it. It is valid until the capture is cleared.
    /// </summary>
    public AnswerView View(int status, Duration latency)
    {
        Capture.Stream?.TakeEnd();
        var events = Capture.WantsBody ? Capture.Stream?.EventsIn(Capture.Body.Span) : null;
        if (events is not null && Capture.IsTooLong) _bodyFault = RequestErrors.BodyTooLong;
        var body = Capture.WantsBody && events is null ? ReadableBody() : default;
        return new(status, Capture.Headers, body, latency)
        {
            Cookies = _cookies,
            Site = Site,
            Events = events,
        };
    }

    /// <summary>The error of the step, after <see cref="View"/>; null for none.</summary>
    /// <param name="ofRules">The error that its status, checks and extracts give.</param>
    public string? ErrorOf(string? ofRules)
    {
        if (_redirectFault is not null) return _redirectFault;
        if (Capture.Stream?.Fault is { } fault) return fault;
        if (ofRules is null) return _bodyFault;
        return (_bodyFault ?? _hint) is { } reason ? $"{ofRules} ({reason})" : ofRules;
    }

    private ReadOnlySpan<byte> ReadableBody()
    {
        var plain = PackedBody.Unpack(
            Capture.Body, Capture.Headers, AnswerCapture.BodyBytesMax, out _bodyFault);
        if (_bodyFault is not null)
        {
            if (Capture.IsTooLong) _bodyFault = RequestErrors.BodyTooLong;
            return default;
        }

        var body = BodyCharset.ToUtf8(plain.Span, Capture.Headers, out var unknown);
        // A rule that counts, negates or has a default would take a part of the body for all of it.
        if (Capture.IsTooLong && AnswerSyntax.IsNew(_step.Step)) _bodyFault = RequestErrors.BodyTooLong;
        else if (Capture.IsTooLong) _hint = RequestErrors.BodyTooLong;
        else if (_step.ReadsJson && JsonSearch.IsCut(body)) _bodyFault = RequestErrors.JsonCut;
        else if (unknown is not null) _hint = $"unknown charset: {RequestErrors.Shown(unknown)}";
        return body;
    }

    // Returns why the redirect cannot be followed; null if it can.
    private string? PlanRedirect(int status, ReadOnlySpan<byte> location)
    {
        if (Redirect.Of(location, To.Origin.IsTls, Target) is not { } redirect)
            return RequestErrors.RedirectNotHttp;
        if ((redirect.Server is null ? _hop : _hop.Toward(redirect.Server, _own)) is not { } hop)
            return RequestErrors.RedirectInvalid;
        var keepsMethod = _hop.KeepsMethod && Redirect.KeepsMethod(status, _step.Spec.Method);
        _next = (hop with { KeepsMethod = keepsMethod }, redirect.Target);
        return null;
    }
}
