using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results;

/// <summary>One request as it was on the wire, with its response and what the step made of it.</summary>
/// <remarks>It has credentials. Only <see cref="ToSample"/> may leave the process.</remarks>
/// <param name="Step">The number of its step.</param>
/// <param name="Error">Null if it succeeded.</param>
public sealed record SeenRequest(int Step, string? Error)
{
    // Passwords are in forms, not at the end of an upload.
    private const int SearchedBytesMax = 16 * 1024;

    /// <summary>Empty if there was no request: it could not be made, or the step used an open
    /// WebSocket.</summary>
    public string Method { get; init; } = "";

    /// <summary>Whether the page of its step has named it. Its error then fails no step.</summary>
    public bool IsAsset { get; init; }

    /// <summary>With the host that its Host header names.</summary>
    public string Url { get; init; } = "";

    /// <summary>Host and port that it went to.</summary>
    public string Server { get; init; } = "";

    public IReadOnlyList<string> RequestHeaders { get; init; } = [];

    public ReadOnlyMemory<byte> RequestBody { get; init; }

    /// <summary>What it sent over a WebSocket.</summary>
    public IReadOnlyList<string> Messages { get; init; } = [];

    /// <summary>Null without a response, and for a message of a WebSocket.</summary>
    public int? Status { get; init; }

    public IReadOnlyList<string> Headers { get; init; } = [];

    /// <summary>The beginning of the response's body, or of the awaited message.</summary>
    public string Body { get; init; } = "";

    /// <summary>Of the whole body, as it came.</summary>
    public long BodyBytes { get; init; }

    public Duration? Latency { get; init; }

    /// <summary>The parts of its latency.</summary>
    public IReadOnlyList<(Phase Phase, Duration Length)> Phases { get; init; } = [];

    public IReadOnlyList<RuleOutcome> Rules { get; init; } = [];

    /// <inheritdoc cref="Jobs.Scenarios.Iterations.StepVerdict.SoftError"/>
    public string? SoftError { get; init; }

    /// <summary>The kind of its sample; null if nothing failed.</summary>
    public string? Failure => Error ?? SoftError;

    /// <summary>The values that its own step extracts, as the step has left them.</summary>
    public IReadOnlyList<GivenValue> Taken { get; init; } = [];

    /// <summary>The values of its run, by name.</summary>
    public IReadOnlyList<(string Name, string Value)> Values { get; init; } = [];

    /// <summary>Those of its values that are parts of earlier responses.</summary>
    public IReadOnlyList<(ResponseSource Source, string Value)> Extracted { get; init; } = [];

    /// <summary>What its user has computed from secrets.</summary>
    public IReadOnlyList<string> FromSecrets { get; init; } = [];

    /// <summary>What a result keeps of a request that failed.</summary>
    public FailureSample ToSample(string step, Duration after)
    {
        var secrets = new Secrets();
        foreach (var (name, value) in Values)
            if (SecretNames.IsSecret(name)) secrets.Learn(value);
        foreach (var (source, value) in Extracted)
            if (IsSecret(source)) secrets.Learn(value);
        var body = RequestBody.Span[..Math.Min(RequestBody.Length, SearchedBytesMax)];
        foreach (var text in (string[])[Url, Encoding.UTF8.GetString(body), .. Messages])
            secrets.LearnFrom(ClippedText.Of(text, SearchedBytesMax));
        var (asked, answered) = (Lines(RequestHeaders, secrets), Lines(Headers, secrets));
        var failed = Rules.Where(rule => !rule.Holds).MinBy(rule => rule.IsSoft);
        return new FailureSample(step, Failure ?? "", after, Masked($"{Method} {Url}".Trim(), secrets))
        {
            RequestHeaders = Masked(asked, secrets),
            Status = Status,
            Headers = Masked(answered, secrets),
            Body = Masked(Body, secrets),
            Expected = failed is null ? null : Masked(failed, failed.Expected, secrets),
            Actual = failed is null ? null : Masked(failed, failed.Actual, secrets),
        }.Clipped();
    }

    private static string Lines(IReadOnlyList<string> headers, Secrets secrets) =>
        string.Join('\n', headers.Select(secrets.Header));

    private static string Masked(string text, Secrets secrets) =>
        secrets.Masked(ClippedText.Of(text, SearchedBytesMax));

    // Values stand in quotes.
    private static string Masked(RuleOutcome rule, string text, Secrets secrets)
    {
        var (from, to) = (text.IndexOf('"', StringComparison.Ordinal), text.LastIndexOf('"'));
        return Masked(IsSecret(rule.Source) && from < to ? $"{text[..from]}{Secrets.Mask}" : text, secrets);
    }

    private static bool IsSecret(ResponseSource? source) =>
        source is ResponseSource.Cookie || (source is not null && SecretNames.IsSecret(source.Written));
}
