using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Nodes.Manager.Attempts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>The lives of all live attempts, and what they tell about a slot that may move.</summary>
[Fingerprinted]
internal sealed partial class AttemptLives(DispatchContext context)
{
    private readonly SortedMap<AttemptKey, AttemptLife> _lives = [];

    // This outlives the attempt: its retry asks for it.
    private readonly SortedKeys<AttemptKey> _unheard = [];

    public IReadOnlyDictionary<AttemptKey, AttemptLife> All => _lives;

    public AttemptLife this[AttemptKey attempt] => _lives[attempt];

    /// <summary>Null unless the attempt is live.</summary>
    public AttemptLife? Find(AttemptKey attempt) => _lives.GetValueOrDefault(attempt);

    public void Begin(AttemptKey attempt) => _lives.Add(attempt, new AttemptLife(context.Now));

    /// <summary>Continues with the live attempts of the ledger.</summary>
    public void InheritAll()
    {
        foreach (var attempt in context.Ledger.LoadedWorkers.SelectMany(context.Ledger.LiveOn))
        {
            var workflow = context.Ledger[attempt];
            if (context.Ledger.SpecOf(attempt).MakesLoad) _unheard.Add(attempt);
            _lives.Add(attempt, AttemptLife.Inherit(
                context.InstantOf(workflow.StartedAt),
                context.InstantOf(workflow.Saved?.At ?? workflow.StartedAt),
                workflow.Saved?.Outcome.Stats,
                workflow.Saved?.Revision));
        }
    }

    public void Remove(AttemptKey attempt) => Invariant.Holds(_lives.Remove(attempt));

    public void OnHeard(AttemptKey attempt) => _unheard.Remove(attempt);

    /// <summary>Whether it is an attempt of an earlier primary, and this one has never heard its numbers.
    /// </summary>
    public bool IsUnheard(AttemptKey attempt) => _unheard.Contains(attempt);

    /// <summary>The hosts that live attempts send load to, with repeats.</summary>
    public IEnumerable<RunningLoad> ListLoads() =>
        from live in _lives
        let workflow = context.Ledger.SpecOf(live.Key)
        where workflow is { MakesLoad: true, IsOnce: false }
        let job = new OtherJob(live.Key.Slot.Job, context.Ledger[live.Key.Slot].Spec.Name)
        from host in live.Value.Origins.Select(one => JobHosts.Find(one.Origin))
            .Concat(live.Value.ListHosts(workflow)).OfType<string>()
        select new RunningLoad(job, host);

    /// <summary>The jobs of live attempts, with repeats. The steps before and after a load do not count.
    /// </summary>
    public IEnumerable<OtherJob> ListJobs() =>
        from attempt in _lives.Keys
        where !context.Ledger.SpecOf(attempt).IsOnce
        select new OtherJob(attempt.Slot.Job, context.Ledger[attempt.Slot].Spec.Name);

    /// <summary>Whether the gates have a bound for the attempt, if they answered the question of that time.
    /// </summary>
    public bool IsCovered(AttemptKey attempt, Instant? askedAt) =>
        context.Ledger.SpecOf(attempt).LoadPart is not { MayMove: true } || this[attempt].KnownAt < askedAt;

    /// <summary>For how long a live attempt will run in all, by its progress. A retry makes only the rest.
    /// </summary>
    public Duration GetExpectedDuration(AttemptKey attempt)
    {
        var (spec, stats) = (context.Ledger.SpecOf(attempt), this[attempt].Stats);
        var (begun, running) = stats.Iterations is { } told ? (told.Begun, told.Running) : default;
        var rest = context.Ledger[attempt].GetRest(spec);
        return ExpectedDuration.Of(rest, stats.Ran, begun - running, running);
    }

    /// <summary>What the running attempts can use if a question that is sent now gets an answer.</summary>
    public IReadOnlyList<IterationBound> ListBounds(SlotRecord slot)
    {
        if (slot is not { MayMove: true, Spec.StopWithoutGate: { } limit }) return [];
        var bounds = new List<IterationBound>();
        foreach (var (index, workflow) in slot.Workflows.Index())
        {
            var life = Find(new AttemptKey(slot.Key, index, workflow.Attempts));
            if (life?.KnownAt is null) continue;
            var spec = slot.Spec.Workflows[index];
            var time = (life.LoadMax ?? (context.Now - life.StartedAt)) + SlotContact.StoppedAfter(limit);
            bounds.Add(workflow.StartOf(spec).BoundOf(spec, index, life.Stats, time));
        }

        return bounds;
    }

    /// <summary>How much of a workflow's load would be unknown if nobody heard of it again.</summary>
    public Duration EstimateUnknown(SlotRecord slot, int index)
    {
        var workflow = slot.Workflows[index];
        var spec = slot.Spec.Workflows[index];
        var last = Find(new AttemptKey(slot.Key, index, workflow.Attempts)) is { } life
            ? life.EstimateUnknown(
                workflow.GetRest(spec), new(AttemptState.Lost, "", null, life.Stats, default),
                isAwaited: false, context.Now)
            : (workflow.Failure ?? workflow.Outcome)?.Unknown ?? Duration.Zero;
        return workflow.Earlier.Aggregate(last, (sum, earlier) => sum + earlier.Unknown);
    }
}
