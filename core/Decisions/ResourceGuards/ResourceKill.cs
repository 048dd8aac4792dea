using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>A sample of the exceeded resource.</summary>
/// <param name="AgeMs">Time before the kill.</param>
/// <param name="Deviation">Standard deviation of the filtered value.</param>
[Encoded]
public readonly partial record struct KillSample(
    [Field(1, Max = ResourceKill.NumberMax)] long AgeMs,
    [Field(2, Max = ResourceKill.NumberMax)] long Raw,
    [Field(3, Max = ResourceKill.NumberMax)] long Filtered,
    [Field(4, Max = ResourceKill.NumberMax)] long Deviation);

/// <summary>A change of the guard's level.</summary>
/// <param name="AgeMs">Time before the kill.</param>
[Encoded]
public readonly partial record struct GuardMove(
    [Field(1)] GuardLevel From,
    [Field(2)] GuardLevel To,
    [Field(3, Max = ResourceKill.NumberMax)] long AgeMs);

/// <summary>Why a guard killed a workload, with its evidence. CPU is in percent of a core, memory in
/// bytes.</summary>
/// <param name="Limit">The budget.</param>
/// <param name="Samples">The newest samples, in order; at most <see cref="SamplesMax"/>.</param>
/// <param name="Moves">The newest changes of the level, in order; at most <see cref="MovesMax"/>.</param>
/// <param name="ProcessesKilled">The most processes that were seen after the decision.</param>
/// <param name="WasForced">Whether SIGTERM was not enough.</param>
[Encoded]
public sealed partial record ResourceKill(
    [Field(1)] GuardDimension Violation,
    [Field(2)] long Limit,
    [Field(3)] long WarnAt,
    [Field(4)] long ThrottleAt,
    [Field(5)] long KillAt,
    [Field(6, CountMax = ResourceKill.SamplesMax)] IReadOnlyList<KillSample> Samples,
    [Field(7, CountMax = ResourceKill.MovesMax)] IReadOnlyList<GuardMove> Moves,
    [Field(8, Max = ResourceKill.ProcessesMax)] int ProcessesKilled,
    [Field(9)] bool WasForced)
{
    public const int SamplesMax = 16;
    public const int MovesMax = 16;

    /// <summary>The largest number that can be sent.</summary>
    public const long NumberMax = 1L << 60;

    public const int EnforcerLengthMax = 32;

    private const int ProcessesMax = 1 << 22;

    /// <summary>How the worker's host measured and throttled the tree; empty if unknown.</summary>
    [Field(10, Max = EnforcerLengthMax, IsClipped = true)]
    public string Enforcer { get; init; } = "";

    /// <summary>Whether the kernel killed it at the memory limit, between two samples.</summary>
    [Field(11)]
    public bool WasByKernel { get; init; }

    /// <summary>The kill as a sentence.</summary>
    public string Message => string.Create(
        CultureInfo.InvariantCulture,
        $"{Used()} {(IsWithinBudget ? "when its worker was full" : $"against a budget of {Text(Limit)}")}; "
        + $"{ProcessesKilled} {(ProcessesKilled == 1 ? "process" : "processes")} killed"
        + $"{(WasByKernel ? " at the kernel's limit" : "")}{(WasForced ? ", SIGTERM was ignored" : "")}");

    // Only an eviction kills a workload that has kept its budget.
    private bool IsWithinBudget =>
        Violation == GuardDimension.Memory && Samples.Count > 0 && PeakOf(Samples) < KillAt;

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

    private static long PeakOf(IReadOnlyList<KillSample> samples) => samples.Max(sample => sample.Raw);
}
