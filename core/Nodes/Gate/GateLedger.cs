using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Archive;
using Hyperscale.Det.Nodes.Gate.Requests;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Gate.Submissions;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate;

/// <summary>Applies committed entries to the jobs of this gate's groups, and has the other parts of the gate
/// act on them.</summary>
/// <remarks>Every replica applies an entry, but only the leader acts on it. Otherwise each gate of the group
/// would command the datacenters.</remarks>
internal sealed class GateLedger(
    JobLedger jobs,
    NodeReplicas replicas,
    GateSubmissions submissions,
    GateSlots slots,
    JobRequests requests,
    GateArchive archive,
    SubmissionFiles files,
    JobEnds ends,
    ClusterVersion version,
    GateVerdicts verdicts) : IReplicatedState
{
    /// <inheritdoc/>
    public ReadOnlyMemory<byte> StateOf(int group) => jobs.Encode(group);

    /// <inheritdoc/>
    public FrozenState Freeze(int group)
    {
        var encode = jobs.Freeze(group);
        return () => encode();
    }

    /// <inheritdoc/>
    public string? Restore(int group, ReadOnlyMemory<byte> state)
    {
        // A leader's notes on its jobs would describe a ledger that is gone.
        Invariant.Holds(!replicas.Leads(group));
        if (!jobs.TryRestore(group, state.Span, out var fault))
            return $"the state of ledger group {group} cannot be read: {fault}";
        submissions.OnRestored(group);
        archive.OnRestored(group);
        version.Learn(group);
        return null;
    }

    /// <inheritdoc/>
    public string? Apply(LogEntry entry, Turn turn)
    {
        if (JobCommandCodec.Decode(entry.Command.Span, out var fault, jobs.Specs) is not { } command)
            return $"entry {entry.Op} of ledger group {entry.Group} cannot be read: {fault}";
        if (command is JobCommand.JobsExpired limits) ends.TellExpiry(entry, limits, turn);
        if (command is JobCommand.JobRefused or JobCommand.KeysExpired)
            submissions.ApplyToKeys(entry, command, turn);
        else if (command is JobCommand.JobsExpired or JobCommand.JobsArchived)
            archive.Apply(entry, command, turn);
        else if (command is JobCommand.JobJudged or JobCommand.VersionRaised) Store(entry, command, turn.Now);
        else ApplyToJob(entry, command, turn);
        Invariant.Holds(jobs.AppliedOp(entry.Group) >= entry.Op);
        return null;
    }

    /// <summary>This gate now leads the group. It continues all open jobs in the ledger.</summary>
    public void Lead(int group, Turn turn)
    {
        version.Raise(group, turn);
        verdicts.Lead(group, turn.Now);
        submissions.Lead(group, turn);
        slots.Lead(group, turn.Now);
        archive.Moves.Follow(group, turn.Now);
    }

    /// <summary>The next leader continues the open jobs, and answers those who ask for them.</summary>
    public void StopLeading(int group, Turn turn)
    {
        submissions.Leave(group, turn);
        archive.Moves.Forget(group);
        version.Forget(group);
        verdicts.Leave(group);
        foreach (var work in slots.Leave(group, turn)) requests.Leave(work, turn);
        requests.Leave(group, turn);
    }

    /// <inheritdoc/>
    public long GetFilesOp(int group) => jobs.ArchiveOf(group)?.ChangedOp ?? 0;

    /// <inheritdoc/>
    public bool LacksFiles(int group, NodeId peer) => archive.LacksFiles(group, peer) || files.Missing.Any();

    public MissingFiles CountMissingFiles(Instant now)
    {
        var ended = archive.CountMissing(now);
        return ended with { OfOpenJobs = files.Missing.Count(), CanFetch = ended.CanFetch || files.CanFetch };
    }

    /// <summary>Applies an entry that changes nothing for slots and clients.</summary>
    private void Store(LogEntry entry, JobCommand command, Instant now)
    {
        jobs.Apply(entry.Group, entry.Op, entry.Stamp, command);
        if (command is JobCommand.VersionRaised)
        {
            version.Learn(entry.Group);
            version.Forget(entry.Group);
        }

        if (command is not JobCommand.JobJudged judged || !replicas.Leads(entry.Group)) return;
        verdicts.OnCommitted(judged.Job, now);
        archive.Moves.Follow(entry.Group, now);
    }

    private void ApplyToJob(LogEntry entry, JobCommand command, Turn turn)
    {
        var named = AppliedEntry.JobOf(command);
        Invariant.Holds(named is not null || command is JobCommand.JobCreated);
        var id = named ?? new JobId(entry.Group, entry.Op);
        jobs.TryGet(id, out var before);
        var relative = before is null ? null : jobs.ChildOf(before) ?? jobs.RootOf(before);
        var verdict = jobs.Apply(entry.Group, entry.Op, entry.Stamp, command);
        jobs.TryGet(id, out var after);
        var applied = new AppliedEntry(id, command, verdict, before, after);
        // The proposer relies on the verdict: after a refusal it goes on as if nothing had been proposed.
        Invariant.Holds(verdict is JobVerdict.Applied or JobVerdict.Late || !applied.HasChanged);

        if (command is JobCommand.JobCreated && after is not null) submissions.OnCreated(after, turn);
        Follow(entry, applied, turn);
        // The entry may also have made or changed the job's child, or changed its parent.
        if (relative?.Id == id) relative = null;
        if ((relative?.Id ?? after?.Once?.Child) is not { } other) return;
        jobs.TryGet(other, out var changed);
        var indirect = new AppliedEntry(other, command, verdict, relative, changed) { IsIndirect = true };
        if (indirect.HasChanged) Follow(entry, indirect, turn);
    }

    private void Follow(LogEntry entry, AppliedEntry applied, Turn turn)
    {
        if (replicas.Leads(entry.Group)) JobScope.Run(applied.Job, () => ActOn(applied, turn));
        else if (ends.IsFirstToApply(entry)) ends.Tell(applied, turn);
    }

    private void ActOn(AppliedEntry applied, Turn turn)
    {
        // Before any entry that ends the job, so that it gets a verdict.
        version.Raise(applied.Job.Group, turn);
        if (applied.After is { } job) verdicts.Follow(job, turn.Now);
        // The proposer stops waiting, whatever the verdict. Nothing new is proposed while it waits.
        if (applied.Command is JobCommand.JobCreated) submissions.Conclude(applied, turn);
        if (applied is { Command: JobCommand.CancelRequested, IsIndirect: false })
            requests.ConcludeCancel(applied.Job, turn);
        slots.Conclude(applied, turn);

        ends.Tell(applied, turn);
        submissions.FollowKey(applied, turn);
        if (applied.After is { IsEnded: true } || jobs.ArchiveOf(applied.Job.Group) is null)
            archive.Moves.Follow(applied.Job.Group, turn.Now);
        // Last, because this drops the notes on a job that has ended, which the others read.
        slots.Drive(applied, turn);
    }
}
