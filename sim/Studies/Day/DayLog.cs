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

    /// <summary>Whether it had a reason of its own to fail: a red build, an overloaded target or a leak.
    /// </summary>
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
    // A little less than the gates' own bound.
    private const int FailedPercentMin = 8;

    private readonly JobFate[] _fates =
        [.. world.Plan.Jobs.Select(job => new JobFate { MayFail = job.RunsAway })];
    private readonly Dictionary<DayJob, JobId> _loads = [];
    private readonly HashSet<DayJob> _ended = [];
    private readonly Dictionary<(DayJob Job, string Datacenter, string, int Step), Answers> _answers = [];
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

    public void OnAnswered(DayLoad load, int step, DayAnswer answer)
    {
        var (job, key) = (load.Job, (load.Job, load.Datacenter, load.Workflow.Name, step));
        if (answer.IsTargetUnwell && !_fates[job.Number].MayFail)
            _fates[job.Number] = _fates[job.Number] with { MayFail = true };
        if (load.IsStarved) _starvedAt[load.Datacenter] = world.Now;
        if (!_answers.TryGetValue(key, out var answers)) _answers.Add(key, answers = new Answers());
        (answers.Count, answers.LastAt) = (answers.Count + 1, world.Now);
        if (!answer.IsServed) answers.Failed++;
        answers.IsSlow |= answer.Latency.Milliseconds > job.Work.SloMs;
    }

    public void OnResult(DayJob job, JobStatus status)
    {
        // A crowd of this world sends no requests, which a real job would fail for.
        var hasPassed = job.Work.Kind == WorkKind.Crowd
            ? status.Slots.All(slot => slot.Outcome?.State == SlotState.Completed)
            : JobReport.Of(status).Conclusion == JobConclusion.Passed;
        if (_ended.Add(job)) _fates[job.Number] = _fates[job.Number] with { HasPassed = hasPassed };
    }

    /// <summary>Whether a step of this work has failed or missed its <c>slo</c> there.</summary>
    public bool WasBad(DayWork work, string datacenter, Instant since) => _answers.Any(one =>
        one.Key.Job.Work == work && one.Key.Datacenter == datacenter && one.Value.LastAt >= since
        && (one.Value.IsSlow || 100 * one.Value.Failed >= FailedPercentMin * one.Value.Count));

    /// <summary>Whether a neighbour has slowed down a load there.</summary>
    public bool WasStarved(string datacenter, Instant since) =>
        _starvedAt.TryGetValue(datacenter, out var at) && at >= since;

    private sealed class Answers
    {
        public long Count { get; set; }

        public long Failed { get; set; }

        public bool IsSlow { get; set; }

        public Instant LastAt { get; set; }
    }
}
