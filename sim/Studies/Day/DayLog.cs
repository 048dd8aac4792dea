using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>What a day has cost its users. All of it is the world's truth, and less is better.</summary>
/// <param name="DoubleLoads">Jobs whose load was sent twice.</param>
/// <param name="Spoiled">Jobs that ran on a worker whose memory another job had filled.</param>
/// <param name="InBadDatacenter">Jobs that began in a datacenter which their target treated worse.</param>
/// <param name="WaitedSeconds">Of the jobs that waited for cores.</param>
/// <param name="LostSeconds">Planned load that was never sent, of jobs without a leak.</param>
/// <param name="DelaySeconds">Of the other jobs: from submission to load, and from load to result.</param>
/// <param name="FalseAlarms">What was blamed, throttled or killed without cause.</param>
public sealed record DayMeasures(
    int Jobs,
    int DoubleLoads,
    int Spoiled,
    int InBadDatacenter,
    double WaitedSeconds,
    double LostSeconds,
    double DelaySeconds,
    IReadOnlyList<string> FalseAlarms);

/// <summary>Records what happens to the jobs of a day.</summary>
internal sealed class DayLog(DayWorld world)
{
    // No trouble of the day delays a start for so long.
    private static readonly Duration WaitMin = Duration.FromSeconds(15);

    // The cluster may go on to blame a datacenter for so long after its trouble.
    private static readonly Duration BlameMax = Duration.FromMinutes(40);

    private readonly Dictionary<DayJob, Run> _runs = [];
    private readonly HashSet<DayJob> _doubled = [];
    private readonly HashSet<DayJob> _spoiled = [];
    private readonly SortedSet<string> _falseAlarms = new(StringComparer.Ordinal);

    /// <summary>Whether every job has its result.</summary>
    public bool IsWhole => _runs.Values.Count(run => run.ResultAt is not null) == world.Plan.Jobs.Count;

    public bool HasBegun(DayJob job) => _runs.ContainsKey(job);

    public void Begin(DayLoad load)
    {
        var (job, id) = (load.Job, load.Attempt.Slot.Job);
        _runs.TryAdd(job, new Run(id, world.Now, world.Plan.IsBadFor(job, load.Datacenter, world.Now)));
        if (_runs[job].Id != id) _doubled.Add(job);
    }

    public void End(DayLoad load, bool isWhole)
    {
        var run = _runs[load.Job];
        if (run.Id != load.Attempt.Slot.Job) return;
        (run.Made, run.EndedAt) = (isWhole ? load.Job.Length : run.Made + load.Age, world.Now);
    }

    public void OnResult(JobId id) =>
        _runs.Values.FirstOrDefault(run => run.Id == id)?.ResultAt ??= world.Now;

    public void Spoil(IEnumerable<DayJob> jobs) => _spoiled.UnionWith(jobs.Where(job => !job.Leaks));

    /// <summary>A guard has throttled or killed the workload.</summary>
    public void OnGuarded(DayLoad load)
    {
        if (!load.Job.Leaks) _falseAlarms.Add($"a guard acts on {load.Job.Name} of {load.Job.Team}");
    }

    /// <summary>A gate says that the datacenter is bad for a host, or, without one, that it delays jobs.
    /// </summary>
    public void OnBlamed(string datacenter, string? host)
    {
        var now = world.Now;
        if (world.Plan.Troubles.Any(one => (one.Datacenter, one.Host) == (datacenter, host)
            && one.From <= now && now < one.Until + BlameMax)) return;
        var hour = (now - Instant.Zero).Milliseconds / 3_600_000;
        _falseAlarms.Add($"{datacenter} is blamed for {host ?? "a delay"} in hour {hour}");
    }

    public DayMeasures Measure()
    {
        var (waited, delay, lost) = (Duration.Zero, Duration.Zero, Duration.Zero);
        foreach (var job in world.Plan.Jobs)
        {
            var run = _runs.GetValueOrDefault(job);
            if (!job.Leaks) lost += Duration.Longer(job.Length - (run?.Made ?? Duration.Zero), Duration.Zero);
            if (run is null) continue;
            var before = run.BeganAt - job.At;
            if (before >= WaitMin) waited += before;
            // A job that has lost its worker for good ends when that is known.
            else if (run.Made == job.Length) delay += before + (run.ResultAt - run.EndedAt ?? Duration.Zero);
        }

        return new DayMeasures(
            world.Plan.Jobs.Count, _doubled.Count, _spoiled.Count, _runs.Values.Count(run => run.IsBad),
            waited.Milliseconds / 1e3, lost.Milliseconds / 1e3, delay.Milliseconds / 1e3, [.. _falseAlarms]);
    }

    private sealed record Run(JobId Id, Instant BeganAt, bool IsBad)
    {
        public Duration Made { get; set; }

        public Instant EndedAt { get; set; }

        public Instant? ResultAt { get; set; }
    }
}
