namespace Hyperscale.Det.Sim.Checkers.Specs;

/// <summary>The log of a view that began: the view's part of <c>sv</c>, <c>prep</c> and <c>acks</c> in the
/// model. The log of every replica is the beginning of such a log.</summary>
internal sealed class ViewLog(long view, List<ModelEntry> entries, int replicas)
{
    public long View { get; } = view;

    public List<ModelEntry> Entries { get; } = entries;

    /// <summary>How many entries the view began with.</summary>
    public int FirstLength { get; } = entries.Count;

    /// <summary>The last op that each replica has written in this view.</summary>
    public int[] Written { get; } = new int[replicas];

    public int Commit { get; set; }

    public bool Has(in VsrStep step) =>
        step.Op == 0 || (step.Op <= Entries.Count && Entries[step.Op - 1] == step.Entry);

    /// <summary>The last op that a quorum has written.</summary>
    public int HeldByQuorum()
    {
        var held = Commit;
        foreach (var op in Written)
        {
            if (op <= held) continue;
            var holders = 0;
            foreach (var other in Written)
                if (other >= op) holders++;
            if (holders * 2 > Written.Length) held = op;
        }

        return held;
    }
}
