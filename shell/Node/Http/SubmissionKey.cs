using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>The <c>Idempotency-Key</c> header of a submission.</summary>
internal static class SubmissionKey
{
    public const string Header = "Idempotency-Key";

    /// <summary>The key; null where there is no header.</summary>
    /// <param name="fault">What is wrong with the header; null when nothing is.</param>
    public static IdempotencyKey? Read(HttpRequest request, out ProblemJson? fault)
    {
        fault = null;
        if (!request.Headers.TryGetValue(Header, out var values)) return null;
        if (values.Count == 1 && IdempotencyKey.TryParse(IdempotencyKey.Unquote(values[0]!), out var key))
            return key;
        fault = Problems.BadKey(
            values.Count == 1
                ? $"has {values[0]!.Length} characters; use {IdempotencyKey.Grammar}"
                : $"is given {values.Count} times; send it once");
        return null;
    }
}
