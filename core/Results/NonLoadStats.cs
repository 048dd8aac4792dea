using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>What a step is for. New ones are added at the end, because results are stored with
/// them.</summary>
public enum StepRole : byte
{
    Load,

    /// <summary>It prepares one user.</summary>
    Setup,

    /// <summary>It runs once for the job, before the load.</summary>
    Before,
    After,

    /// <summary>What the pages of steps name.</summary>
    Assets,
}

/// <summary>The numbers of steps that are not load, or of assets. They are in no other number of a result.
/// </summary>
[Encoded]
public sealed partial record NonLoadStats(
    [Field(1)] StepRole Role,
    [Field(2, CountMax = JobLimits.StepsMax)] IReadOnlyList<StepStats> Steps,
    [Field(3, CountMax = JobLimits.ChecksMax)] IReadOnlyList<CheckCount> Checks,
    [Field(4, CountMax = JobLimits.ErrorKindsMax)] IReadOnlyList<ErrorCount> ErrorKinds)
{
    public const int CountMax = (int)StepRole.Assets;

    /// <summary>Adds the numbers with the same role, and sorts them by role.</summary>
    public static IReadOnlyList<NonLoadStats> Merge(
        IReadOnlyList<NonLoadStats> a, IReadOnlyList<NonLoadStats> b) =>
        b.Count == 0
            ? a
            : [.. a.Concat(b).OrderBy(one => (int)one.Role).GroupBy(one => one.Role)
                .Select(same => same.Aggregate((sum, one) => sum.Plus(one)))];

    private NonLoadStats Plus(NonLoadStats other) => new(
        Role,
        StepStats.Merge(Steps, other.Steps),
        CheckCount.Merge(Checks, other.Checks),
        AttemptStats.MergeKinds(ErrorKinds, other.ErrorKinds));

    private void AfterRead(ref FieldReader reader)
    {
        if (Role == StepRole.Load) reader.Fail("the load is not counted apart");
        AttemptStats.CheckSums(ref reader, Steps, Checks);
    }
}
