using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>How many jobs some data has, and how many of them have ended with a result.</summary>
public readonly record struct JobCount(int Jobs, int Results)
{
    public override string ToString() =>
        $"{Jobs} {(Jobs == 1 ? "job" : "jobs")} and {Results} {(Results == 1 ? "result" : "results")}";
}

/// <summary>The jobs in copies of logs, and the files that they need.</summary>
public sealed class CopiedJobs
{
    private readonly List<JobSummary> _open = [];
    private readonly List<JobId> _cancelling = [];
    private readonly List<(int Group, FileId File, int Results)> _files = [];
    private JobCount _inLogs;

    private CopiedJobs() { }

    /// <summary>The jobs of gates that have not ended, and are not being cancelled.</summary>
    public IReadOnlyList<JobSummary> Open => _open;

    /// <summary>The files of open and of ended jobs.</summary>
    public IReadOnlyList<FileId> Files => [.. _files.Select(one => one.File).Distinct()];

    /// <summary>Null if a ledger cannot be read.</summary>
    /// <param name="groups">How many ledger groups the cluster has.</param>
    public static CopiedJobs? ReadGates(LedgerCopies copies, int groups)
    {
        var jobs = new CopiedJobs();
        foreach (var group in copies.Groups)
        {
            // One ledger for each group keeps few jobs in memory.
            var ledger = GateLoad.CreateLedger(GateConfig.Default, groups);
            if (!TryReplay(copies, group, ledger)) return null;
            jobs.Add(group, ledger);
        }

        return jobs;
    }

    /// <summary>Null if the ledger cannot be read. Managers get their files from the gates.</summary>
    public static CopiedJobs? ReadManagers(LedgerCopies copies)
    {
        if (copies.Groups.Count == 0) return new CopiedJobs();

        var (state, entries) = copies.GetLog(group: 0);
        var ledger = state.IsEmpty ? new DispatchLedger() : DispatchLedger.Restore(state.Span, out _);
        if (ledger is null) return null;
        foreach (var entry in entries.Where(entry => !entry.IsNoop))
        {
            if (DispatchCommandCodec.Decode(entry.Command.Span, out _) is not { } command) return null;
            ledger.Apply(entry.Stamp, command);
        }

        var jobs = ledger.Slots.GroupBy(slot => slot.Key.Job).ToList();
        var results = jobs.Count(slots => slots.All(slot => slot.Outcome is not null));
        return new CopiedJobs { _inLogs = new JobCount(jobs.Count, results) };
    }

    public IEnumerable<FileId> ListFiles(IReadOnlyList<int> groups) =>
        _files.Where(one => groups.Contains(one.Group)).Select(one => one.File).Distinct();

    /// <param name="missing">Files whose ended jobs do not count.</param>
    public JobCount Count(IReadOnlyList<FileId> missing)
    {
        var archived = _files.Where(one => !missing.Contains(one.File)).Sum(one => one.Results);
        return new JobCount(_inLogs.Jobs + archived, _inLogs.Results + archived);
    }

    /// <summary>Adds an entry for each open job, so that a restored cluster sends no load by itself. A job
    /// that was being cancelled ends with it.</summary>
    public void Hold(LedgerCopies copies)
    {
        foreach (var job in _open.Select(open => open.Id).Concat(_cancelling).Order())
            copies.Append(job.Group, JobCommandCodec.Encode(new JobCommand.JobHeld(job)));
    }

    // A restored group commits its whole log.
    private static bool TryReplay(LedgerCopies copies, int group, JobLedger ledger)
    {
        var (state, entries) = copies.GetLog(group);
        if (!ledger.TryRestore(group, state.Span, out _)) return false;
        foreach (var entry in entries.Where(entry => !entry.IsNoop))
        {
            var command = JobCommandCodec.Decode(entry.Command.Span, out _, ledger.Specs);
            if (command is null) return false;
            ledger.Apply(group, entry.Op, entry.Stamp, command);
        }

        return true;
    }

    private void Add(int group, JobLedger ledger)
    {
        var jobs = ledger.All.Where(job => job.Parent is null).ToList();
        foreach (var job in jobs.Where(job => !job.IsEnded))
        {
            if (job.IsCancelling) _cancelling.Add(job.Id);
            else _open.Add(job.ToSummary());
        }

        _inLogs = new JobCount(_inLogs.Jobs + jobs.Count, _inLogs.Results + jobs.Count(job => job.IsEnded));
        foreach (var file in ledger.LiveFiles) _files.Add((group, file, Results: 0));
        foreach (var file in ledger.ArchiveOf(group)?.OldestFirst ?? [])
            _files.Add((group, file.Id, file.Ops.Length));
    }
}
