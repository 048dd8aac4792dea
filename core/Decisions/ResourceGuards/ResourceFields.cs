using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Encodes resource numbers. Percentages are sent in thousandths, bytes as whole numbers.</summary>
public static class ResourceFields
{
    /// <summary>The largest memory that can be sent: 2^60 bytes.</summary>
    public const long BytesMax = 1L << 60;

    /// <summary>The largest age that can be sent: an hour.</summary>
    public const long AgeMsMax = HealthRecord.AgeMsMax;

    /// <summary>The largest CPU use that can be sent: a million cores, in thousandths of a percent.</summary>
    private const long CpuMax = 100L * 1000 * 1_000_000;

    public static void Write(FieldWriter writer, ResourceUsage usage)
    {
        writer.Number(1, Cpu(usage.CpuPercent));
        writer.Number(2, Cpu(usage.CpuDeviation));
        writer.Number(3, Bytes(usage.MemoryBytes));
        writer.Number(4, Bytes(usage.MemoryDeviation));
    }

    public static ResourceUsage ReadUsage(ref FieldReader reader)
    {
        long cpu = 0, deviation = 0, memory = 0, spread = 0;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: cpu = reader.Number("cpu", 0, CpuMax); break;
                case 2: deviation = reader.Number("cpuDeviation", 0, CpuMax); break;
                case 3: memory = reader.Number("memory", 0, BytesMax); break;
                case 4: spread = reader.Number("memoryDeviation", 0, BytesMax); break;
                default: break;
            }
        }

        for (var field = 1; field <= 4; field++) reader.Require(field, $"field {field}");
        return new ResourceUsage(cpu / 1000.0, deviation / 1000.0, memory, spread);
    }

    private static long Cpu(double percent) => (long)Math.Round(Math.Clamp(percent * 1000, 0, CpuMax));

    private static long Bytes(double bytes) => (long)Math.Round(Math.Clamp(bytes, 0, BytesMax));
}
