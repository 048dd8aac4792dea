using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Nodes;

/// <summary>Which nodes run an older release during an upgrade. They must not store or run what they would
/// misread.</summary>
[Fingerprinted]
internal sealed partial class PeerReleases
{
    // The minor version of the protocol that knows load tools that judge their own load.
    private const int JudgingTools = 1;

    // The one that knows entries about the archive.
    private const int Archive = 2;

    // The one that adds late numbers to a cancelled job.
    private const int LateNumbers = 4;

    // The one that resumes loads, takes handovers, and stops loads without a gate.
    private const int Resuming = 4;

    // The one that judges missing load, and saves the numbers of running attempts.
    private const int WholeLoads = 6;

    // The one that runs after steps beside the cores of a worker.
    private const int SpareCore = 7;

    // The one that tells which datacenters it misses, moves parts that cannot run, and skips the after steps
    // of a held job.
    private const int LastingFaults = 12;

    // The one that counts only proven load.
    private const int ProvenLoads = 13;

    // The one that stores why a job went to a datacenter.
    private const int StoredNotes = 13;

    // The one that rounds the users of shares.
    private const int RoundedShares = 14;

    // The one that judges by counts and thresholds alone.
    private const int CountedVerdicts = 15;

    // The one that ends a job after an internal error, and stores who cancelled and who shared a target.
    private const int Emergencies = 16;

    // The one that finds silences, and lets a threshold allow only what it counts.
    private const int ScopedVerdicts = 17;

    // The one that stores a cancellation of an ended trial.
    private const int Searches = 18;

    // The one that lets the part of any job go on under new managers, and stores who submitted a job.
    private const int Histories = 19;

    // The one that books cores for later workflows, and tells waits worker by worker.
    private const int Bookings = 20;

    // The one that keeps the idempotency keys of each owner apart.
    private const int Owners = 23;

    // Longer than a restart, or an outage that running jobs survive.
    private static readonly Duration GoneAfter = Duration.FromMinutes(10);

    private readonly SortedMap<NodeId, int> _minors = [];

    /// <summary>A node told its minor version.</summary>
    public void Hear(NodeId node, int minor) => _minors[node] = minor;

    /// <summary>A worker has joined. Only those of older releases are kept.</summary>
    public void Hear(NodeId worker, Message.WorkerHeartbeat heartbeat)
    {
        _minors[worker] = heartbeat.Minor ?? (heartbeat.Fence is null ? 0 : Resuming);
        if (_minors[worker] >= ProtocolVersion.Current.Minor) Forget(worker);
    }

    public void Forget(NodeId node) => _minors.Remove(node);

    /// <summary>An old manager that is gone must not keep new jobs on its rules for ever.</summary>
    /// <param name="heardAt">When a manager was last heard; null for other nodes.</param>
    public void ForgetSilent(Func<NodeId, Instant?> heardAt, Instant now)
    {
        if (OlderThan(ProtocolVersion.Current.Minor) is null) return;
        foreach (var node in _minors.Keys.Where(node => now - heardAt(node) > GoneAfter).ToList())
            Forget(node);
    }

    /// <summary>The workers that would misread the workflow.</summary>
    /// <param name="goesOn">Whether it must go on with values that no earlier attempt has sent.</param>
    public IReadOnlyCollection<NodeId> TooOldFor(WorkflowSpec workflow, bool goesOn)
    {
        if (_minors.Count == 0) return [];
        var needed = Math.Max(WorkflowSpecFields.MinorOfWorkers(workflow), goesOn ? Resuming : 0);
        return [.. _minors.Where(told => told.Value < needed).Select(told => told.Key)];
    }

    /// <summary>Whether the node lets after steps run beside the cores of a worker.</summary>
    /// <param name="ifUnheard">The answer if it has told nothing.</param>
    public bool KnowsSpareCore(NodeId node, bool ifUnheard) =>
        _minors.TryGetValue(node, out var minor) ? minor >= SpareCore : ifUnheard;

    /// <summary>Whether the gates know the rules of protocol 4.12 for faults that last.</summary>
    /// <param name="ifUnheard">The answer for one that has told nothing.</param>
    public bool KnowLastingFaults(IEnumerable<NodeId> gates, bool ifUnheard) =>
        AllKnow(gates, LastingFaults, ifUnheard);

    /// <summary>Whether the gates know the fields of protocol 4.16. One that was not heard yet counts as
    /// new, because an emergency cannot wait for it.</summary>
    public bool KnowEmergencies(IEnumerable<NodeId> gates) => AllKnow(gates, Emergencies, ifUnheard: true);

    /// <summary>Whether the gates store who has cancelled a search. One that was not heard yet counts as new.
    /// </summary>
    public bool KnowSearches(IEnumerable<NodeId> gates) => AllKnow(gates, Searches, ifUnheard: true);

    public bool KnowForgottenSlots(IEnumerable<NodeId> gates) => AllKnow(gates, Histories, ifUnheard: false);

    /// <summary>Whether the gate can read entries about the archive. One that was not heard yet counts as
    /// older, because such an entry would stop it for good.</summary>
    public bool KnowsArchive(NodeId gate) => _minors.GetValueOrDefault(gate) >= Archive;

    /// <summary>Whether the gate adds late numbers to a cancelled job. One that was not heard yet counts as
    /// new: an older one would only lack these numbers, and waiting for it would lose them for all.</summary>
    public bool JoinsLateNumbers(NodeId gate) => _minors.GetValueOrDefault(gate, LateNumbers) >= LateNumbers;

    /// <summary>Why the job has to wait for the end of the upgrade; null if it does not.</summary>
    /// <param name="stopWithoutGate">The limit that the gates set for all jobs.</param>
    public string? WhyWait(JobSpec spec, Duration? stopWithoutGate)
    {
        if (OlderThan(ProtocolVersion.Current.Minor) is null) return null;
        var need = (spec with { StopWithoutGate = spec.StopWithoutGate ?? stopWithoutGate }).ProtocolNeeded();
        return OlderThan(need.Minor) is { } node
            ? $"{node} runs an older release, which does not know this job's {need.Field}; upgrade it first"
            : null;
    }

    /// <summary>The job as every gate divides and stores it.</summary>
    public JobSpec ForAll(JobSpec spec)
    {
        if (OlderThan(Histories) is not null) spec = spec with { Submitter = null, Baseline = [] };
        return spec.Datacenters.RoundsUsers && OlderThan(RoundedShares) is not null
            ? spec with { Datacenters = spec.Datacenters with { RoundsUsers = false } }
            : spec;
    }

    /// <summary>Whether entries may have notes on routing. An older gate would leave them out of its
    /// snapshot, and so keep another report for good.</summary>
    public bool AllKnowNotes => OlderThan(StoredNotes) is null;

    /// <summary>A node that told of a release that starts every retry again; null if none did.</summary>
    public NodeId? OneThatRestarts => OlderThan(Resuming);

    /// <summary>Whether the manager reads an entry about a handover as we do. One that was not heard yet
    /// counts as older, because its ledger would differ from ours.</summary>
    public bool KnowsHandovers(NodeId manager) => _minors.GetValueOrDefault(manager) >= Resuming;

    /// <summary>Whether the manager can read an entry with the numbers of a running attempt. One that was not
    /// heard yet counts as older, because such an entry would stop it for good.</summary>
    public bool KnowsSavedNumbers(NodeId manager) => _minors.GetValueOrDefault(manager) >= WholeLoads;

    /// <summary>Whether the manager keeps how long a workflow has waited. One that was not heard yet counts
    /// as older, because its ledger would differ from ours.</summary>
    public bool KnowsWaits(NodeId manager) => _minors.GetValueOrDefault(manager) >= Bookings;

    /// <summary>Whether all gates can tell that a job ended while it waited for cores.</summary>
    public bool KnowWaits(IEnumerable<NodeId> gates) => AllKnow(gates, Bookings, ifUnheard: false);

    /// <summary>Whether all gates would find a job under its owner's key. One that was not heard yet counts
    /// as older, because it would make a second job.</summary>
    public bool KnowOwnedKeys(IEnumerable<NodeId> gates) => AllKnow(gates, Owners, ifUnheard: false);

    /// <summary>The terms as all nodes apply them. An older gate would keep another conclusion for the job,
    /// and an older manager does not tell which load is unknown.</summary>
    public JobTerms ForAll(JobTerms terms) => terms with
    {
        MaxMissingLoad = OlderThan(WholeLoads) is null ? terms.MaxMissingLoad : null,
        Rules = OlderThan(ProvenLoads) is not null ? VerdictRules.Causes
            : OlderThan(CountedVerdicts) is not null ? VerdictRules.Proof
            : OlderThan(ScopedVerdicts) is not null ? VerdictRules.Counts
            : terms.Rules,
    };

    /// <summary>The message as all nodes understand it. Older ones do not know that a load tool judged its
    /// load.</summary>
    public Message ForAll(Message message) =>
        message is Message.AttemptFinished { Outcome.IsJudged: true } finished
        && OlderThan(JudgingTools) is not null
            ? finished with { Outcome = finished.Outcome with { IsJudged = false } }
            : message;

    private NodeId? OlderThan(int minor)
    {
        foreach (var (node, told) in _minors)
            if (told < minor) return node;
        return null;
    }

    private bool AllKnow(IEnumerable<NodeId> nodes, int needed, bool ifUnheard) =>
        nodes.All(node => _minors.TryGetValue(node, out var minor) ? minor >= needed : ifUnheard);
}
