using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Names a step that has no name: method and path, as written.</summary>
internal static class StepNames
{
    public static string Of(RequestSpec request) => request.Click is { } selector
        ? Clipped($"click {selector.Written}", request)
        : Of(request.Method, request);

    /// <summary>For example <c>webSocket /chat</c>, or <c>webSocket</c> for a step that opens none.</summary>
    public static string OfWebSocket(RequestSpec handshake) =>
        handshake.Url.Written == "" ? "webSocket" : Of("webSocket", handshake);

    private static string Of(string method, RequestSpec request)
    {
        var url = request.Url.Written;
        var host = url.IndexOf("://", StringComparison.Ordinal);
        var path = host < 0 ? 0 : url.IndexOf('/', host + 3);
        var end = url.IndexOf('?', StringComparison.Ordinal);
        var shown = path < 0 ? "/" : end > path ? url[path..end] : url[path..];
        return Clipped($"{method} {shown}", request);
    }

    // A number can follow, and then the words of its row with assets.
    private static string Clipped(string name, RequestSpec request) =>
        ClippedText.Of(name, JobLimits.NameLengthMax - (request.AssetHosts is null ? 8 : 20));
}
