using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Where the requests of a step go. Mostly only the path has values, and the server is known before.
/// </summary>
internal sealed class StepUrl
{
    private readonly SlotText _url;
    private readonly Func<string, string>?[] _escapes;
    private readonly SlotText? _host;
    private readonly bool _hostVaries;
    private readonly Uri? _server;
    private readonly bool _isWebSocket;
    private readonly Destination _known;

    // Path and query; null if the server depends on values.
    private readonly PlacedText? _target;

    /// <param name="hostHeader">Names the server, if the step has this header.</param>
    public StepUrl(SlotText url, SlotText? hostHeader, bool isWebSocket)
    {
        (_host, _hostVaries, _isWebSocket) = (hostHeader, hostHeader is { Fixed: null }, isWebSocket);
        // Constants before the path are as good as written.
        var (start, count) = ("", 0);
        while (count < url.Parts.Length && UrlPath.StartIn(start) < 0 && url.Parts[count].Text is { } text)
        {
            start += text;
            count++;
        }

        _url = new SlotText([new SlotPart(start, -1, IsValue: false), .. url.Parts[count..]]);
        _escapes = ValuePlaces.Of(_url, TextPlace.Url);
        var end = UrlPath.StartIn(start);
        // A step that clicks, or uses an open WebSocket, has no URL.
        if (end < 0 && (count < url.Parts.Length || start == "")) return;
        if (end < 0) end = start.Length;
        _known = DestinationOf(_server = new Uri(start[..end]), _host?.Fixed);
        var path = start[end..];
        var target = new SlotPart(path.StartsWith('/') ? path : $"/{path}", -1, IsValue: false);
        _target = new PlacedText(new SlotText([target, .. url.Parts[count..]]), TextPlace.Url);
    }

    /// <summary>Writes path and query. Null, with what is wrong, if the values make no URL.</summary>
    public Destination? WriteTo(ByteBuffer buffer, IReadOnlyList<string> values, out string fault)
    {
        fault = "";
        if (_target is not null)
        {
            _target.WriteTo(buffer, values);
            return _hostVaries ? DestinationOf(_server!, _host?.Fill(values)) : _known;
        }

        var url = "";
        for (var i = 0; i < _escapes.Length; i++)
        {
            var text = _url.Parts[i].In(values);
            url += _escapes[i] is { } escape && UrlPath.StartIn(url) >= 0 ? escape(text) : text;
        }

        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || !IsKnown(uri.Scheme)
            || !RequestTarget.HasValidHost(uri))
        {
            var schemes = _isWebSocket ? "ws:// nor wss://" : "http:// nor https://";
            fault = $"its URL is not valid or begins with neither {schemes}"
                + (url.StartsWith('/') ? "; put ${TARGET} before it, or extract it with link" : "");
            return null;
        }

        buffer.Add(RequestTarget.Of(url));
        return DestinationOf(uri, _host?.Fill(values));
    }

    private bool IsKnown(string scheme) =>
        scheme is "http" or "https" || (_isWebSocket && scheme is "ws" or "wss");

    // Cookies and redirects belong to the server that the header names.
    private Destination DestinationOf(Uri uri, string? header)
    {
        var named = header is not null
            && Uri.TryCreate($"{uri.Scheme}://{header}", UriKind.Absolute, out var host)
            && RequestTarget.HasValidHost(host) ? host : uri;
        // Without TLS, one connection serves all names.
        var origin = Origin.Of(uri, _hostVaries && uri.Scheme is "http" or "ws" ? null : header?.Trim());
        return new(origin, Encoding.ASCII.GetBytes(Origin.HostHeader(named)));
    }
}

/// <summary>A server, and what the Host header says.</summary>
internal readonly record struct Destination(Origin Origin, byte[] Host)
{
    public PageUrl ToUrl() => new(Origin.IsTls, Encoding.ASCII.GetString(Host), Target: "/");
}
