using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Resources;

/// <summary>A sample of the exceeded resource.</summary>
/// <param name="AgeMs">Time before the kill.</param>
/// <param name="Deviation">Standard deviation of the filtered value.</param>
public readonly record struct KillSample(long AgeMs, long Raw, long Filtered, long Deviation);

/// <summary>A change of the guard's level.</summary>
/// <param name="AgeMs">Time before the kill.</param>
public readonly record struct GuardMove(GuardLevel From, GuardLevel To, long AgeMs);

/// <summary>Why a guard killed a workload, with its evidence. CPU is in percent of a core, memory in
/// bytes.</summary>
/// <param name="Limit">The budget.</param>
/// <param name="Samples">The newest samples, in order; at most <see cref="SamplesMax"/>.</param>
/// <param name="Moves">The newest changes of the level, in order; at most <see cref="MovesMax"/>.</param>
/// <param name="ProcessesKilled">The most processes that were seen after the decision.</param>
/// <param name="WasForced">Whether SIGTERM was not enough.</param>
public sealed record ResourceKill(
    GuardDimension Violation,
    long Limit,
    long WarnAt,
    long ThrottleAt,
    long KillAt,
    IReadOnlyList<KillSample> Samples,
    IReadOnlyList<GuardMove> Moves,
    int ProcessesKilled,
    bool WasForced)
{
    public const int SamplesMax = 16;
    public const int MovesMax = 16;

    /// <summary>The largest number that can be sent.</summary>
    public const long NumberMax = 1L << 60;

    public const int EnforcerLengthMax = 32;

    private const int ProcessesMax = 1 << 22;

    /// <summary>How the worker's host measured and throttled the tree; empty if unknown.</summary>
    public string Enforcer { get; init; } = "";

    /// <summary>Whether the kernel killed it at the memory limit, between two samples.</summary>
    public bool WasByKernel { get; init; }

    /// <summary>The kill as a sentence.</summary>
    public string Message => string.Create(
        CultureInfo.InvariantCulture,
        $"{Used()} against a budget of {Text(Limit)}; "
        + $"{ProcessesKilled} {(ProcessesKilled == 1 ? "process" : "processes")} killed"
        + $"{(WasByKernel ? " at the kernel's limit" : "")}{(WasForced ? ", SIGTERM was ignored" : "")}");

    public static string NameOf(GuardDimension dimension) => dimension switch
    {
        GuardDimension.Cpu => "cpu",
        GuardDimension.Memory => "memory",
        GuardDimension.FileDescriptors => "file_descriptors",
        _ => throw new UnreachableException($"unhandled {dimension}"),
    };

    public static string NameOf(GuardLevel level) => level switch
    {
        GuardLevel.None => "none",
        GuardLevel.Warn => "warn",
        GuardLevel.Throttle => "throttle",
        GuardLevel.Kill => "kill",
        _ => throw new UnreachableException($"unhandled {level}"),
    };

    /// <summary>A value with its unit.</summary>
    public string Text(long value) => Violation switch
    {
        GuardDimension.Cpu => string.Create(CultureInfo.InvariantCulture, $"{value}%"),
        GuardDimension.Memory => string.Create(CultureInfo.InvariantCulture, $"{value / 1048576.0:F1} MiB"),
        GuardDimension.FileDescriptors => string.Create(CultureInfo.InvariantCulture, $"{value} descriptors"),
        _ => throw new UnreachableException($"unhandled {Violation}"),
    };

    private string Used()
    {
        var peak = Text(Samples.Count == 0 ? KillAt : PeakOf(Samples));
        return Violation == GuardDimension.FileDescriptors ? peak : $"{NameOf(Violation)} of {peak}";
    }

    public static void Write(FieldWriter writer, ResourceKill kill)
    {
        writer.Number(1, (long)kill.Violation);
        writer.Number(2, kill.Limit);
        writer.Number(3, kill.WarnAt);
        writer.Number(4, kill.ThrottleAt);
        writer.Number(5, kill.KillAt);
        foreach (var sample in kill.Samples) writer.Nested(6, sample, Write);
        foreach (var move in kill.Moves) writer.Nested(7, move, Write);
        writer.Number(8, kill.ProcessesKilled);
        writer.Flag(9, kill.WasForced);
        if (kill.Enforcer.Length > 0) writer.Text(10, ClippedText.Of(kill.Enforcer, EnforcerLengthMax));
        if (kill.WasByKernel) writer.Flag(11, true);
    }

    public static ResourceKill? Read(ref FieldReader reader)
    {
        var violation = GuardDimension.Cpu;
        long limit = 0, warn = 0, throttle = 0, kill = 0;
        var samples = new List<KillSample>();
        var moves = new List<GuardMove>();
        var (processes, isForced, enforcer, isByKernel) = (0, false, "", false);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: violation = reader.Choice("violation", GuardDimension.FileDescriptors); break;
                case 2: limit = reader.Number("limit", 0); break;
                case 3: warn = reader.Number("warnAt", 0); break;
                case 4: throttle = reader.Number("throttleAt", 0); break;
                case 5: kill = reader.Number("killAt", 0); break;
                case 6: reader.Element("samples", samples, SamplesMax, ReadSample); break;
                case 7: reader.Element("moves", moves, MovesMax, ReadMove); break;
                case 8: processes = reader.Integer("processesKilled", 0, ProcessesMax); break;
                case 9: isForced = reader.Flag("wasForced"); break;
                case 10: enforcer = reader.Text("enforcer", EnforcerLengthMax); break;
                case 11: isByKernel = reader.Flag("wasByKernel"); break;
                default: break;
            }
        }

        for (var field = 1; field <= 5; field++) reader.Require(field, $"field {field}");
        reader.Require(8, "processesKilled");
        reader.Require(9, "wasForced");
        return reader.Fault is null
            ? new ResourceKill(violation, limit, warn, throttle, kill, samples, moves, processes, isForced)
            {
                Enforcer = enforcer,
                WasByKernel = isByKernel,
            }
            : null;
    }

    private static long PeakOf(IReadOnlyList<KillSample> samples) => samples.Max(sample => sample.Raw);

    private static void Write(FieldWriter writer, KillSample sample)
    {
        writer.Number(1, sample.AgeMs);
        writer.Number(2, sample.Raw);
        writer.Number(3, sample.Filtered);
        writer.Number(4, sample.Deviation);
    }

    private static KillSample ReadSample(ref FieldReader reader)
    {
        long age = 0, raw = 0, filtered = 0, deviation = 0;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: age = reader.Number("ageMs", 0, NumberMax); break;
                case 2: raw = reader.Number("raw", 0, NumberMax); break;
                case 3: filtered = reader.Number("filtered", 0, NumberMax); break;
                case 4: deviation = reader.Number("deviation", 0, NumberMax); break;
                default: break;
            }
        }

        for (var field = 1; field <= 4; field++) reader.Require(field, $"field {field}");
        return new KillSample(age, raw, filtered, deviation);
    }

    private static void Write(FieldWriter writer, GuardMove move)
    {
        writer.Number(1, (long)move.From);
        writer.Number(2, (long)move.To);
        writer.Number(3, move.AgeMs);
    }

    private static GuardMove ReadMove(ref FieldReader reader)
    {
        var (from, to, age) = (GuardLevel.None, GuardLevel.None, 0L);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: from = reader.Choice("from", GuardLevel.Kill); break;
                case 2: to = reader.Choice("to", GuardLevel.Kill); break;
                case 3: age = reader.Number("ageMs", 0, NumberMax); break;
                default: break;
            }
        }

        for (var field = 1; field <= 3; field++) reader.Require(field, $"field {field}");
        return new GuardMove(from, to, age);
    }
}
