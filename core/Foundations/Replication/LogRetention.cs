using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>Decides which applied entries a log keeps for replicas that are behind.</summary>
[Fingerprinted]
public sealed partial class LogRetention(VsrConfig config)
{
    // The peer stores all fetched entries in one record.
    private const int PinnedEntriesMax = VsrRecordFields.TailMax / 4;

    // By peer: the op of the state that it was sent, and the applied bytes at which the pin ends.
    private readonly SortedMap<int, (long Op, long UntilBytes)> _pins = [];
    private long _appliedBytes;

    // The next trim by size drops the entries up to this op. So many bytes had been applied there.
    private long _markOp;
    private long _markBytes;

    public void OnApplied(VsrEntry entry) => _appliedBytes += entry.Command.Length;

    /// <summary>Keeps the entries after a state that a peer fetches, until they are larger than that state.
    /// Otherwise a slow transfer would start again forever.</summary>
    public void Pin(int peer, long op, int stateBytes) => _pins[peer] = (op, _appliedBytes + stateBytes);

    /// <param name="slowest">The last op that every backup has.</param>
    public void Trim(VsrLog log, long commit, long slowest)
    {
        var kept = config.KeptEntries * GetFactor(commit - config.KeptEntries);
        if (commit - log.Base.Op > 2L * kept) TrimTo(log, commit - kept);
        if (_appliedBytes - _markBytes <= config.KeptBytes * GetFactor(_markOp)) return;

        TrimTo(log, _markOp);
        (_markOp, _markBytes) = (commit, _appliedBytes);

        int GetFactor(long dropped) => slowest < dropped ? config.KeptTimesForSlow : 1;
    }

    private void TrimTo(VsrLog log, long op)
    {
        foreach (var (_, pin) in _pins)
            if (_appliedBytes < pin.UntilBytes && log.Op - pin.Op <= PinnedEntriesMax)
                op = Math.Min(op, pin.Op);
        log.TrimTo(Math.Max(log.Base.Op, op));
    }
}
