using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Ledgers.Gate;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>What must hold of everything that anyone outside the nodes can see.</summary>
internal sealed class Observer
{
    private readonly SortedSet<AttemptKey> _started = [];
    private readonly SortedSet<JobId> _accepted = [];
    private readonly SortedDictionary<JobId, JobState> _ended = [];
    private readonly SortedSet<long> _answered = [];
    private readonly SortedDictionary<long, (IdempotencyKey Key, JobSpec Spec)> _keyOf = [];
    private readonly SortedDictionary<IdempotencyKey, HashSet<int?>> _specsOf = [];
    private readonly SortedDictionary<IdempotencyKey, JobSpec> _specOf = [];
    private readonly SortedDictionary<IdempotencyKey, JobId> _jobOf = [];
    private readonly SortedSet<IdempotencyKey> _firsts = [];
    private readonly SortedDictionary<IdempotencyKey, long> _answeredIn = [];
    private readonly SortedSet<NodeId> _leaders = [];
    private readonly SortedDictionary<long, NodeId> _views = [];

    // Each submission has its own job name. So these do not depend on the key that a ledger has stored.
    private readonly SortedSet<string> _keyedNames = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, JobId> _takenAs = new(StringComparer.Ordinal);
    private long _view;

    /// <summary>What must hold of retry budgets and of ends.</summary>
    public BudgetObserver Budgets { get; } = new();

    public int Accepted => _accepted.Count;

    public int Ended => _ended.Count;

    public int Answered => _answered.Count;

    /// <summary>Whether a client was told of a job whose end no ledger has.</summary>
    public bool HasOpenJob => !_accepted.All(Budgets.HasEnded);

    /// <summary>Whether a repeat came while its key was pending.</summary>
    public bool HasWaited { get; private set; }

    /// <summary>Whether a repeat came after its key had expired.</summary>
    public bool HasExpired { get; private set; }

    /// <summary>Whether a member was suspected. Nodes restart at once, so it was running.</summary>
    public bool HasSuspected { get; private set; }

    /// <summary>Requests that were told of a job that an earlier one had made.</summary>
    public int Duplicates { get; private set; }

    /// <summary>Those of them that were told so in a later view than the first answer to their key.</summary>
    public int DuplicatesOverViews { get; private set; }

    /// <summary>Gates that led the ledger at some time.</summary>
    public int Leaders => _leaders.Count;

    public void OnReply(long requestId, ClientResponse response)
    {
        Holds(_answered.Add(requestId), $"request {requestId} is answered twice");
        HasExpired |= response is ClientResponse.KeyExpired;
        if (response is ClientResponse.KeyReused)
            Holds(_specsOf[_keyOf[requestId].Key].Count > 1,
                $"the key of request {requestId} has one job file");
        if (response is not ClientResponse.Accepted accepted) return;
        _accepted.Add(accepted.Job);
        if (!_keyOf.TryGetValue(requestId, out var asked)) return;
        _specOf.TryAdd(asked.Key, asked.Spec);
        Holds(ReferenceEquals(_specOf[asked.Key], asked.Spec), $"{asked.Key} is accepted for two job files");
        OnAccepted(asked.Key, accepted);
    }

    /// <summary>The request is about to be asked.</summary>
    public void Expect(long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } key } submit) return;
        _keyOf.Add(requestId, (key, submit.Spec));
        _specsOf.TryAdd(key, []);
        // The job files of a key differ in their budgets.
        _specsOf[key].Add(submit.Spec.RetryBudget);
        _keyedNames.Add(submit.Spec.Name);
    }

    public void OnStarted(AttemptKey attempt)
    {
        Holds(_started.Add(attempt), $"attempt {attempt} is started twice");
        Budgets.OnStarted(attempt);
    }

    public void OnTold(NodeId node, TelemetryEvent told)
    {
        HasWaited |= told is TelemetryEvent.SubmissionRepeated(nameof(CacheVerdict.Waiting));
        HasSuspected |= told is TelemetryEvent.MemberSuspected;
        if (node.Name.StartsWith("dc-a/", StringComparison.Ordinal)) Budgets.OnTold(told);
        if (told is TelemetryEvent.GroupLed { IsLed: true } led && !IsManager(node))
        {
            Holds(_views.TryAdd(led.View, node), $"view {led.View} is begun twice");
            _leaders.Add(node);
            _view = Math.Max(_view, led.View);
        }

        if (told is not TelemetryEvent.JobEnded ended) return;
        _ended.TryAdd(ended.Job, ended.State);
        Holds(
            _ended[ended.Job] == ended.State,
            $"job {ended.Job} ended {_ended[ended.Job]} and then {ended.State}");
    }

    /// <summary>Only one job of a key may start, also if no client hears of the other.</summary>
    public void OnLedger(JobLedger ledger)
    {
        Budgets.OnLedger(ledger);
        foreach (var job in ledger.Live.Where(job => _keyedNames.Contains(job.Spec.Name)))
        {
            if (job.Slots.All(slot => slot.Stage != SlotStage.Starting)) continue;
            _takenAs.TryAdd(job.Spec.Name, job.Id);
            HoldsOneJob(_takenAs[job.Spec.Name], job.Id);
        }
    }

    /// <summary>The newest leader has everything that was acknowledged; one that was replaced and does not
    /// know it yet need not.</summary>
    public void OnLedger(GateNode gate)
    {
        if (gate.FenceOf(group: 0) < _view) return;
        foreach (var job in _accepted)
            Holds(gate.Ledger.TryGet(job, out _), $"job {job} was acknowledged and is gone");
    }

    private void OnAccepted(IdempotencyKey key, ClientResponse.Accepted accepted)
    {
        _jobOf.TryAdd(key, accepted.Job);
        _answeredIn.TryAdd(key, _view);
        HoldsOneJob(_jobOf[key], accepted.Job);
        if (accepted.WasDuplicate)
        {
            Duplicates++;
            if (_view > _answeredIn[key]) DuplicatesOverViews++;
        }
        else
        {
            Holds(_firsts.Add(key), $"{key} made its job twice");
        }
    }

    private static void HoldsOneJob(JobId first, JobId next) =>
        Holds(first == next, $"one key made two jobs: {first} and {next}");

    private static bool IsManager(NodeId node) => node.Name.Contains("/manager-", StringComparison.Ordinal);

    public static void Holds(bool condition, string otherwise)
    {
        if (!condition) throw new ObservedViolationException(otherwise);
    }
}

/// <summary>An observer saw the nodes break a rule.</summary>
internal sealed class ObservedViolationException(string rule) : Exception(rule);
