using Hyperscale.Det.JobFile;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>Makes a scenario of a workflow that repeats one request.</summary>
internal static class PlainRequest
{
    /// <summary>Null, with what is wrong, for a request that no job file has.</summary>
    public static ScenarioSpec? ScenarioOf(HttpOrder order, out string? fault)
    {
        var headers = order.Headers.Chunk(2).ToList();
        var scheme = Uri.TryCreate(order.Url, UriKind.Absolute, out var uri) ? uri.Scheme : null;
        fault = scheme is not ("http" or "https") ? $"not an http or https URL: {order.Url}"
            : !HttpToken.Is(order.Method) ? $"not a valid request: method {order.Method}"
            : headers.Find(IsWrong) is { } wrong ? $"not a valid request: header {wrong[0]}"
            : null;
        if (fault is not null) return null;

        return new HttpSpec(
            order.Method, order.Url, headers.ConvertAll(header => new HttpHeader(header[0], header[1])),
            order.Body, order.Expect, new Duration(order.TimeoutNanoseconds)).ToScenario();
    }

    // A line break would end the header, and the rest would be sent as something else.
    private static bool IsWrong(string[] header) =>
        !HttpToken.Is(header[0]) || header[1].Any(c => c != '\t' && char.IsControl(c));
}
