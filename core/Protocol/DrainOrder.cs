using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>An operator wants a node to drain, or no longer. Gates pass it on to managers, and managers to
/// workers.</summary>
[Encoded]
public sealed partial record DrainOrder([Field(1)] NodeId Node, [Field(2)] bool IsDraining)
{
    /// <summary>Whether the node stops its load at once. A node takes that only from its own host.</summary>
    [Field(3)]
    public bool StopsLoad { get; init; }
}

/// <summary>A node that gets no new work.</summary>
/// <param name="Rest">What it still has to do or to wait for; empty if it may stop.</param>
[Encoded]
public sealed partial record DrainingNode(
    [Field(1)] NodeId Node,
    [Field(2, Presence.Optional, Max = DrainingNode.RestLengthMax, IsClipped = true)] string Rest)
{
    /// <summary>Whether the other gates or managers are too few to work without it. Its data must stay.
    /// </summary>
    [Field(3)]
    public bool IsIrreplaceable { get; init; }

    public const string KeepData = "it may stop now, but keep its data";

    /// <summary>Longest <see cref="Rest"/>.</summary>
    public const int RestLengthMax = 512;

    /// <summary>How many are told of at once.</summary>
    public const int CountMax = 256;
}
