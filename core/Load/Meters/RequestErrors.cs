using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Names for what can go wrong with a request: few, and free of addresses and times, so that equal
/// errors count together.</summary>
public static class RequestErrors
{
    /// <summary>The server closed the connection before the first byte of a response.</summary>
    public const string NoAnswer = "no answer";

    /// <summary>The server closed the connection in the middle of a response.</summary>
    public const string Closed = "connection closed";

    public const string TimedOut = "timeout";

    /// <summary>A step waited in vain for a message of its WebSocket.</summary>
    public const string NoMessage = "no message in time";

    public const string MessageTooLong = "message too long";
    public const string InvalidMessage = "invalid message";
    public const string NameNotResolved = "name not resolved";
    public const string NoHttp2 = "no HTTP/2";
    public const string Invalid = "invalid response";
    public const string TooLarge = "response too large";

    public const string TooManyRedirects = "too many redirects";
    public const string RedirectNotHttp = "redirect to a URL that is not http or https";
    public const string RedirectInvalid = "redirect to an invalid URL";
    public const string TooManyAssets = "the page names more than 1000 assets";
    public const string TooManyParallel = "a parallel group has more than 1000 requests";
    public const string BodyTooLong = "the body is too long";
    public const string JsonCut = "the JSON body is cut off";

    /// <summary>Begins the names of limits of our own: these requests are no errors.</summary>
    public const string NotSent = "not sent: ";

    /// <summary>The worker's operator has not allowed the target.</summary>
    public const string NotAllowed = $"{NotSent}target not allowed";

    public const string ProxyNotAllowed = $"{NotSent}proxy not allowed";

    public static string Unsent(string step, string fault) => $"{NotSent}{step}: {fault}";

    public static string RedirectForbidden(string method, PageUrl to) =>
        $"redirect of a {method}: {NamedHosts.Refuse(to)}";

    /// <summary>An error on the way to the proxy, or of the proxy itself.</summary>
    public static string OfProxy(string error) => $"proxy: {error}";

    /// <summary>The proxy has answered in place of the target. Some say 401 for a wrong password.</summary>
    public static string ProxyRefused(int status) =>
        OfProxy($"{(status is 401 or 407 ? "login" : "tunnel")} refused ({status})");

    /// <summary>The server answered a handshake with something else than a WebSocket.</summary>
    public static string WebSocketRefused(int status) => $"WebSocket refused: status {status}";

    /// <param name="status">The reason that the server gave (RFC 6455, 7.4).</param>
    public static string ClosedByServer(int status) => $"WebSocket closed by the server: {status}";

    /// <summary>A word of the server's, as the name of an error can have it.</summary>
    public static string Shown(string word) =>
        string.Concat(word.Take(24).Select(c => c is >= ' ' and <= '~' ? c : '?'));

    /// <summary>The name of the limit that <c>RatePlan</c> sets itself.</summary>
    public static string AllBusy(int connections) => $"{NotSent}all {connections} connections were busy";
}
