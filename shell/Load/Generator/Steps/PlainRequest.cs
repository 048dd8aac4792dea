using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Checks the request of a workflow without steps.</summary>
internal static class PlainRequest
{
    /// <summary>What is wrong with a request that no job file has; null for any other.</summary>
    public static string? FaultOf(HttpSpec http)
    {
        var scheme = Uri.TryCreate(http.Url, UriKind.Absolute, out var uri) ? uri.Scheme : null;
        return scheme is not ("http" or "https") ? $"not an http or https URL: {http.Url}"
            : !HttpToken.Is(http.Method) ? $"not a valid request: method {http.Method}"
            : http.Headers.FirstOrDefault(IsWrong) is { } wrong ? $"not a valid request: header {wrong.Name}"
            : null;
    }

    // A line break would end the header, and the rest would be sent as something else.
    private static bool IsWrong(HttpHeader header) =>
        !HttpToken.Is(header.Name) || header.Value.Any(c => c != '\t' && char.IsControl(c));
}
