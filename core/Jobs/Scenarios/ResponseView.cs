using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A response as the rules of a step see it.</summary>
/// <param name="status">Its status.</param>
/// <param name="headers">Its header lines, each with a line feed at its end.</param>
/// <param name="body">Its body, unpacked and in UTF-8; empty if no rule needs it.</param>
public readonly ref struct ResponseView(
    int status, ReadOnlySpan<byte> headers, ReadOnlySpan<byte> body, Duration latency)
{
    private readonly ReadOnlySpan<byte> _headers = headers;

    /// <summary>A message of a WebSocket, which always has the status of a success.</summary>
    public static ResponseView OfMessage(ReadOnlySpan<byte> message, Duration latency) =>
        new(200, default, message, latency);

    /// <summary>One event of a stream.</summary>
    public static ResponseView OfEvent(string type, ReadOnlySpan<byte> data) =>
        new(200, default, data, default) { EventType = type };

    public int Status { get; } = status;

    public ReadOnlySpan<byte> Body { get; } = body;

    public Duration Latency { get; } = latency;

    /// <summary>What rules look at in place of the body; null unless the response is a stream.</summary>
    public StreamEvents? Events { get; init; }

    /// <summary>Null unless the body is the data of one event.</summary>
    internal string? EventType { get; private init; }

    internal bool IsOfStream => Events is not null || EventType is not null;

    /// <summary>The visitor's, after the response; null for a message.</summary>
    public CookieJar? Cookies { get; init; }

    /// <summary>Where the response came from.</summary>
    public CookieSite Site { get; init; }

    /// <summary>Whether a redirect or a click has led away from the host that the step names.</summary>
    public bool IsFromOtherHost { get; init; }

    /// <summary>Whether a browser would show it as a page.</summary>
    internal bool IsPage => !IsOfStream && !Redirect.IsStatus(Status) && HeaderLines.SayHtml(_headers);

    internal ReadOnlySpan<byte> HeaderBytes => _headers;

    /// <summary>The value of the first header of that name; null without one.</summary>
    public string? Header(string name)
    {
        var rest = _headers;
        return HeaderLines.TryNext(ref rest, name, out var value) ? HeaderLines.TextOf(value) : null;
    }

    /// <summary>The values of all headers of that name.</summary>
    internal List<string> Headers(string name)
    {
        var values = new List<string>();
        var rest = _headers;
        while (HeaderLines.TryNext(ref rest, name, out var value)) values.Add(HeaderLines.TextOf(value));
        return values;
    }

    /// <summary>The value of a cookie that the visitor has; null without one.</summary>
    /// <param name="isOfStep">Whether the response or a redirect before it must have set it.</param>
    public string? Cookie(string name, bool isOfStep = false) =>
        Cookies?.Find(Encoding.UTF8.GetBytes(name), Site, isOfStep);
}
