namespace Hyperscale.Det.Scenarios;

/// <summary>A workflow's share of a counter or of unique rows that other workflows use too: of every
/// <paramref name="Period"/> numbers, it has <paramref name="Width"/> from <paramref name="Offset"/>
/// on.</summary>
/// <param name="Name">Of the variable or the data file.</param>
public sealed record ValueLane(string Name, long Offset, long Width, long Period)
{
    /// <summary>The number in the whole job of a run of the workflow.</summary>
    public long NumberOf(long run) => (run / Width * Period) + Offset + (run % Width);

    /// <summary>How many of the job's first numbers the workflow has.</summary>
    public long Of(long all) => (all / Period * Width) + Math.Clamp((all % Period) - Offset, 0, Width);
}
