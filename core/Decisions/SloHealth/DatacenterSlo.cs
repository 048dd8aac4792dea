using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Recent latencies of a request in one datacenter.</summary>
/// <param name="Request">See <see cref="RequestName"/>.</param>
/// <param name="Target">The strictest target of its jobs.</param>
/// <param name="Samples">Requests, with the failed ones. The percentiles are of the others.</param>
/// <param name="From">Age of the oldest latencies.</param>
/// <param name="Until">Age of the newest latencies.</param>
public sealed record RequestLatency(
    string Request,
    LatencySlo Target,
    float P50Ms,
    float P95Ms,
    float P99Ms,
    long Samples,
    Duration From,
    Duration Until)
{
    public long Failed { get; init; }

    /// <summary>Names the script that sends it; null for a step of a job file.</summary>
    public string? Script { get; init; }

    public static RequestLatency Of(
        string request, LatencySlo target, LatencyObservation observed, Duration from, Duration until) =>
        new(
            request, target, (float)observed.P50Ms, (float)observed.P95Ms, (float)observed.P99Ms,
            observed.Samples, from, until);

    public static void Write(FieldWriter writer, RequestLatency latency)
    {
        writer.Text(1, latency.Request);
        if (latency.Target.P50Ms is { } p50) writer.Number(2, p50);
        if (latency.Target.P95Ms is { } p95) writer.Number(3, p95);
        if (latency.Target.P99Ms is { } p99) writer.Number(4, p99);
        SloSummary.WriteMilliseconds(writer, 5, latency.P50Ms, latency.P95Ms, latency.P99Ms);
        writer.Number(6, latency.Samples);
        writer.Number(7, Duration.Shorter(latency.From, SloSummary.AgeMax).Milliseconds);
        writer.Number(8, Duration.Shorter(latency.Until, SloSummary.AgeMax).Milliseconds);
        if (latency.Failed > 0) writer.Number(9, latency.Failed);
        if (latency.Script is { } script) writer.Text(10, script);
    }

    public static RequestLatency? Read(ref FieldReader reader)
    {
        var (request, samples, from, until, failed) = ("", 0L, 0L, 0L, 0L);
        string? script = null;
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
                case 10: script = reader.Text("script", RequestName.LengthMax); break;
                default: break;
            }
        }

        reader.Require(1, "request");
        for (var field = 5; field <= 8; field++) reader.Require(field, $"field {field}");
        if (failed > samples) reader.Fail($"{failed} of {samples} requests have failed");
        return reader.Fault is null
            ? new RequestLatency(
                request, new LatencySlo(p50, p95, p99), observed.P50, observed.P95, observed.P99, samples,
                Duration.FromMilliseconds(from), Duration.FromMilliseconds(until))
            {
                Failed = failed,
                Script = script,
            }
            : null;
    }

    private static int ReadTarget(ref FieldReader reader) =>
        reader.Integer("target", 1, LatencySlo.TargetMsMax);
}

/// <summary>The latencies that a datacenter's manager reports.</summary>
/// <param name="Summary">Over all jobs with targets.</param>
/// <param name="Requests">The busiest requests, at most <see cref="SloLimits.RequestsMax"/>.</param>
[Encoded]
public sealed partial record DatacenterSlo(
    [Field(1)] SloSummary Summary,
    [Field(2, CountMax = SloLimits.RequestsMax)] IReadOnlyList<RequestLatency> Requests);
