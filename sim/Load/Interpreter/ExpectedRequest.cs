using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>The request of a step, and then that of each redirect that the step follows.</summary>
internal sealed class ExpectedRequest
{
    private static readonly string[] BodyFields = ["body", "bodyFile", "form", "multipart"];

    /// <summary>The generator may add these.</summary>
    private static readonly HashSet<string> Free = new(StringComparer.OrdinalIgnoreCase)
    {
        "Content-Length", "Connection", "User-Agent", "Accept", "Proxy-Authorization", "Proxy-Connection",
        "Upgrade", "Sec-WebSocket-Key", "Sec-WebSocket-Version",
    };

    private readonly OrderedDictionary<string, string> _headers = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _ownCookies = [];
    private readonly JsonObject _request;
    private readonly WorkflowScript _workflow;
    private readonly UserValues _values;
    private readonly Meaning _meaning;
    private readonly JsonNode? _auth;
    private readonly string _ownHost;
    private string _method;
    private string _host;
    private string _target;
    private bool _hasBody;
    private bool _isRedirected;

    public ExpectedRequest(JsonObject step, WorkflowScript workflow, UserValues values)
    {
        (_request, _workflow, _values) = (step["webSocket"]?.AsObject() ?? step, workflow, values);
        _meaning = new Meaning(values);
        var url = ((string)_request["url"]!).Split("://", 2)[1];
        _host = _ownHost = url[..url.IndexOfAny(['/', '$'])];
        _target = url[_host.Length..];
        _hasBody = BodyFields.Any(field => _request[field] is not null);
        _method = ((string?)_request["method"])?.ToUpperInvariant() ?? (_hasBody ? "POST" : "GET");
        foreach (var level in new[] { workflow.Shared, _request })
        {
            foreach (var (name, value) in level["headers"]?.AsObject() ?? []) _headers[name] = (string)value!;
            if (level["auth"] is not null) _headers.Remove("Authorization");
            if ((level["auth"] ?? level["headers"]?["Authorization"]) is not null) _auth = level["auth"];
        }

        // A shared header waits for its value.
        if (values.LacksExtracted(_headers.GetValueOrDefault(FlowWriter.Session, "")))
            _headers.Remove(FlowWriter.Session);
        if (_headers.Remove("Cookie", out var cookies)) _ownCookies.AddRange(cookies.Split("; "));
        if (_request["subprotocol"] is { } protocol) _headers["Sec-WebSocket-Protocol"] = (string)protocol!;
        if (step["stream"] is { } stream && EventStream.FormatOf(stream) == "events")
            _headers.TryAdd("Accept", "text/event-stream");
        if (workflow.KeepsAlive) _headers.TryAdd("Connection", "keep-alive");
        if (workflow.IsHttp2 || workflow.HasProxy || _request != step) _headers.Remove("Connection");
    }

    public static Uri UrlOf(SiteRequest request) => new($"http://{request.Host}{request.Target}");

    /// <summary>A request that can change something goes only to hosts that its workflow names.</summary>
    public bool MayFollow(int status, Uri location) =>
        BecomesGet(status) || (_method is "GET" or "HEAD" or "OPTIONS" && !_hasBody)
        || location.Host == _ownHost || _workflow.Hosts.Contains(location.Host);

    public void Follow(int status, Uri location)
    {
        (_host, _target, _isRedirected) = (location.Host, location.PathAndQuery, true);
        if (!BecomesGet(status)) return;
        (_method, _hasBody) = ("GET", false);
        _headers.Remove("Content-Type");
    }

    /// <summary>A redirect has set or deleted this cookie, so the step's own one counts no more.</summary>
    public void Yield(string cookie)
    {
        if (_host == _ownHost) _ownCookies.RemoveAll(own => own.Split('=')[0] == cookie);
    }

    /// <exception cref="DisagreementException">It is another request.</exception>
    public void Compare(LoggedRequest logged, CookieJar jar, Window written)
    {
        var got = logged.Request;
        if (!_isRedirected) _values.Body = got.Body;
        // The log lacks the end of such a body.
        if (logged.IsAnsweredEarly && got.Header(RequestWriter.Signature) is { } signature)
            _headers[RequestWriter.Signature] = signature;
        Demand(got.Method == _method, "the method", _method, got.Method);
        Demand(got.Host == _host, "the host", _host, got.Host);
        Demand(
            _isRedirected ? got.Target == _target : _meaning.IsSameTarget(_target, got.Target),
            "the URL", _target, got.Target);
        var headers = got.Headers.ToLookup(
            header => header.Name,
            header => Texts.FromHeader(header.Value),
            StringComparer.OrdinalIgnoreCase);
        CompareHeaders(headers);
        CompareCookies(string.Join("; ", headers["Cookie"]), jar.For(UrlOf(got), written));
        if (logged.IsAnsweredEarly) return;
        if (_hasBody) new ExpectedBody(_request, _workflow.Job, _values).Compare(got);
        else
        {
            Demand(got.Body.Length == 0, "the body", null, Encoding.UTF8.GetString(got.Body));
            var type = got.Header("Content-Type");
            Demand(type is null || _headers.ContainsKey("Content-Type"), "the Content-Type", null, type);
        }
    }

    private bool BecomesGet(int status) =>
        _method != "HEAD" && (status == 303 || (status is 301 or 302 && _method == "POST"));

    private void CompareHeaders(ILookup<string, string> headers)
    {
        var due = _headers
            .Where(header => _host == _ownHost || !Secrecy.IsSecret(header.Key, header.Value, _workflow.Job))
            .ToDictionary(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, template) in due.Where(header => header.Key != "Authorization"))
            Demand(
                headers[name].ToList() is [var value] && _meaning.IsSameHeader(template, value),
                $"the header {name}", template, string.Join(", ", headers[name]));
        foreach (var header in headers)
            Demand(
                due.ContainsKey(header.Key) || Free.Contains(header.Key)
                    || header.Key.ToUpperInvariant() is "COOKIE" or "AUTHORIZATION" or "CONTENT-TYPE"
                        or "TRACEPARENT",
                $"the header {header.Key}", null, header.First());
        var login = _host != _ownHost ? ""
            : _auth?["basic"] is { } basic
                ? $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(_values.Fill((string)basic!)))}"
            : _auth?["bearer"] is { } token ? $"Bearer {token}"
            : _headers.GetValueOrDefault("Authorization", "");
        var sent = string.Join(", ", headers["Authorization"]);
        Demand(_meaning.IsSameHeader(login, sent), "the header Authorization", login, sent);
    }

    private void CompareCookies(string got, IEnumerable<(string Name, string Value, bool IsSure)> kept)
    {
        var own = _host == _ownHost ? _ownCookies : [];
        var others = kept.Where(cookie => !own.Exists(one => one.Split('=')[0] == cookie.Name)).ToList();
        var wanted = own
            .Select(one => _values.Fill(one, value => value.Replace(";", "%3B", StringComparison.Ordinal)))
            .Concat(others.Where(cookie => cookie.IsSure).Select(cookie => $"{cookie.Name}={cookie.Value}"));
        var sure = got.Split("; ").Where(pair =>
            !others.Exists(cookie => !cookie.IsSure && pair == $"{cookie.Name}={cookie.Value}"));
        if (string.Join("; ", wanted) != string.Join("; ", sure))
            throw new DisagreementException(
                $"the cookies must be {Texts.Shown(string.Join("; ", wanted))}, but are {Texts.Shown(got)}",
                own.Exists(_values.HasAwkward));
    }

    private void Demand(bool holds, string what, string? template, string? got)
    {
        if (!holds) throw DisagreementException.Of(what, template, got, _values);
    }
}
