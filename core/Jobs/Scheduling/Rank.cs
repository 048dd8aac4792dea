namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>How far work has come on its way to cores, furthest first.</summary>
public enum RankGroup : byte
{
    /// <summary>It is being placed together with the work that asks.</summary>
    Placing,
    Started,
    Waiting,
    New,
}

/// <summary>Work gives way only to the bookings of a rank before its own.</summary>
/// <param name="Turn">Lower for a started slot that got its cores earlier.</param>
public readonly record struct Rank(RankGroup Group, long Turn = 0)
{
    public static readonly Rank Placing = new(RankGroup.Placing);
    public static readonly Rank Waiting = new(RankGroup.Waiting);

    /// <summary>It gives way to all bookings.</summary>
    public static readonly Rank New = new(RankGroup.New);

    /// <summary>The rank that also gives way to this one.</summary>
    public Rank Next => this with { Turn = Turn + 1 };

    public bool IsBefore(Rank other) => Group == other.Group ? Turn < other.Turn : Group < other.Group;
}
