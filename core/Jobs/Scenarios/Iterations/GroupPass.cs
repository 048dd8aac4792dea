namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>One way of a user through a timed group, with all its rounds.</summary>
/// <param name="row">Among the groups of the scenario.</param>
/// <param name="outer">Null unless another timed group is around it.</param>
internal sealed class GroupPass(int row, GroupPass? outer)
{
    public int Row => row;

    public GroupPass? Outer => outer;

    /// <summary>Whether all its steps are also sent after a failure. Another group is then not whole.
    /// </summary>
    public bool OnlyCleansUp { get; init; }

    /// <summary>Whether it is timed, or was.</summary>
    public bool HasBegun { get; set; }

    /// <summary>Whether the group has no further step.</summary>
    public bool IsOver { get; set; }
}
