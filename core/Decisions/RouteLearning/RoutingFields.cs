using System.Buffers.Binary;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Encodes the parts of a routing report that need more than a declaration.</summary>
[Encoded(Of = typeof(SpilloverDecision))]
internal static partial class RoutingFields
{
    // Gates of release 0.11.1 read so many numbers of a score. Only the first four are used.
    private const int Parts = 12;

    public static void Write(FieldWriter writer, int field, Duration? wait) =>
        writer.Number(field, wait?.Nanoseconds ?? -1);

    public static Duration? ReadWait(ref FieldReader reader, string name) =>
        reader.Number(name, -1) is >= 0 and var wait ? new Duration(wait) : null;

    public static void Write(FieldWriter writer, DatacenterRoutingScore score)
    {
        writer.Text(1, score.Datacenter);
        writer.Number(2, (long)score.Bucket);
        var parts = new double[Parts];
        double[] used =
            [score.BlendedLatencyMs, score.ObservedLatencyMs, score.ObservedConfidence, score.PredictedRttMs];
        used.CopyTo(parts, 0);
        WriteReals(writer, 3, parts);
        writer.Number(4, (long)score.Reason);
        if (score.SloLevel is { } level) writer.Number(5, (long)level);
        if (score.ObservedJobs > 0) writer.Number(6, score.ObservedJobs);
        if (score.ObservedAge > Duration.Zero) writer.Number(7, score.ObservedAge.Nanoseconds);
        if (score.IsPenalized) writer.Number(8, 1);
    }

    public static DatacenterRoutingScore ReadScore(ref FieldReader reader)
    {
        var (datacenter, bucket, reason) = ("", DatacenterHealth.Unhealthy, HealthReason.None);
        SloLevel? level = null;
        var (parts, jobs, age, isPenalized) = (new double[Parts], 0L, 0L, false);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: datacenter = reader.Text("datacenter", CapacityLimits.NameLengthMax); break;
                case 2: bucket = reader.Choice("bucket", DatacenterHealth.Unhealthy); break;
                case 3: ReadReals(ref reader, "values", parts); break;
                case 4: reason = reader.Choice("reason", HealthReason.Resources); break;
                case 5: level = reader.Choice("level", SloLevel.Critical); break;
                case 6: jobs = reader.Number("jobs", min: 0); break;
                case 7: age = reader.Number("age", min: 0); break;
                case 8: isPenalized = reader.Number("penalized") != 0; break;
                default: break;
            }
        }

        for (var field = 1; field <= 3; field++) reader.Require(field, $"field {field}");
        return new DatacenterRoutingScore(datacenter, bucket, parts[0], parts[1], parts[2], parts[3])
        {
            Reason = reason,
            SloLevel = level,
            ObservedJobs = jobs,
            ObservedAge = new Duration(age),
            IsPenalized = isPenalized,
        };
    }

    public static void Write(FieldWriter writer, SpilloverDecision spillover) =>
        WriteFields(writer, spillover);

    public static SpilloverDecision ReadSpillover(ref FieldReader reader) => ReadFields(ref reader);

    private static void WriteReal(FieldWriter writer, int field, double value) =>
        WriteReals(writer, field, [value]);

    private static double ReadReal(ref FieldReader reader, string name)
    {
        var values = new double[1];
        ReadReals(ref reader, name, values);
        return values[0];
    }

    private static void WriteReals(FieldWriter writer, int field, ReadOnlySpan<double> values)
    {
        Span<byte> packed = stackalloc byte[Parts * sizeof(double)];
        for (var i = 0; i < values.Length; i++)
            BinaryPrimitives.WriteDoubleLittleEndian(packed[(i * sizeof(double))..], values[i]);
        writer.Bytes(field, packed[..(values.Length * sizeof(double))]);
    }

    private static void ReadReals(ref FieldReader reader, string name, double[] values)
    {
        var packed = reader.Bytes(name, values.Length * sizeof(double));
        if (reader.Fault is not null) return;
        if (packed.Length != values.Length * sizeof(double))
        {
            reader.Fail($"{name} has {packed.Length} bytes; {values.Length * sizeof(double)} are needed");
            return;
        }

        for (var i = 0; i < values.Length; i++)
        {
            values[i] = BinaryPrimitives.ReadDoubleLittleEndian(packed[(i * sizeof(double))..]);
            if (!double.IsFinite(values[i])) reader.Fail("a value is not finite");
        }
    }
}
