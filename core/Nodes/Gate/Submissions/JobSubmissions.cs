using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Nodes.Gate.Statuses;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Submissions without a key: each makes a job, in any group that this gate leads.</summary>
[Fingerprinted]
internal sealed partial class JobSubmissions(
    NodeId self,
    Topology topology,
    GateConfig config,
    NodeReplicas replicas,
    GateLoad load,
    RequestForwarding forwarding,
    JobPlacement placement,
    LiveStatuses statuses,
    SubmissionFiles files)
{
    // Who waits for a job whose entry is proposed and not committed.
    private readonly ArrivalTable<JobId, Caller> _creations = new();
    private readonly SubmissionCalls _calls = new(Math.Max(config.WaitersMax, SubmissionCalls.CountMin));
    private Rng _rng = new(0);

    /// <summary>Jobs whose entry is not committed yet.</summary>
    public int Proposed => _creations.Count;

    public void Start(ulong seed) => _rng = Rng.Stream(seed, "submission-group", self.Name);

    /// <summary>Remembers the call, and tells whether it came before. A repeat gets the call's job.</summary>
    public bool IsRepeat(Caller caller, Turn turn)
    {
        if (caller.IsLocal) return false;
        var isKnown = _calls.TryGet(caller, out var known);
        if (!isKnown) _calls.Add(caller);
        if (known is { } job) Accept(caller, job, turn);
        return isKnown;
    }

    public NodeVerdict OnSubmit(Asked asked, ClientRequest.SubmitJob submit, Turn turn)
    {
        var faults = SubmissionCheck.Faults(submit.Spec, topology);
        if (faults.Count > 0) return turn.RefuseJob(asked, submit.Spec, faults);
        return Place(asked, submit, turn);
    }

    /// <summary>Creates a job in a group that this gate leads, or forwards the request.</summary>
    public NodeVerdict Place(Asked asked, ClientRequest.SubmitJob submit, Turn turn)
    {
        var spec = submit.Spec;
        if (replicas.Led.Count == 0) return forwarding.Pass(asked, PickGroupToAsk(turn.Now), turn);
        if (files.Check(asked, spec, turn) is { } waits) return waits;
        var group = PickGroup();
        if (load.WhyFull(group) is { } full) return turn.TurnAway(asked, full);
        if (!load.HasRoom) return turn.TurnAway(asked, Refusals.TooManyRequests);

        var result = placement.Place(submit, key: null, turn);
        if (result is Placement.Refused refused) return refused.Answer(asked, spec, turn);

        var job = (Placement.Placed)result;
        var id = new JobId(group, replicas.NextOp(group));
        if (!replicas.Propose(group, job.Entry, turn)) return turn.TurnAway(asked, Refusals.SlowDisk);
        _creations.Add(id, asked.Caller);
        placement.Remember(id, job);
        return NodeVerdict.Accepted;
    }

    /// <summary>The entry that creates the job is committed.</summary>
    public void Conclude(JobId id, JobCommand.JobCreated created, JobVerdict verdict, Turn turn)
    {
        Invariant.Holds(verdict == JobVerdict.Applied);
        Invariant.Holds(_creations.Remove(id, out var caller));
        _calls.Became(caller, id);
        placement.TellCreated(id, created, turn);
        Accept(caller, id, turn);
    }

    /// <summary>Another gate created the job for this caller.</summary>
    public void OnCreatedElsewhere(Caller caller, JobId job) => _calls.Became(caller, job);

    /// <summary>Another gate leads the group, and this one does not know whether its entries are
    /// kept.</summary>
    public void Leave(int group, Turn turn)
    {
        foreach (var id in _creations.Keys.Where(id => id.Group == group).ToList())
        {
            _creations.Remove(id, out var caller);
            placement.Forget(id);
            turn.Answer(caller, new ClientResponse.OutcomeUnknown(
                "the gate stopped leading the job's ledger group before it saved the job"));
        }
    }

    public void CheckInvariants() => _calls.CheckInvariants();

    private void Accept(Caller caller, JobId job, Turn turn) =>
        turn.Answer(caller, new ClientResponse.Accepted(job) { Notes = statuses.ListNotes(job, turn.Now) });

    /// <summary>Prefers a known leader that answers. With guesses, two gates that lead nothing could pass a
    /// request back and forth.</summary>
    private int PickGroupToAsk(Instant now)
    {
        int[] all = [.. Enumerable.Range(0, topology.LedgerGroups)];
        var followed = Array.FindAll(all, group =>
            replicas.LeaderOf(group) is { } leader && leader != self && replicas.Answers(leader, now));
        return _rng.Pick(followed.Length > 0 ? followed : all);
    }

    private int PickGroup()
    {
        int[] open = [.. replicas.Led.Where(replicas.HasSpace)];
        return _rng.Pick(open.Length > 0 ? open : [.. replicas.Led]);
    }
}
