using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A job ends once, in one way, and everyone sees the same end.</summary>
public sealed class OneCompletion() : Checker("one-completion", CheckerViews.Effects)
{
    private readonly SortedMap<JobId, End> _ends = [];

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended })
            Same(ended.Job, ended.State, ended.Reason, $"{host.Id} says");
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        switch (response)
        {
            case ClientResponse.Status status:
                Saw(host, status.Job, askedAt);
                break;
            case ClientResponse.CancelAccepted cancel:
                if (cancel.Job.IsTerminal && cancel.Job.State != JobState.Cancelled)
                    World.Coverage.Sometimes(Probe.CancelAfterTheEnd);
                Saw(host, cancel.Job, askedAt);
                break;
            case ClientResponse.Jobs jobs:
                foreach (var job in jobs.List) Saw(job, askedAt);
                break;
            default:
                break;
        }
    }

    public override void OnEnd()
    {
        foreach (var host in World.Hosts)
        {
            if (host.Node is not GateNode gate) continue;
            foreach (var replica in gate.Replicas)
                foreach (var job in gate.Ledger.In(replica.Group).Where(job => job.IsEnded)) Keeps(host, job);
        }
    }

    private void Keeps(SimHost host, LedgerJob job)
    {
        var end = Same(job.Id, job.State, job.Reason, $"the ledger of {host.Id} says");
        var slots = job.Parts.Select(slot => (slot.Slot, slot.Datacenter, slot.Outcome));
        SameResults(job.Id, end, slots, $"the ledger of {host.Id} has");
    }

    private void Saw(SimHost client, JobStatus job, Instant askedAt)
    {
        if (!job.IsTerminal)
        {
            StillOpen(job.Id, job.State, askedAt);
            return;
        }

        var end = Same(job.Id, job.State, job.Reason, "a client sees");
        // The numbers of a lost datacenter can still grow; whole-again judges them.
        var slots = job.Slots.Where(slot => job.HeirOf(slot) is null)
            .Select(slot => (slot.Slot, slot.Datacenter, slot.Outcome));
        // A client of an older release drops the numbers that it does not know.
        if (!client.IsOtherBuild) SameResults(job.Id, end, slots, "a client sees");
        end.SeenAt = Instant.Sooner(end.SeenAt, World.Now);
    }

    private void Saw(JobSummary job, Instant askedAt)
    {
        if (job.State is JobState.Completed or JobState.Failed or JobState.Cancelled)
            Same(job.Id, job.State, job.Reason, "a list says");
        else StillOpen(job.Id, job.State, askedAt);
    }

    private End Same(JobId job, JobState state, string reason, string who)
    {
        if (!_ends.TryGetValue(job, out var end))
        {
            if (state == JobState.Completed) World.Coverage.Sometimes(Probe.JobCompleted);
            if (state == JobState.Cancelled) World.Coverage.Sometimes(Probe.JobCancelled);
            _ends.Add(job, end = new End(state, reason));
        }

        Require(end.State == state && end.Reason == reason,
            $"{who} that {job} ended as {state} ({reason}); it ended as {end.State} ({end.Reason})");
        return end;
    }

    /// <summary>A slot's results never change. New results after the job's end appear only if late results
    /// are merged, or if the job was cancelled or met an internal error.</summary>
    private void SameResults(
        JobId job,
        End end,
        IEnumerable<(int Slot, string Datacenter, SlotOutcome? Outcome)> slots,
        string who)
    {
        foreach (var (slot, datacenter, outcome) in slots)
        {
            if (outcome is null) continue;
            var digest = DigestOf(datacenter, outcome);
            if (end.Results.TryAdd(slot, digest))
            {
                Require(!end.HasResults || IsMergingLate || end.State == JobState.Cancelled || IsBroken(job),
                    $"{who} results of slot {slot} of {job} that were not there at its end");
            }

            Require(end.Results[slot] == digest,
                $"{who} other results of slot {slot} of {job} than were seen before");
        }

        end.HasResults = true;
    }

    private bool IsMergingLate =>
        World.Plan.Options.Gate.BestEffort.LateResults == LateResultPolicy.UpdateResult;

    private void StillOpen(JobId job, JobState state, Instant askedAt)
    {
        if (!_ends.TryGetValue(job, out var end)) return;
        Require(askedAt <= end.SeenAt,
            $"{job} is {state} for a request of {askedAt}, and a client saw its end at {end.SeenAt}");
    }

    private static ulong DigestOf(string datacenter, SlotOutcome outcome)
    {
        var digest = new Fingerprint();
        digest.Add(datacenter);
        digest.Add((long)outcome.State);
        foreach (var result in outcome.Workflows)
        {
            digest.Add((long)result.Workflow);
            digest.Add((long)result.Attempts);
            digest.Add(result.Worker);
            digest.Add((long)result.Outcome.State);
            result.Outcome.Stats.AddTo(ref digest);
        }

        return digest.Value;
    }

    private sealed class End(JobState state, string reason)
    {
        public JobState State { get; } = state;

        public string Reason { get; } = reason;

        /// <summary>Digests of the results, by slot.</summary>
        public SortedMap<int, ulong> Results { get; } = [];

        public bool HasResults { get; set; }

        public Instant SeenAt { get; set; } = Instant.Never;
    }
}
