namespace Hyperscale.Det.Foundations.Durability;

/// <summary>The result of opening a data directory.</summary>
public enum WalVerdict : byte
{
    /// <summary>The log is complete.</summary>
    Clean,

    /// <summary>The last batch is incomplete. It was never acknowledged and is cut off.</summary>
    TornTail,

    /// <summary>Durable data is damaged or missing. The node cannot start with it.</summary>
    Corrupt,

    /// <summary>The directory is empty, and nobody said whether it should be.</summary>
    NoIdentity,

    /// <summary>The directory already belongs to this node, with the same or a newer incarnation.</summary>
    HasIdentity,

    /// <summary>No other node can restore the lost data.</summary>
    NoReplica,

    /// <summary>The directory belongs to another cluster.</summary>
    ForeignCluster,

    /// <summary>The directory belongs to another node of the cluster.</summary>
    ForeignNode,

    /// <summary>Written in a format that this build cannot read.</summary>
    WrongVersion,

    /// <summary>The log after the newest snapshot is too large to copy.</summary>
    TooLarge,

    /// <summary>The disk is full, and no space can be freed.</summary>
    NoSpace,

    /// <summary>A command was interrupted while it replaced the directory's contents.</summary>
    Unfinished,
}

/// <summary>A verdict and one sentence: what is wrong, where, and what to do.</summary>
public sealed record WalFault(WalVerdict Verdict, string Message);
