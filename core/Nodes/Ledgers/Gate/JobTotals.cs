using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Counts the jobs of all ledger groups, and the bytes and files of the open ones.</summary>
[NotInFingerprint("follows from the groups")]
internal sealed class JobTotals
{
    // How many workflows of open jobs use each file.
    private readonly SortedMap<FileId, int> _liveFiles = [];

    public int Count { get; private set; }

    public int LiveCount { get; private set; }

    public long LiveBytes { get; private set; }

    public IEnumerable<FileId> LiveFiles => _liveFiles.Keys;

    /// <summary>Counts a job that came, changed or went.</summary>
    public void Replace(LedgerJob? before, LedgerJob? after)
    {
        Count += (after is null ? 0 : 1) - (before is null ? 0 : 1);
        if (before is { IsEnded: true }) before = null;
        if (after is { IsEnded: true }) after = null;
        LiveBytes += (after?.Bytes ?? 0) - (before?.Bytes ?? 0);
        // A job always has the same files.
        if ((before ?? after) is not { } job || before is null == after is null) return;
        var sign = after is null ? -1 : 1;
        LiveCount += sign;
        foreach (var file in job.Stored.Files)
        {
            var uses = _liveFiles.GetValueOrDefault(file) + sign;
            if (uses == 0) _liveFiles.Remove(file);
            else _liveFiles[file] = uses;
        }
    }
}
