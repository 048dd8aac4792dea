using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>The tracks of all live attempts, and what they tell about a slot that may move.</summary>
[Fingerprinted]
internal sealed partial class AttemptTracks(DispatchContext context)
{
    public SortedMap<AttemptKey, AttemptTrack> All { get; } = [];

    /// <summary>The attempts of an earlier primary whose numbers this one has never heard.</summary>
    public SortedKeys<AttemptKey> Unheard { get; } = [];

    /// <summary>The hosts that live attempts send load to, with repeats.</summary>
    public IEnumerable<RunningLoad> ListLoads() =>
        from live in All
        let workflow = context.Ledger.SpecOf(live.Key)
        where workflow is { MakesLoad: true, IsOnce: false }
        let job = new OtherJob(live.Key.Slot.Job, context.Ledger[live.Key.Slot].Spec.Name)
        from host in live.Value.Origins.Select(one => JobHosts.Find(one.Origin))
            .Concat(live.Value.ListHosts(workflow)).OfType<string>()
        select new RunningLoad(job, host);

    /// <summary>Whether the gates have a bound for the attempt, if they answered the question of that time.
    /// </summary>
    public bool IsCovered(AttemptKey attempt, Instant? askedAt) =>
        context.Ledger.SpecOf(attempt).LoadPart is not { MayMove: true } || All[attempt].KnownAt < askedAt;

    /// <summary>For how long a live attempt will run in all, by its progress. A retry makes only the rest.
    /// </summary>
    public Duration GetExpectedDuration(AttemptKey attempt)
    {
        var (spec, stats) = (context.Ledger.SpecOf(attempt), All[attempt].Stats);
        var (begun, running) = stats.Iterations is { } told ? (told.Begun, told.Running) : default;
        var rest = context.Ledger[attempt].StartOf(spec).RestOf(spec);
        return ExpectedDuration.Of(rest, stats.Ran, begun - running, running);
    }

    /// <summary>What the running attempts can use if a question that is sent now gets an answer.</summary>
    public IReadOnlyList<IterationBound> BoundsOf(SlotRecord slot)
    {
        if (slot is not { MayMove: true, Spec.StopWithoutGate: { } limit }) return [];
        var bounds = new List<IterationBound>();
        foreach (var (index, workflow) in slot.Workflows.Index())
        {
            var track = All.GetValueOrDefault(new AttemptKey(slot.Key, index, workflow.Attempts));
            if (track?.KnownAt is null) continue;
            var spec = slot.Spec.Workflows[index];
            var time = (track.LoadMax ?? (context.Now - track.StartedAt)) + SlotContact.StoppedAfter(limit);
            bounds.Add(workflow.StartOf(spec).BoundOf(spec, index, track.Stats, time));
        }

        return bounds;
    }

    /// <summary>How much of a workflow's load would be unknown if nobody heard of it again.</summary>
    public Duration UnknownOf(SlotRecord slot, int index)
    {
        var (workflow, spec) = (slot.Workflows[index], slot.Spec.Workflows[index]);
        var last = All.TryGetValue(new AttemptKey(slot.Key, index, workflow.Attempts), out var track)
            ? track.UnknownOf(
                workflow.StartOf(spec).RestOf(spec), new(AttemptState.Lost, "", null, track.Stats, default),
                isTold: false, context.Now)
            : (workflow.Failure ?? workflow.Outcome)?.Unknown ?? Duration.Zero;
        return workflow.Earlier.Aggregate(last, (sum, earlier) => sum + earlier.Unknown);
    }
}
