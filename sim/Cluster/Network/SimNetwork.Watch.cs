using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>Lets a page follow each message, even if others have the same bytes.</summary>
public sealed partial class SimNetwork
{
    /// <summary>Called with the message of the sender, when it leaves.</summary>
    public Action<(NetworkPath Path, long Number), Message>? Encoded { get; set; }

    /// <summary>Called with the message of the receiver, each time that it arrives.</summary>
    public Action<(NetworkPath Path, long Number), Message>? Decoded { get; set; }
}
