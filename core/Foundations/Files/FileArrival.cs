using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Files;

/// <summary>A file of which some pieces are missing, or that the disk has not confirmed.</summary>
[Fingerprinted]
internal sealed partial class FileArrival
{
    /// <summary>Where the next piece begins.</summary>
    public long Next { get; set; }

    /// <summary>Up to where pieces were asked for.</summary>
    public long AskedTo { get; set; }

    /// <summary>Whether all pieces are there.</summary>
    public bool IsWhole { get; set; }

    /// <summary>False while only a client brings it.</summary>
    public bool IsFetched { get; private set; }

    /// <summary>Who is asked, as an index.</summary>
    public int Source { get; private set; }

    /// <summary>Whether the disk has had it before, and checks that it still does.</summary>
    public bool IsChecked { get; set; }

    /// <summary>How long it is kept once it is there, unless a job needs it.</summary>
    public Duration Term { get; set; } = FileConfig.UsedTerm;

    public Instant GiveUpAt { get; set; }

    /// <summary>How long a piece may take. It grows, or a narrow link would fill with copies.</summary>
    public Duration Patience { get; set; } = FileConfig.SilenceMax;

    /// <summary>Nodes that said that they do not have it.</summary>
    public SortedKeys<NodeId> MissingAt { get; } = [];

    /// <summary>Nodes that wait for it, with the pieces that they asked for.</summary>
    public SortedKeys<(NodeId Node, long Offset)> Readers { get; } = [];

    /// <summary>Nodes that want to know when it is on disk.</summary>
    public SortedKeys<NodeId> Offerers { get; } = [];

    /// <summary>Asks another node, from the next piece on.</summary>
    public void FetchFrom(int source) => (IsFetched, Source, AskedTo) = (true, source, Next);

    /// <summary>Begins with the first piece again.</summary>
    public void Restart() => (Next, IsWhole, IsChecked) = (0, false, false);

    /// <summary>When to ask again, or to give up. The disk always answers: giving up before would leave its
    /// answer for the next arrival of the same file.</summary>
    public Instant NextLook(Instant now)
    {
        if (IsWhole) return Instant.Never;
        return IsFetched ? Instant.Sooner(now + Patience, GiveUpAt) : GiveUpAt;
    }
}
