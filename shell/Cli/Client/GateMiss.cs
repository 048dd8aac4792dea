using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>A try that brought no answer: what HTTP said, in the words of <see cref="GateTries"/>.</summary>
/// <param name="Error">What the user is told about this gate.</param>
internal sealed record GateMiss(TryFault Fault, CliException Error, Duration RetryAfter = default)
{
    // These come from the ledger, so they also say what became of every earlier try.
    private static readonly string[] LedgerAnswers =
        ["job-not-found", "rejected", "idempotency-key-reused", "idempotency-key-expired"];

    /// <summary>Whether the gate's own words are the error. Otherwise the cluster is out of reach.</summary>
    public bool IsFinal => Fault is TryFault.Refused or TryFault.Crashed;

    public static GateMiss Of(Uri gate, TryFault fault, string reason) =>
        new(fault, new CliException(ExitCode.Unreachable, $"{GateClient.Name(gate)}: {reason}"));

    public static GateMiss Of(Uri gate, HttpRequestException error) => Of(
        gate,
        error.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.SecureConnectionError
            ? TryFault.Unreached
            : TryFault.Unanswered,
        GateTrust.Describe(error));

    /// <summary>Reads a response that is not a success.</summary>
    /// <exception cref="CliException">The ledger refuses the request, which is an answer.</exception>
    public static async Task<GateMiss> OfAsync(
        Uri gate, HttpResponseMessage response, TimeProvider time, CancellationToken cancellation)
    {
        var header = response.Headers.RetryAfter;
        var wait = header?.Delta ?? (header?.Date - time.GetUtcNow()) ?? TimeSpan.Zero;
        // A date may be centuries away, which a duration cannot hold.
        var retryAfter = Duration.FromMilliseconds((long)Math.Clamp(wait.TotalMilliseconds, 0, int.MaxValue));
        if (response.Content.Headers.ContentType?.MediaType != ProblemJson.ContentType)
            return OfOtherServer(gate, response.StatusCode) with { RetryAfter = retryAfter };
        var (problem, miss) = await ReadAsync(gate, response, ApiJson.Compact.ProblemJson, cancellation);
        return miss ?? OfGate(gate, response.StatusCode, problem!) with { RetryAfter = retryAfter };
    }

    /// <summary>The body of a response, or why it is not a gate's.</summary>
    public static async Task<(T? Body, GateMiss? Miss)> ReadAsync<T>(
        Uri gate, HttpResponseMessage response, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        try
        {
            await using var body = await response.Content.ReadAsStreamAsync(cancellation);
            return (await JsonSerializer.DeserializeAsync(body, type, cancellation)
                ?? throw new JsonException("it is null"), null);
        }
        catch (Exception e) when (e is JsonException or IOException or HttpRequestException)
        {
            // A gate behind this server may have carried the request out.
            return (default, NoGate(gate, TryFault.Crashed, $": {e.Message}"));
        }
    }

    private static GateMiss OfGate(Uri gate, HttpStatusCode status, ProblemJson problem)
    {
        var (fault, code) = (int)status switch
        {
            503 => (TryFault.Busy, ExitCode.Unreachable),
            409 or 504 => (TryFault.Unanswered, ExitCode.Unreachable),
            // 429 is among these: after a limit of the user's token, the user decides when to try again.
            >= 400 and < 500 => (TryFault.Refused, ExitCode.Usage),
            _ => (TryFault.Crashed, ExitCode.InternalError),
        };
        string[] messages = problem.Faults is { Count: > 0 } faults
            ? [.. faults.Select(found => $"{found.Path}: {found.Message}")]
            : [$"{GateClient.Name(gate)}: {problem.Detail}"];
        var error = new CliException(code, messages) { Problem = problem };
        if (LedgerAnswers.Any(type => problem.Type == Problems.TypePrefix + type)) throw error;
        return new GateMiss(fault, error);
    }

    // A proxy also answers 503 when its connection to the gate breaks, so only a gate's own 503 is certain.
    private static GateMiss OfOtherServer(Uri gate, HttpStatusCode status) => (int)status switch
    {
        429 => Of(gate, TryFault.Busy, "a proxy responded with status 429"),
        409 or >= 500 => Of(gate, TryFault.Unanswered, $"a proxy responded with status {(int)status}"),
        _ => NoGate(gate, TryFault.Refused, $"; it responded with status {(int)status}"),
    };

    private static GateMiss NoGate(Uri gate, TryFault fault, string detail) => new(
        fault,
        new CliException(
            ExitCode.Unreachable, $"no cluster reachable: {GateClient.Name(gate)} is not a gate{detail}"));
}
