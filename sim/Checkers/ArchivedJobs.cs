using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A job leaves a ledger only for a file that a quorum has stored, or after its retention. The file
/// has the job as it was, and expires early only if a gate's files together exceed the limit. No gate deletes
/// a needed file. In a healed world, every gate has good copies of the files in its ledger and no expired
/// ones.</summary>
public sealed class ArchivedJobs() : Checker("archived-jobs", CheckerViews.Steps)
{
    private const int LookEvery = 64;

    // Of each group, as the most advanced gate has it: the applied op, and the jobs.
    private readonly SortedMap<int, long> _applied = [];
    private readonly SortedMap<JobId, LedgerJob> _jobs = [];
    private readonly SortedMap<JobId, FileId> _archived = [];
    private readonly SortedKeys<JobId> _expired = [];
    private readonly SortedKeys<(FileId File, NodeId Gate)> _stored = [];
    private readonly SortedMap<FileId, ReadOnlyMemory<byte>> _contents = [];
    private readonly SortedKeys<FileId> _deleted = [];

    // Files that a gate listed while its files exceeded the limit.
    private readonly SortedKeys<FileId> _overLimit = [];
    private WallTime _first;
    private WallTime _latest;

    // Until when a gate of another build ran that lets jobs expire. This checker cannot see its ledger.
    private WallTime _unseenUntil;

    /// <inheritdoc/>
    public override bool IsAtRest =>
        Config is null || (World.Scheduler.Events % LookEvery == 0 && !Unfinished().Any());

    private ArchiveConfig? Config => World.Plan.Options.Gate.Archive;

    // Between ticks, stamps follow the monotonic clock, which can be a little faster.
    private WallTime Latest => _latest + Duration.FromSeconds(1);

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (Config is null || host.Place.Role != NodeRole.Gate) return;
        var wall = host.Clock.WallAt(World.Now);
        if (wall > _latest) _latest = wall;
        if (_first == default || wall < _first) _first = wall;
        if (input is NodeInput.FileUsed { Told: FileInput.Stored stored })
            _stored.Add((stored.File, host.Id));
        if (input is NodeInput.Started started)
            _stored.UnionWith(started.Files.Select(file => (file, host.Id)));
        foreach (var effect in effects)
            if (effect is NodeEffect.UseFile { Order: FileEffect.WritePiece { File.IsArchive: true } write })
                _contents.TryAdd(write.File, write.Piece);
        if (host.Node is not GateNode gate)
        {
            if (host.IsOtherBuild) _unseenUntil = Latest;
            return;
        }

        if (gate.Ledger.Archive.Bytes > Config.BytesMax)
            foreach (var replica in gate.Replicas)
                _overLimit.UnionWith(gate.Ledger.ArchiveOf(replica.Group)?.Files.SkipLast(1) ?? []);
        foreach (var replica in gate.Replicas) Follow(gate.Ledger, replica.Group);
        foreach (var effect in effects)
        {
            if (effect is not NodeEffect.UseFile { Order: FileEffect.Delete { File: var file } }) continue;
            Require(!_archived.Values.Contains(file), $"{host.Id} deletes {file.Name}, which is needed");
            _deleted.Add(file);
        }
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (Config is null) return;
        if (response is ClientResponse.NotFound missing && World.Clients.Accepted.ContainsKey(missing.Job))
            Require(MayBeGone(missing.Job), $"{missing.Job} has not expired and is not found");
        if (request is not ClientRequest.ListJobs { LocalOnly: false } list) return;
        if (response is not ClientResponse.Jobs { Missing.Count: 0, List: var listed }) return;
        var name = list.Filter?.Name;
        Require(name is null || listed.All(one => one.Name == name), $"a list of '{name}' has other jobs");
        foreach (var job in World.Clients.Accepted.Values.Where(job => job.AcceptedAt <= askedAt))
        {
            if (name is not null && job.Spec.Name != name) continue;
            Require(listed.Count >= list.Limit || listed.Any(one => one.Id == job.Id) || MayBeGone(job.Id),
                $"{job.Id} has not expired and is not in a list asked for at {askedAt}");
        }
    }

    public override void OnEnd()
    {
        if (Config is not null) Require(!Unfinished().Any(), $"after the faults, {Unfinished().First()}");
    }

    /// <summary>Whether the job has expired, or its retention may have ended under another build.</summary>
    private bool MayBeGone(JobId id)
    {
        if (_expired.Contains(id)) return true;
        var since = _jobs.TryGetValue(id, out var job) ? job.Ended ?? job.Since : _first;
        // A job that another build has moved to a file also expires unseen after that build is gone.
        var until = job is null && _unseenUntil != default && !IsFiled(id) ? Latest : _unseenUntil;
        return Config!.Retention > Duration.Zero && since + Config.Retention <= until
            && Excuse(Probe.ExcusedJobExpiredUnseen);
    }

    /// <summary>Whether the newest ledger of the job's group still has a file for it.</summary>
    private bool IsFiled(JobId id) =>
        World.Hosts.Select(host => (host.Node as GateNode)?.Ledger).OfType<JobLedger>()
            .MaxBy(ledger => ledger.AppliedOp(id.Group)) is { } newest
        && newest.AppliedOp(id.Group) >= _applied.GetValueOrDefault(id.Group)
        && newest.FileOf(id) is not null && !World.Hosts.Any(host => host.IsOtherBuild);

    private void Follow(JobLedger ledger, int group)
    {
        var before = _applied.GetValueOrDefault(group);
        if (ledger.AppliedOp(group) <= before) return;
        _applied[group] = ledger.AppliedOp(group);
        // The jobs for before and after steps end with their parents.
        foreach (var job in ledger.In(group))
            if (!job.Spec.Workflows[0].IsOnce) _jobs[job.Id] = job;
        foreach (var job in _jobs.Values.Where(job => job.Id.Group == group).ToList())
        {
            if (ledger.TryGet(job.Id, out _)) continue;
            if (ledger.FileOf(job.Id) is not { } file) OnExpired(job);
            else if (_archived.TryAdd(job.Id, file)) OnArchived(job, file);
        }
    }

    private void OnArchived(LedgerJob job, FileId file)
    {
        var gates = World.Topology.ReplicasOfGroup(file.Group);
        var copies = gates.Count(gate => _stored.Contains((file, gate)));
        Require(copies > gates.Count / 2,
            $"{job.Id} moves to {file.Name}, which {copies} of {gates.Count} gates have stored");
        Require(!_deleted.Contains(file), $"{job.Id} moves to {file.Name}, which a gate has deleted");
        var read = new JobLedger(1).Archive.Read(job.Id, _contents[file].Span, out var fault);
        // Gates of another build can change a job unseen.
        if (read?.ChangedOp > job.ChangedOp && HasOlderBuild(Instant.Zero)) return;
        Require(read?.ChangedOp == job.ChangedOp && read.ToSummary() == job.ToSummary()
            && read.Slots.Select(s => s.OutcomeDigest).SequenceEqual(job.Slots.Select(s => s.OutcomeDigest)),
            $"{file.Name} does not have {job.Id} as op {job.ChangedOp} left it. {fault}");
    }

    private void OnExpired(LedgerJob job)
    {
        var retention = Config!.Retention;
        var isOld = retention > Duration.Zero && (job.Ended ?? job.Since) + retention <= Latest;
        Require(isOld || (_archived.TryGetValue(job.Id, out var file) && _overLimit.Contains(file)),
            $"{job.Id} is gone before its retention has ended, and no gate had too many bytes");
        _jobs.Remove(job.Id);
        _archived.Remove(job.Id);
        _expired.Add(job.Id);
    }

    private IEnumerable<string> Unfinished() =>
        from host in World.Hosts
        let gate = host.Node as GateNode
        from replica in gate?.Replicas ?? []
        from what in Unfinished(host, gate!.Ledger, replica.Group)
        select $"{host.Id} {what}";

    private IEnumerable<string> Unfinished(SimHost host, JobLedger ledger, int group)
    {
        if (ledger.ArchiveOf(group) is not { } archive)
        {
            if (ledger.In(group).Any()) yield return $"has no archive for group {group}";
            yield break;
        }

        if (ledger.Archive.Seal(group, Config!, World.Topology.LedgerGroups) is { } due
            && due.Entry.Ops.All(op => ledger.TryGet(new JobId(group, op), out var job)
                && job.Terms.NotesOn(job.Spec).Count == 0))
            yield return $"keeps ended jobs of group {group} in memory";
        var earliest = World.Hosts.Min(one => one.Clock.WallAt(World.Now));
        var limits = ledger.Archive.ExpiryOf(group, Config!);
        // Only the leader's files decide about size.
        if (!((GateNode)host.Node!).LedGroups.Contains(group))
            limits = limits with { BytesMax = long.MaxValue };
        if (ledger.Archive.IsExpiryDue(group, limits, earliest))
            yield return $"keeps expired jobs of group {group}";
        foreach (var file in archive.Files.Where(file => !host.Files.IsWhole(file) && World.HasCopyOf(file)))
            yield return $"has no good copy of {file.Name}";
        foreach (var file in host.Files.Kept.Except(archive.Files))
            if (file.IsArchive && file.Group == group && file.SealedOp < archive.ChangedOp)
                yield return $"keeps {file.Name}, which is not needed";
    }
}
