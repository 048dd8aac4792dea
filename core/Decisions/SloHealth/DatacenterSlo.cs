using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>What a request of a job came to in one datacenter.</summary>
/// <param name="Request">See <see cref="RequestName"/>.</param>
/// <param name="Target">The goals of its job; none without an <c>slo</c>.</param>
/// <param name="Summary">It counts the failed requests too. Its percentiles are of the others, and its age is
/// that of the newest.</param>
/// <param name="From">Age of the oldest.</param>
public sealed record RequestLatency(string Request, LatencySlo Target, SloSummary Summary, Duration From)
{
    private const int Thousand = 1000;

    public long Failed { get; init; }

    public long Samples => Summary.Samples;

    /// <summary>How many times its goals its latencies are.</summary>
    internal SlowRatios Ratios
    {
        get
        {
            var observed = new LatencyObservation(Summary.P50Ms, Summary.P95Ms, Summary.P99Ms, Samples);
            var ratios = SloRatios.Of(observed, Target);
            return new SlowRatios(ratios.P50, ratios.P95, ratios.P99);
        }
    }

    /// <summary>Those that fail most often come first, and then those that miss their goals most.</summary>
    public static IEnumerable<RequestLatency> OrderWorstFirst(IEnumerable<RequestLatency> requests) =>
        requests.OrderByDescending(request => (double)request.Failed / request.Samples)
            .ThenByDescending(request => request.Summary.Score);

    /// <param name="succeeded">The latencies of the successes.</param>
    public static RequestLatency Of(
        string request, LatencySlo target, LatencyObservation succeeded, long failed,
        (Duration From, Duration Until) ages, SloConfig config)
    {
        var score = SloComplianceScore.Of(SloRatios.Of(succeeded, target), config);
        var samples = succeeded.Samples + failed;
        var summary = SloSummary.Of(succeeded with { Samples = samples }, score) with
        {
            Score = (float)(Math.Round(score.Score * Thousand) / Thousand),
            Age = ages.Until,
        };
        // A summary's count has a maximum.
        failed = (long)((Int128)failed * summary.Samples / samples);
        return new(request, target, summary, ages.From) { Failed = failed };
    }

    public static void Write(FieldWriter writer, RequestLatency latency)
    {
        var summary = latency.Summary;
        writer.Text(1, latency.Request);
        if (latency.Target.P50Ms is { } p50) writer.Number(2, p50);
        if (latency.Target.P95Ms is { } p95) writer.Number(3, p95);
        if (latency.Target.P99Ms is { } p99) writer.Number(4, p99);
        SloSummary.WriteMilliseconds(writer, 5, summary.P50Ms, summary.P95Ms, summary.P99Ms);
        writer.Number(6, summary.Samples);
        writer.Number(7, Duration.Shorter(latency.From, SloSummary.AgeMax).Milliseconds);
        writer.Number(8, Duration.Shorter(summary.Age, SloSummary.AgeMax).Milliseconds);
        if (latency.Failed > 0) writer.Number(9, latency.Failed);
        // The fields 10 and 12 must not be used again.
        writer.Number(11, (long)Math.Round((double)summary.Score * Thousand));
    }

    public static RequestLatency? Read(ref FieldReader reader)
    {
        var (request, samples, from, until, failed, score) = ("", 0L, 0L, 0L, 0L, (long)Thousand);
        int? p50 = null, p95 = null, p99 = null;
        (float P50, float P95, float P99) observed = default;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: request = reader.Text("request", RequestName.LengthMax); break;
                case 2: p50 = ReadTarget(ref reader); break;
                case 3: p95 = ReadTarget(ref reader); break;
                case 4: p99 = ReadTarget(ref reader); break;
                case 5: observed = SloSummary.ReadMilliseconds(ref reader, "latencies"); break;
                case 6: samples = reader.Number("samples", 1); break;
                case 7: from = reader.Number("from", 0, SloSummary.AgeMax.Milliseconds); break;
                case 8: until = reader.Number("until", 0, SloSummary.AgeMax.Milliseconds); break;
                case 9: failed = reader.Number("failed", 1); break;
                case 11: score = reader.Number("score", 0, (long)SloLimits.RatioMax * Thousand); break;
                default: break;
            }
        }

        reader.Require(1, "request");
        for (var field = 5; field <= 8; field++) reader.Require(field, $"field {field}");
        if (failed > samples) reader.Fail($"{failed} of {samples} requests have failed");
        if (reader.Fault is not null) return null;
        var summary = new SloSummary(
            observed.P50, observed.P95, observed.P99, (uint)Math.Min(samples, uint.MaxValue),
            (float)((double)score / Thousand), Duration.FromMilliseconds(until));
        return new(request, new LatencySlo(p50, p95, p99), summary, Duration.FromMilliseconds(from))
        {
            Failed = Math.Min(failed, summary.Samples),
        };
    }

    private static int ReadTarget(ref FieldReader reader) =>
        reader.Integer("target", 1, LatencySlo.TargetMsMax);
}

/// <summary>The latencies that a datacenter's manager reports.</summary>
/// <param name="Summary">Over all jobs with targets.</param>
/// <remarks>Field 2 must not be used again.</remarks>
[Encoded]
public sealed partial record DatacenterSlo([Field(1)] SloSummary Summary);
