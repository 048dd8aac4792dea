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

    public GateFiles(
        NodeId id, Topology topology, GateConfig config, JobLedger ledger, GateLoad load, BulkPacer bulk)
    {
        _topology = topology;
        _kept = new NodeFiles(
            config.Files, [.. topology.Gates.Where(gate => gate != id)], () => ledger.LiveFiles, OnSettled)
        {
            Bulk = bulk,
        };
        Uploads = new FileUploads(id, topology, config, load, _kept);
        OfJobs = new SubmissionFiles(config, ledger, load, _kept);
    }

    public FileUploads Uploads { get; }

    public SubmissionFiles OfJobs { get; }

    public Instant NextDeadline => Instant.Sooner(
        _kept.NextDeadline, Instant.Sooner(Uploads.NextDeadline, OfJobs.NextDeadline));

    /// <summary>Callers that wait for an answer.</summary>
    public int Waiters => Uploads.Waiters + OfJobs.Waiting;

    public void Start(NodeInput.Started started, Turn turn) => _kept.Start(started, turn);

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

    private void OnSettled(FileEffect.Settle settled, Turn turn)
    {
        Uploads.OnSettled(settled, turn);
        OfJobs.OnSettled(settled);
    }
}
