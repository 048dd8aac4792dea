using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A workflow's share of a counter or of unique rows that other workflows use too: of every
/// <paramref name="Period"/> numbers, it has <paramref name="Width"/> from <paramref name="Offset"/>
/// on.</summary>
/// <param name="Name">Of the variable or the data file.</param>
[Encoded]
public sealed partial record ValueLane(
    [Field(1, Max = FieldLimits.NameLengthMax)] string Name,
    [Field(2, Max = ValueLane.PeriodMax)] long Offset,
    [Field(3, Min = 1, Max = ValueLane.PeriodMax)] long Width,
    [Field(4, Min = 1, Max = ValueLane.PeriodMax)] long Period)
{
    // All workflows of a job at the highest rate.
    private const long PeriodMax = 256L * 10_000_000;

    /// <summary>The number in the whole job of a run of the workflow.</summary>
    public long NumberOf(long run) => (run / Width * Period) + Offset + (run % Width);

    /// <summary>How many of the job's first numbers the workflow has.</summary>
    public long Of(long all) => (all / Period * Width) + Math.Clamp((all % Period) - Offset, 0, Width);

    private void AfterRead(ref FieldReader reader)
    {
        if (Offset + Width > Period) reader.Fail("the lane is wider than its period");
    }
}
