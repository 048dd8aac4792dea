using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>How a job of the day went.</summary>
public sealed record JobFate
{
    /// <summary>Whether its result says so.</summary>
    public bool HasPassed { get; init; }

    /// <summary>Whether it had a reason of its own to fail: a red build, an overloaded target, a rate
    /// limit, a broken token or a leak.</summary>
    public bool MayFail { get; init; }

    /// <summary>Whether its load was sent twice.</summary>
    public bool IsDoubled { get; init; }

    /// <summary>Whether it began in a datacenter with slow disks or slow workers.</summary>
    public bool IsDelayed { get; init; }

    /// <summary>Whether it ran in a datacenter that its gate had not chosen at first.</summary>
    public bool HasMoved { get; init; }

    /// <summary>From its submission to its load; null if it made none.</summary>
    public Duration? Waited { get; init; }

    /// <summary>The wait that its gate expected at first; null if unknown, or if it has <c>before</c> or
    /// <c>after</c> steps.</summary>
    public Duration? Told { get; init; }
}

/// <summary>Records what happens to the jobs of a day. But for their conclusions, it is the world's truth.
/// </summary>
internal sealed class DayLog(DayWorld world)
{
    private readonly JobFate[] _fates =
        [.. world.Plan.Jobs.Select(job => new JobFate { MayFail = job.RunsAway })];
    private readonly Dictionary<DayJob, JobId> _loads = [];
    private readonly HashSet<DayJob> _ended = [];
    private readonly Dictionary<string, Instant> _starvedAt = [];

    public IReadOnlyList<JobFate> Fates => _fates;

    /// <summary>Whether every job has its result.</summary>
    public bool IsWhole => _ended.Count == _fates.Length;

    public void OnRouted(DayJob job, RoutingDecision decision)
    {
        var spec = job.Work.ToSpec(job.Number);
        var waits = decision.Primaries.Select(name => decision.FindWait(name)?.Start).Order().ToList();
        if (waits.Contains(null) || spec.AllWorkflows.Any(one => one.IsOnce)) return;
        var wait = waits.Take(spec.BestEffort?.MinDcs ?? waits.Count).LastOrDefault();
        var fate = _fates[job.Number];
        _fates[job.Number] = fate with { Told = fate.Told ?? wait + (world.Now - job.At) };
    }

    public void OnBegun(DayLoad load)
    {
        if (load.Workflow.IsOnce) return;
        var (job, id) = (load.Job, load.Attempt.Slot.Job);
        _loads.TryAdd(job, id);
        var fate = _fates[job.Number];
        _fates[job.Number] = fate with
        {
            IsDoubled = fate.IsDoubled || _loads[job] != id,
            IsDelayed = fate.IsDelayed
                || world.Plan.Has(TroubleKind.SlowDisk, load.Datacenter, null, world.Now)
                || world.Plan.Has(TroubleKind.SlowStart, load.Datacenter, null, world.Now),
            HasMoved = fate.HasMoved || load.Attempt.Slot.Epoch > 1,
            Waited = fate.Waited ?? world.Now - job.At,
        };
    }

    public void OnAnswered(DayLoad load, DayAnswer answer)
    {
        var number = load.Job.Number;
        if (answer.IsTargetUnwell && !_fates[number].MayFail)
            _fates[number] = _fates[number] with { MayFail = true };
        if (load.IsStarved) _starvedAt[load.Datacenter] = world.Now;
    }

    public void OnResult(DayJob job, JobStatus status)
    {
        // A crowd of this world sends no requests, which a real job would fail for.
        var hasPassed = job.Work.Kind == WorkKind.Crowd
            ? status.Slots.All(slot => slot.Outcome?.State == SlotState.Completed)
            : JobReport.Of(status).Conclusion == JobConclusion.Passed;
        if (_ended.Add(job)) _fates[job.Number] = _fates[job.Number] with { HasPassed = hasPassed };
    }

    /// <summary>Whether a neighbour has slowed down a load there.</summary>
    public bool WasStarved(string datacenter, Instant since) =>
        _starvedAt.TryGetValue(datacenter, out var at) && at >= since;
}
