using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>Which row of a data file an iteration gets.</summary>
public static class RowDraw
{
    /// <param name="count">Rows of the file; at least one.</param>
    /// <param name="lane">Null unless other workflows draw unique rows from it too.</param>
    /// <returns>Null if every row has been used.</returns>
    public static long? RowOf(
        DataSpec data, ulong seed, long run, long count, ValueLane? lane = null) => data.Pick switch
        {
            RowPick.InOrder => run % count,
            RowPick.Random => Rng.Stream(seed, "rows", data.Name, (ulong)run).Below(count),
            RowPick.Unique => (lane?.NumberOf(run) ?? run) is var row && row < count ? row : null,
        };
}
