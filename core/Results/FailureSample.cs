using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>One failed request as it was on the wire, with credentials and cookies masked.</summary>
/// <remarks>All texts can come from the target. Headers are lines, joined by line feeds.</remarks>
/// <param name="Step">Empty for a workflow without steps.</param>
/// <param name="Kind">The kind of error, as in <see cref="ErrorCount"/>.</param>
/// <param name="After">Since the load began.</param>
/// <param name="Request">Method and URL; empty if no request could be made.</param>
[Encoded]
public sealed partial record FailureSample(
    [Field(1, Max = JobLimits.NameLengthMax)] string Step,
    [Field(2, Max = JobLimits.NameLengthMax)] string Kind,
    [Field(3)] Duration After,
    [Field(4, Max = FailureSample.LineLengthMax)] string Request)
{
    /// <summary>Samples of one step and kind of error.</summary>
    public const int OfKindMax = 3;

    /// <summary>Samples of one workflow. Every step and kind gets its first one before any gets a
    /// second.</summary>
    public const int CountMax = 24;

    /// <summary>Of the request line, and of the expected and the actual value.</summary>
    public const int LineLengthMax = 512;

    /// <summary>Of the body, and of the headers of each side.</summary>
    public const int TextLengthMax = 1024;

    [Field(5, Max = TextLengthMax)]
    public string RequestHeaders { get; init; } = "";

    /// <summary>Null without a response.</summary>
    [Field(6, Max = JobLimits.StatusCodeMax)]
    public int? Status { get; init; }

    [Field(7, Max = TextLengthMax)]
    public string Headers { get; init; } = "";

    /// <summary>The beginning of the response's body.</summary>
    [Field(8, Max = TextLengthMax)]
    public string Body { get; init; } = "";

    /// <summary>What the failed check or extract wanted; null if none failed.</summary>
    [Field(9, Max = LineLengthMax)]
    public string? Expected { get; init; }

    [Field(10, Max = LineLengthMax)]
    public string? Actual { get; init; }

    /// <summary>Of its header <c>traceparent</c>; null without one.</summary>
    public string? TraceId =>
        $"\n{RequestHeaders}".Split($"\n{ScenarioSpec.TraceHeader}: 00-") is [_, var rest]
            && rest.Length > TracedRequest.IdLength
            ? rest[..TracedRequest.IdLength]
            : null;

    /// <summary>The earliest samples of both, sorted by step, kind and time. Traced ones come first in their
    /// kind. The order of merges does not matter.</summary>
    public static IReadOnlyList<FailureSample> Merge(
        IReadOnlyList<FailureSample> a, IReadOnlyList<FailureSample> b) =>
        a.Count + b.Count == 0 ? a : Earliest([.. a, .. b], CountMax);

    /// <summary>At most so many samples, of as many kinds as possible.</summary>
    public static IReadOnlyList<FailureSample> Earliest(IReadOnlyList<FailureSample> samples, int countMax)
    {
        var sorted = samples.OrderBy(sample => sample.Step, StringComparer.Ordinal)
            .ThenBy(sample => sample.Kind, StringComparer.Ordinal)
            .ThenBy(sample => sample.TraceId is null ? 1 : 0)
            .ThenBy(sample => sample.After.Nanoseconds)
            .ThenBy(sample => sample.Digest()).ToList();
        var ranks = new int[sorted.Count];
        for (var i = 1; i < ranks.Length; i++)
            if ((sorted[i].Step, sorted[i].Kind) == (sorted[i - 1].Step, sorted[i - 1].Kind))
                ranks[i] = ranks[i - 1] + 1;
        return
        [
            .. Enumerable.Range(0, ranks.Length).Where(i => ranks[i] < OfKindMax)
                .OrderBy(i => ranks[i]).Take(countMax).Order().Select(i => sorted[i]),
        ];
    }

    /// <summary>The sample with every text within its limit. A text that was cut ends with "...".</summary>
    public FailureSample Clipped() => this with
    {
        Step = ClippedText.Of(Step, JobLimits.NameLengthMax),
        Kind = ClippedText.Of(Kind, JobLimits.NameLengthMax),
        Request = Cut(Request, LineLengthMax),
        RequestHeaders = Cut(RequestHeaders, TextLengthMax),
        Headers = Cut(Headers, TextLengthMax),
        Body = Cut(Body, TextLengthMax),
        Expected = Expected is null ? null : Cut(Expected, LineLengthMax),
        Actual = Actual is null ? null : Cut(Actual, LineLengthMax),
    };

    internal void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(Step);
        fingerprint.Add(Kind);
        fingerprint.Add(After.Nanoseconds);
        fingerprint.Add(Request);
        fingerprint.Add(RequestHeaders);
        fingerprint.Add(Status ?? -1);
        fingerprint.Add(Headers);
        fingerprint.Add(Body);
        fingerprint.Add(Expected ?? "");
        fingerprint.Add(Actual ?? "");
    }

    private static string Cut(string text, int lengthMax) =>
        text.Length <= lengthMax ? text : $"{ClippedText.Of(text, lengthMax - 3)}...";

    private ulong Digest()
    {
        var fingerprint = default(Fingerprint);
        AddTo(ref fingerprint);
        return fingerprint.Value;
    }
}
