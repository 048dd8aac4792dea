namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>Limits of an exploration. Messages may be lost, delayed or repeated without limit.</summary>
/// <param name="Replicas">1 to 5.</param>
/// <param name="ViewMax">Later views are not explored. View 1 is the first with a leader.</param>
/// <param name="EntriesMax">How many entries clients propose.</param>
/// <param name="CrashesMax">How many crashes can happen, each with a restart. Any part of the unsynced data
/// may be on disk.</param>
/// <param name="TicksMax">How often a replica's deadlines can pass.</param>
internal sealed record ExplorationBounds(
    int Replicas, long ViewMax, int EntriesMax, int CrashesMax, int TicksMax = 0)
{
    public int PrimaryOf(long view) => (int)(view % Replicas);
}

/// <summary>The result of an exploration.</summary>
/// <param name="States">How many different states of the whole group were found.</param>
/// <param name="LocalStates">How many different states of single nodes were found.</param>
/// <param name="Depth">The most events on a shortest path to a state.</param>
/// <param name="IsComplete">Whether every state within the limits was found.</param>
/// <param name="Violation">The broken rule; null if there is none.</param>
/// <param name="Way">A shortest path to the broken rule.</param>
internal sealed record ExplorationResult(
    int States,
    int LocalStates,
    long Transitions,
    int Depth,
    bool IsComplete,
    string? Violation,
    IReadOnlyList<string> Way);

internal enum EventKind : byte
{
    Delivered,

    Synced,

    /// <summary>The argument says how many unsynced records are on disk.</summary>
    Crashed,

    Proposed,

    /// <summary>The replica takes its primary for dead.</summary>
    Suspected,

    /// <summary>All deadlines of the replica pass.</summary>
    Ticked,
}

/// <summary>An event of one replica.</summary>
/// <param name="Argument">Number of the letter, the kept records or the proposal.</param>
internal readonly record struct WorldEvent(EventKind Kind, int Replica, int Argument = 0);
