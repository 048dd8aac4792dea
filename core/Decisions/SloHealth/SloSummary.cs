using System.Buffers.Binary;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>The latencies of a request or of a whole datacenter, as managers and gates tell them.</summary>
/// <param name="Samples">How many latencies it includes, up to a maximum.</param>
/// <param name="Score">How well they meet their targets; 1 without targets.</param>
/// <param name="Age">Time since they were measured.</param>
public readonly record struct SloSummary(
    float P50Ms, float P95Ms, float P99Ms, uint Samples, float Score, Duration Age)
{
    /// <summary>Older summaries are not reported.</summary>
    public static readonly Duration AgeMax = Duration.FromMinutes(60 * SloLimits.WindowsMax);

    private const int Bytes = 20;
    private const int LatencyBytes = 12;

    public static SloSummary Of(LatencyObservation observed, SloComplianceScore score) => new(
        (float)observed.P50Ms,
        (float)observed.P95Ms,
        (float)observed.P99Ms,
        (uint)Math.Min(observed.Samples, uint.MaxValue),
        (float)score.Score,
        Duration.Zero);

    public static void Write(FieldWriter writer, int field, SloSummary summary)
    {
        Span<byte> packed = stackalloc byte[Bytes];
        Pack(packed, summary.P50Ms, summary.P95Ms, summary.P99Ms);
        BinaryPrimitives.WriteUInt32LittleEndian(packed[12..], summary.Samples);
        BinaryPrimitives.WriteSingleLittleEndian(packed[16..], summary.Score);
        writer.Bytes(field, packed);
    }

    public static SloSummary Read(ref FieldReader reader, string name)
    {
        var packed = BytesOf(ref reader, name, Bytes);
        if (reader.Fault is not null) return default;
        var (p50, p95, p99) = Unpack(ref reader, packed, name);
        var summary = new SloSummary(
            p50, p95, p99,
            BinaryPrimitives.ReadUInt32LittleEndian(packed[12..]),
            BinaryPrimitives.ReadSingleLittleEndian(packed[16..]),
            Duration.Zero);
        // Also false if the score is not a number.
        if (!(summary.Score >= 0 && summary.Score <= (float)SloLimits.RatioMax))
            reader.Fail($"{name} has a score of {summary.Score}");
        return summary;
    }

    /// <summary>Writes three percentiles.</summary>
    internal static void WriteMilliseconds(FieldWriter writer, int field, float p50, float p95, float p99)
    {
        Span<byte> packed = stackalloc byte[LatencyBytes];
        Pack(packed, p50, p95, p99);
        writer.Bytes(field, packed);
    }

    /// <summary>Reads three percentiles, which must not fall.</summary>
    internal static (float P50, float P95, float P99) ReadMilliseconds(ref FieldReader reader, string name)
    {
        var packed = BytesOf(ref reader, name, LatencyBytes);
        return reader.Fault is null ? Unpack(ref reader, packed, name) : default;
    }

    private static void Pack(Span<byte> packed, float p50, float p95, float p99)
    {
        BinaryPrimitives.WriteSingleLittleEndian(packed, p50);
        BinaryPrimitives.WriteSingleLittleEndian(packed[4..], p95);
        BinaryPrimitives.WriteSingleLittleEndian(packed[8..], p99);
    }

    private static (float P50, float P95, float P99) Unpack(
        ref FieldReader reader, scoped ReadOnlySpan<byte> packed, string name)
    {
        var p50 = BinaryPrimitives.ReadSingleLittleEndian(packed);
        var p95 = BinaryPrimitives.ReadSingleLittleEndian(packed[4..]);
        var p99 = BinaryPrimitives.ReadSingleLittleEndian(packed[8..]);
        var most = (float)(LatencyDigest.LatencyMax.Nanoseconds / 1e6);
        if (!(p50 >= 0 && p50 <= p95 && p95 <= p99 && p99 <= most))
            reader.Fail($"{name} has percentiles that do not rise from 0 to {most} ms");
        return (p50, p95, p99);
    }

    private static ReadOnlySpan<byte> BytesOf(ref FieldReader reader, string name, int length)
    {
        var packed = reader.Bytes(name, length);
        if (reader.Fault is null && packed.Length != length)
            reader.Fail($"{name} has {packed.Length} bytes; {length} are needed");
        return packed;
    }
}
