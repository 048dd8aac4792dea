using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Faults of network paths.</summary>
public abstract partial record PlannedFault
{
    /// <summary>A fault of the paths from some nodes to others, in that direction.</summary>
    public abstract record OfPaths(
        Duration At, Duration Until, IReadOnlyList<string> From, IReadOnlyList<string> To) : PlannedFault(At);

    /// <summary>Every message arrives once more, this much later.</summary>
    public sealed record Replay(
        Duration At, Duration Until, IReadOnlyList<string> From, IReadOnlyList<string> To, Duration After)
        : OfPaths(At, Until, From, To)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Replay;
    }

    /// <summary>Each path carries this many bytes a second. Messages wait for their turn.</summary>
    public sealed record NarrowPath(
        Duration At, Duration Until, IReadOnlyList<string> From, IReadOnlyList<string> To, int BytesPerSecond)
        : OfPaths(At, Until, From, To)
    {
        protected override FaultFamily OwnFamily => FaultFamily.NarrowPath;
    }

    /// <summary>Messages wait until the fault ends. No connection breaks.</summary>
    public sealed record Clog(
        Duration At, Duration Until, IReadOnlyList<string> From, IReadOnlyList<string> To)
        : OfPaths(At, Until, From, To)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Clog;
    }

    /// <summary>Longer messages are lost.</summary>
    public sealed record LargeLoss(
        Duration At, Duration Until, IReadOnlyList<string> From, IReadOnlyList<string> To, int BytesMax)
        : OfPaths(At, Until, From, To)
    {
        protected override FaultFamily OwnFamily => FaultFamily.LargeLoss;
    }

    /// <summary>A connection holds this many messages. More are lost, and the sender is told.</summary>
    public sealed record ShortQueue(
        Duration At, Duration Until, IReadOnlyList<string> From, IReadOnlyList<string> To, int MessagesMax)
        : OfPaths(At, Until, From, To)
    {
        protected override FaultFamily OwnFamily => FaultFamily.ShortQueue;
    }
}
