using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.Scenarios.Http;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Generator.Http;

/// <summary>What every request of a workload has in common: where it goes, its bytes, and which answers are
/// expected.</summary>
internal sealed class HttpTarget
{
    private static readonly ConcurrentDictionary<int, string> StatusErrors = new();

    // RFC 9110, 8.6: these say that they have no body.
    private static readonly FrozenSet<string> MethodsWithBody =
        FrozenSet.Create(StringComparer.Ordinal, "POST", "PUT", "PATCH", "QUERY");

    private readonly FrozenSet<int> _expect;

    private HttpTarget(HttpOrder order, Uri uri)
    {
        Origin = Origin.Of(uri, HeaderOf(order, "Host"));
        Request = new OutgoingRequest
        {
            Bytes = BytesOf(order, uri),
            IsHead = order.Method == "HEAD",
            ClosesConnection = HeaderOf(order, "Connection") is { } connection
                && connection.Split(',')
                    .Any(o => o.Trim().Equals("close", StringComparison.OrdinalIgnoreCase)),
            TimeoutNanoseconds = order.TimeoutNanoseconds,
        };
        (Expect, _expect) = (order.Expect, order.Expect.ToFrozenSet());
    }

    public Origin Origin { get; }

    /// <summary>Statuses that are no error; empty for 200 to 399.</summary>
    public IReadOnlyList<int> Expect { get; }

    /// <summary>The request, as it is sent each time.</summary>
    public OutgoingRequest Request { get; }

    public static bool TryCreate(
        HttpOrder order, [NotNullWhen(true)] out HttpTarget? target, [NotNullWhen(false)] out string? fault)
    {
        target = null;
        fault = null;
        if (!Uri.TryCreate(order.Url, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https"))
            fault = $"not an http or https URL: {order.Url}";
        else if (order.TimeoutNanoseconds < 1_000_000 || order.TimeoutNanoseconds > int.MaxValue * 1_000_000L)
            fault = "the timeout of a request must be 1ms to 24d";
        else if (order.DurationNanoseconds <= 0)
            fault = "the duration must be positive";
        else if (!HttpToken.Is(order.Method))
            fault = $"not a valid request: method {order.Method}";
        else if (WrongHeader(order) is { } name)
            fault = $"not a valid request: header {name}";
        if (fault is not null) return false;
        target = new HttpTarget(order, uri!);
        return true;
    }

    public static string StatusError(int status) => StatusErrors.GetOrAdd(status, static s => $"status {s}");

    /// <summary>Whether a request without a body says so.</summary>
    public static bool HasBody(string method) => MethodsWithBody.Contains(method);

    public bool IsExpected(int status) =>
        _expect.Count == 0 ? status is >= 200 and < 400 : _expect.Contains(status);

    private static byte[] BytesOf(HttpOrder order, Uri uri)
    {
        var head = new StringBuilder();
        head.Append(order.Method).Append(' ').Append(RequestTarget.Of(order.Url)).Append(" HTTP/1.1\r\n");
        if (HeaderOf(order, "Host") is null)
            head.Append("Host: ").Append(Origin.HostHeader(uri)).Append("\r\n");
        for (var i = 0; i + 1 < order.Headers.Count; i += 2)
            head.Append(order.Headers[i]).Append(": ").Append(order.Headers[i + 1]).Append("\r\n");
        if (HeaderOf(order, "Content-Type") is null && BodyType.Of(order.Body ?? "") is { } type)
            head.Append("Content-Type: ").Append(type).Append("\r\n");
        var body = Encoding.UTF8.GetBytes(order.Body ?? "");
        if (order.Body is not null || MethodsWithBody.Contains(order.Method))
            head.Append("Content-Length: ").Append(body.Length).Append("\r\n");
        head.Append("\r\n");
        return [.. Encoding.Latin1.GetBytes(head.ToString()), .. body];
    }

    private static string? HeaderOf(HttpOrder order, string name)
    {
        var headers = order.Headers;
        for (var i = 0; i + 1 < headers.Count; i += 2)
            if (headers[i].Equals(name, StringComparison.OrdinalIgnoreCase)) return headers[i + 1];
        return null;
    }

    // A line break would end the header, and the rest would be sent as something else.
    private static string? WrongHeader(HttpOrder order)
    {
        for (var i = 0; i + 1 < order.Headers.Count; i += 2)
        {
            var (name, value) = (order.Headers[i], order.Headers[i + 1]);
            if (!HttpToken.Is(name) || !value.All(IsInHeader)) return name;
        }

        return null;
    }

    private static bool IsInHeader(char c) => c is '\t' or (>= ' ' and <= '\u00FF' and not '\u007F');
}
