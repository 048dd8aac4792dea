using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Gate.Requests;
using Hyperscale.Det.Nodes.Gate.Submissions;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate;

/// <summary>The files of jobs at a gate: what it keeps, what clients send, and what submissions wait
/// for.</summary>
[Fingerprinted]
internal sealed partial class GateFiles
{
    private readonly Topology _topology;
    private readonly NodeFiles _kept;

    [NotInFingerprint("the gate covers it")]
    private readonly JobLedger _ledger;

    [NotInFingerprint("the gate covers it")]
    private readonly NodeReplicas _replicas;

    public GateFiles(
        NodeId id, Topology topology, GateConfig config, JobLedger ledger, GateLoad load,
        NodeReplicas replicas)
    {
        (_topology, _ledger, _replicas) = (topology, ledger, replicas);
        _kept = new NodeFiles(
            id, config.Files, [.. topology.Gates.Where(gate => gate != id)], ListNeeded, OnSettled)
        {
            Bulk = replicas.Bulk,
            OnRead = OnRead,
        };
        Keys = new SealKeys(config, _kept);
        Uploads = new FileUploads(id, topology, config, load, _kept, OnSpread);
        OfJobs = new SubmissionFiles(config, ledger, load, _kept, Keys, Uploads.Spread);
    }

    public SealKeys Keys { get; }

    public FileUploads Uploads { get; }

    public SubmissionFiles OfJobs { get; }

    public Instant NextDeadline => Instant.Sooner(
        _kept.NextDeadline, Instant.Sooner(Uploads.NextDeadline, OfJobs.NextDeadline));

    /// <summary>Callers that wait for an answer.</summary>
    public int Waiters => Uploads.Waiters + OfJobs.Waiting;

    public void Start(NodeInput.Started started, Turn turn)
    {
        Keys.Start(started);
        _kept.Start(started, turn);
    }

    public void Tick(Turn turn) => _kept.Tick(turn);

    public NodeVerdict OnUsed(NodeInput.FileUsed used, Turn turn) => _kept.OnUsed(used, turn);

    public NodeVerdict Receive(NodeId from, Message.OfFile told, Turn turn)
    {
        var isMember = _topology.Gates.Contains(from)
            || _topology.Datacenters.Any(datacenter => datacenter.Managers.Contains(from));
        if (!isMember) return turn.Ignore(from, told, NodeVerdict.Unknown);
        return told.Told.Word == FileWord.Kept
            ? Uploads.OnKept(from, told.Told.File, turn)
            : _kept.Receive(from, told, turn);
    }

    public void FireDue(Turn turn)
    {
        Uploads.FireDue(turn);
        OfJobs.FireDue(turn);
    }

    /// <summary>Answers who waits, before the process ends.</summary>
    public void Stop(Turn turn)
    {
        Uploads.Stop(turn);
        OfJobs.Stop(turn);
    }

    public void CheckInvariants()
    {
        _kept.CheckInvariants();
        Uploads.CheckInvariants();
        OfJobs.CheckInvariants();
    }

    /// <summary>A gate without a quorum has not applied its whole log, and may have the last copy.</summary>
    private IEnumerable<FileId> ListNeeded()
    {
        var unapplied =
            from replica in _replicas.Groups
            let applied = Math.Max(_ledger.AppliedOp(replica.Group), replica.Log.Base.Op)
            from entry in replica.Log.After(applied, int.MaxValue, int.MaxValue)
            where !entry.IsNoop
            select JobCommandCodec.Decode(entry.Command.Span, out _, _ledger.Specs);
        var ofNewJobs = unapplied.OfType<JobCommand.JobCreated>().SelectMany(job => job.Stored?.Files ?? []);
        return _ledger.LiveFiles.Concat(ofNewJobs);
    }

    private void OnRead(FileMessage told) => Keys.OnRead(told);

    private void OnSpread(FileId file, string? fault) => OfJobs.OnSpread(file, fault);

    private void OnSettled(FileEffect.Settle settled, Turn turn)
    {
        Uploads.OnSettled(settled, turn);
        OfJobs.OnSettled(settled);
    }
}
