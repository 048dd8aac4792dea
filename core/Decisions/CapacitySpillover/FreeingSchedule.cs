using System.Collections.Immutable;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Cores that become free at the same time.</summary>
/// <param name="Offset">Milliseconds since the schedule was made; independent of any clock.</param>
[Encoded]
public readonly partial record struct FreeingStep(
    [Field(1, Max = CapacityLimits.WaitMsMax, InMilliseconds = true)] Duration Offset,
    [Field(2, Min = 1, Max = CapacityLimits.CoresMax)] int Cores);

/// <summary>When a manager's cores become free, in at most <see cref="CapacityLimits.StepsMax"/> steps. A
/// step at offset zero has the cores that are free now.</summary>
/// <remarks>It may show cores too late, but never too early: joined steps use the later offset.</remarks>
[Fingerprinted]
public sealed partial class FreeingSchedule
{
    // Keep the first steps exact, because short waits matter most.
    private const int ExactSteps = CapacityLimits.StepsMax / 2;

    public static readonly FreeingSchedule Empty = new([]);

    private FreeingSchedule(ImmutableArray<FreeingStep> steps)
    {
        Steps = steps;
        foreach (var step in steps) Total += step.Cores;
    }

    /// <summary>By rising offset, each with at least one core.</summary>
    public ImmutableArray<FreeingStep> Steps { get; }

    /// <summary>Cores of all steps.</summary>
    [field: NotInFingerprint("follows from Steps")]
    public int Total { get; }

    /// <summary>Cores that were free when the schedule was made.</summary>
    public int FreeNow => Steps is [var first, ..] && first.Offset == Duration.Zero ? first.Cores : 0;

    /// <summary>Creates a schedule. Joins equal offsets, and later steps if there are too many.</summary>
    /// <param name="steps">By rising offset. Steps without cores are skipped.</param>
    public static FreeingSchedule Of(IEnumerable<FreeingStep> steps)
    {
        var joined = new List<FreeingStep>();
        foreach (var (offset, cores) in steps)
        {
            if (cores <= 0) continue;
            var rounded = RoundedUp(offset);
            if (joined.Count > 0 && joined[^1].Offset == rounded)
                joined[^1] = new FreeingStep(rounded, joined[^1].Cores + cores);
            else
                joined.Add(new FreeingStep(rounded, cores));
        }

        return new FreeingSchedule(joined.Count <= CapacityLimits.StepsMax ? [.. joined] : Shortened(joined));
    }

    /// <summary>How long until this many cores are free; null if never.</summary>
    /// <param name="age">Time since the schedule was made.</param>
    public Duration? WaitFor(int cores, Duration age)
    {
        if (cores > Total) return null;
        var free = 0;
        foreach (var step in Steps)
        {
            free += step.Cores;
            if (free >= cores) return Duration.Longer(step.Offset - age, Duration.Zero);
        }

        return Duration.Zero;
    }

    /// <summary>Reads a schedule from another node. Null, with a fault, if its steps are invalid.</summary>
    public static FreeingSchedule? FromWire(ref FieldReader reader, List<FreeingStep> steps)
    {
        var total = 0L;
        for (var i = 0; i < steps.Count; i++)
        {
            total += steps[i].Cores;
            if (i > 0 && steps[i].Offset <= steps[i - 1].Offset) reader.Fail($"freeing[{i}] is not later");
        }

        if (total > CapacityLimits.CoresMax) reader.Fail($"freeing has {total} cores");
        return reader.Fault is null ? new FreeingSchedule([.. steps]) : null;
    }

    /// <summary>Keeps the first steps. Joins the rest into groups with about the same number of cores, each
    /// at its last offset.</summary>
    private static ImmutableArray<FreeingStep> Shortened(List<FreeingStep> steps)
    {
        var result = ImmutableArray.CreateBuilder<FreeingStep>(CapacityLimits.StepsMax);
        for (var i = 0; i < ExactSteps; i++) result.Add(steps[i]);
        var rest = 0L;
        for (var i = ExactSteps; i < steps.Count; i++) rest += steps[i].Cores;
        var (group, passed, groups) = (0, 0L, 1);
        for (var i = ExactSteps; i < steps.Count; i++)
        {
            group += steps[i].Cores;
            passed += steps[i].Cores;
            // A large step may fill several groups at once. The last step ends the last group.
            if (passed * ExactSteps < rest * groups) continue;
            result.Add(new FreeingStep(steps[i].Offset, group));
            groups = (int)(passed * ExactSteps / rest) + 1;
            group = 0;
        }

        return result.ToImmutable();
    }

    private static Duration RoundedUp(Duration offset) => Duration.FromMilliseconds(
        (Math.Clamp(offset.Nanoseconds, 0, CapacityLimits.WaitMax.Nanoseconds) + 999_999) / 1_000_000);
}
