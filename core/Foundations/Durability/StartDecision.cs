using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>Describes a start: the node, its disk and its cluster.</summary>
/// <param name="Nonce">Random; makes the boot numbers of a new directory unique.</param>
/// <param name="Wall">The wall clock at the start.</param>
/// <param name="Replicas">How many nodes keep each ledger of this node, itself included; the lowest number of
/// all its ledgers. 0 for a copy.</param>
/// <param name="Empty">What to do with an empty directory.</param>
public sealed record DiskStart(
    WalIdentity Identity, ulong Nonce, WallTime Wall, int Replicas, EmptyDisk Empty)
{
    private const string Advice = "Put back an intact copy of the directory. Or move the directory away and "
        + "start a new cluster with 'hyperscale init', which loses all jobs";

    /// <summary>Free space on the disk.</summary>
    public long FreeBytes { get; init; } = long.MaxValue;

    /// <summary>Whether the other nodes can restore lost data. That takes a quorum without this
    /// node.</summary>
    public bool CanLearn => Replicas - 1 >= (Replicas / 2) + 1;

    /// <summary>Why lost data cannot be restored, and what to do.</summary>
    internal string WhyLost => Replicas switch
    {
        0 => "Use the data of the other nodes, or an earlier backup",
        1 => $"{Identity.Node} alone keeps its ledger, so no other node can restore it. {Advice}",
        _ => $"only {Replicas} nodes keep the ledger of {Identity.Node}, and restoring it takes 2 others. "
            + Advice,
    };
}

/// <summary>What an empty directory means.</summary>
public enum EmptyDisk : byte
{
    /// <summary>Unknown: a new node or a lost disk. The start is refused.</summary>
    Unknown,

    /// <summary>A new node of a new cluster.</summary>
    NewNode,

    /// <summary>The node existed before, and its data is lost.</summary>
    LostDisk,
}

/// <summary>What was found in a data directory.</summary>
/// <param name="IsEmpty">Whether it has no files of a node.</param>
/// <param name="Life">From the identity file; null if it is missing or damaged.</param>
/// <param name="NewestLife">The highest incarnation in any file; 0 if there is none.</param>
/// <param name="Damage">What is missing or damaged, or why the directory must not be used; null if everything
/// is there.</param>
public sealed record DiskFindings(bool IsEmpty, DiskLife? Life, long NewestLife, WalFault? Damage);

/// <summary>Decides whether and how a node may start with its disk. The shell and the simulator both use
/// it.</summary>
/// <remarks>A node that lost records never continues with a shorter log. It starts a new incarnation and does
/// not take part until a quorum of others has restored its data. If there are not enough others, the data is
/// lost, and only an operator can decide to give it up.</remarks>
public abstract record StartDecision
{
    /// <summary>The highest possible incarnation.</summary>
    public const long LifeMax = 1L << 60;

    private const int RandomBits = 20;
    private const long SecondsMax = (LifeMax >> RandomBits) - 1;

    private StartDecision() { }

    /// <summary>All data is there.</summary>
    public sealed record Resume(long Incarnation) : StartDecision;

    /// <summary>Data is lost: start an incarnation above every earlier one.</summary>
    public sealed record BeginLife(long Incarnation) : StartDecision;

    public sealed record Refuse(WalFault Fault) : StartDecision;

    public static StartDecision Of(DiskFindings found, DiskStart start)
    {
        if (found.IsEmpty) return OfEmpty(start);
        if (found.Damage is not { } damage) return new Resume(found.Life!.Incarnation);
        if (damage.Verdict != WalVerdict.Corrupt) return new Refuse(damage);
        if (start.CanLearn) return new BeginLife(NextLife(found.NewestLife, start));
        return new Refuse(damage with { Message = $"{damage.Message}. {start.WhyLost}" });
    }

    /// <summary>An incarnation above <paramref name="newest"/>. If none is known, it is made of the wall
    /// clock's seconds and random bits, so that it is new.</summary>
    /// <remarks>If the clock was set back, the number may be lower than an earlier one. Then peers report
    /// that, and each replica starts a higher incarnation. The random bits prevent equal numbers.</remarks>
    public static long NextLife(long newest, DiskStart start) =>
        newest > 0 ? newest + 1 : DrawLife(start.Wall, start.Nonce);

    /// <summary>A number that rises with the clock, and is new even if the clock is wrong.</summary>
    public static long DrawLife(WallTime wall, ulong nonce)
    {
        var seconds = Math.Clamp(wall.UnixMilliseconds / 1000, 1, SecondsMax);
        return (seconds << RandomBits) | (long)(nonce >> (64 - RandomBits));
    }

    private static StartDecision OfEmpty(DiskStart start) => start.Empty switch
    {
        EmptyDisk.NewNode => new Resume(1),
        EmptyDisk.LostDisk when start.CanLearn => new BeginLife(NextLife(0, start)),
        EmptyDisk.LostDisk => new Refuse(new WalFault(
            WalVerdict.NoReplica, $"it is empty, but had a ledger. {start.WhyLost}")),
        _ => new Refuse(new WalFault(
            WalVerdict.NoIdentity,
            $"it is empty. If {start.Identity.Node} is a new node of a new cluster, run 'hyperscale init "
            + "--config FILE'. If its disk was lost or replaced, run 'hyperscale recover --config FILE': "
            + "the node then gets its data from the other nodes. 'init' on a lost disk can lose jobs")),
    };
}
