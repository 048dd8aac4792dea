using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>The names of a workflow's steps and groups, each once: a threshold can name either. A step
/// without a name gets its method and path, as written.</summary>
internal sealed class StepNames
{
    private readonly SortedKeys<string> _taken = [];

    public static string Of(RequestSpec request) => request.Click is { } selector
        ? Clipped($"click {selector.Written}", request)
        : Of(request.Method, request);

    /// <summary>For example <c>webSocket /chat</c>, or <c>webSocket</c> for a step that opens none.</summary>
    public static string OfWebSocket(RequestSpec handshake) =>
        handshake.Url.Written == "" ? "webSocket" : Of("webSocket", handshake);

    public string Read(JsonValue at)
    {
        if (at.Name() is not { } name) return "";
        if (!_taken.Add(name)) at.Fault($"is {FoundText.Quoted(name)}, the name of an earlier step");
        return name;
    }

    /// <param name="made">For a step without a name.</param>
    public string Read(JsonFields step, string made)
    {
        if (step.Find("name") is { } at) return Read(at);

        var unique = made;
        for (var i = 2; !_taken.Add(unique); i++) unique = $"{made} ({i})";
        return unique;
    }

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
