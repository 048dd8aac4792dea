namespace Hyperscale.Det.Tests;

/// <summary>The rows of a theory whose every row is slow.</summary>
public static class AtNight
{
    /// <summary>Only this row runs in every test run. The others are explicit.</summary>
    public static TheoryData<T> AllBut<T>(T usual, IEnumerable<T> rows)
        where T : notnull =>
        [.. rows.Select(row => new TheoryDataRow<T>(row) { Explicit = !usual.Equals(row) })];
}
