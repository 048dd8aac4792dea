using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Archive;

/// <summary>Makes this gate's archive files match the ledger: it fetches missing ones, deletes those that
/// are not needed, and reads one after the other to find damage.</summary>
[Fingerprinted]
internal sealed partial class ArchiveUpkeep(Topology topology, JobLedger jobs, ArchiveFiles files)
{
    // Repairs leave room for the files that clients wait for.
    private const int BusyMax = 4;

    private static readonly Duration Soon = Duration.FromSeconds(1);
    private static readonly Duration RetryAfter = Duration.FromSeconds(10);
    private static readonly Duration CheckEvery = Duration.FromSeconds(5);

    private readonly DeadlineQueue<int> _compareAt = new();
    [NotInFingerprint("follows from _inTurn")]
    private readonly SortedKeys<FileId> _toFetch = [];

    // A retry goes to the end, so files that nobody has cannot hold up the others.
    private readonly Queue<FileId> _inTurn = new();
    private readonly SortedKeys<int> _incomplete = [];

    // By group: the files of the ledger that have no good copy here.
    private readonly SortedMap<int, List<FileId>> _missing = [];
    private Instant _checkAt = Instant.Never;
    private long _checks;

    public Instant NextDeadline => Instant.Sooner(_compareAt.NextDeadline, _checkAt);

    public IEnumerable<FileId> Missing => _missing.Values.SelectMany(missing => missing);

    public List<FileId> ListMissing(int group) => _missing.GetValueOrDefault(group, []);

    /// <summary>The group's files have changed, in the ledger or on disk.</summary>
    public void Follow(int group, Instant now)
    {
        _missing[group] = [.. (jobs.ArchiveOf(group)?.Files ?? []).Where(file => !files.IsGood(file))];
        files.KeepFailures(group, _missing[group]);
        // Each group has its own time, so that one step does not compare them all.
        if (!_compareAt.TryGet(group, out _))
            _compareAt.Set(group, now + Soon + Duration.FromMilliseconds(group));
    }

    /// <summary>Each start checks other files first, so restarts leave none unchecked.</summary>
    public void StartChecksAt(ulong seed) => _checks = (long)(seed >> 32);

    public void FireDue(Turn turn)
    {
        while (_compareAt.TryPop(turn.Now, out var group)) Compare(group, turn);
        while (_toFetch.Count > 0 && files.Busy < BusyMax)
        {
            var file = _inTurn.Dequeue();
            _toFetch.Remove(file);
            if (!files.IsGood(file)) files.TryLoad(file, turn);
        }

        if (_checkAt <= turn.Now) CheckNext(turn);
    }

    private void Compare(int group, Turn turn)
    {
        if (jobs.ArchiveOf(group) is not { } archive) return;
        var listed = new SortedKeys<FileId>(archive.Files);
        foreach (var file in files.In(group).Where(file => !listed.Contains(file)).ToList())
            if (file.SealedOp < archive.ChangedOp) files.Delete(file, turn);
        if (listed.Count > 0) _checkAt = Instant.Sooner(_checkAt, turn.Now + CheckEvery);

        var lacking = _missing[group].Order().ToList();
        turn.Tell(new TelemetryEvent.ArchiveMeasured(jobs.Archive.Bytes, Missing.Count()));
        if (lacking.Count == 0)
        {
            if (_incomplete.Remove(group) && _incomplete.Count == 0)
                turn.Tell(new TelemetryEvent.ArchiveRepaired());
            return;
        }

        _compareAt.Set(group, turn.Now + RetryAfter);
        lacking.RemoveAll(files.IsBusy);
        foreach (var file in lacking)
            if (_toFetch.Add(file)) _inTurn.Enqueue(file);
        if (lacking.Count > 0 && _incomplete.Add(group))
            turn.Tell(new TelemetryEvent.ArchiveIncomplete(group, lacking.Count, lacking[0].Name));
    }

    private void CheckNext(Turn turn)
    {
        var groups = Enumerable.Range(0, topology.LedgerGroups).Select(files.In)
            .Where(group => group.Count > 0).ToList();
        _checkAt = groups.Count == 0 ? Instant.Never : turn.Now + CheckEvery;
        if (groups.Count == 0) return;
        var place = (int)(_checks++ % groups.Sum(group => group.Count));
        var index = 0;
        while (place >= groups[index].Count) place -= groups[index++].Count;
        files.TryLoad(groups[index].ElementAt(place), turn);
    }
}
