using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>The results of a run of the study.</summary>
/// <param name="OverheadP50Ms">Median time from submission to result, without the job's own duration.</param>
/// <param name="OverheadP95Ms">95th percentile of the same.</param>
/// <param name="RttP50Ms">Median round trip to the datacenters of the jobs, without jitter.</param>
/// <param name="LoadVariation">Coefficient of variation of the datacenters' mean utilization, while jobs
/// arrive.</param>
/// <param name="Failover">Time from a datacenter's failure to the last job that was sent there; null without
/// a failure.</param>
/// <param name="MoveRate">Share of decisions that differ from the last one for the same class of jobs at the
/// same gate.</param>
/// <param name="SwitchRate">Share of decisions that changed the incumbent; null without incumbents.</param>
/// <param name="DetourRate">Share of decisions that avoided a full incumbent for one job; null without
/// incumbents.</param>
/// <param name="SpillRate">Share of decisions that left a full datacenter for one job.</param>
/// <param name="Lost">Jobs that ended without completing.</param>
/// <param name="AffectedShares">Share of jobs that were sent to the affected datacenter, in each third of the
/// run.</param>
public sealed record StudyMeasures(
    double OverheadP50Ms,
    double OverheadP95Ms,
    double RttP50Ms,
    double LoadVariation,
    Duration? Failover,
    double MoveRate,
    double? SwitchRate,
    double? DetourRate,
    double SpillRate,
    int Lost,
    IReadOnlyList<double> AffectedShares)
{
    /// <summary>Mean time from submission to result, without the job's own duration.</summary>
    public double OverheadMeanMs { get; init; }

    /// <summary>Jobs that were still open long after all others had ended.</summary>
    public int Stuck { get; init; }

    /// <summary>Number of switches by reason.</summary>
    public IReadOnlyList<(RoutingReason Reason, int Count)> Switches { get; init; } = [];
}

/// <summary>Records the events of a run.</summary>
internal sealed class StudyLog(StudyModel model)
{
    private readonly List<double> _overheadsMs = [];
    private readonly List<int> _rttsMs = [];
    private readonly double[] _coreSeconds = new double[StudyModel.Places.Count];
    private readonly Dictionary<(int Gate, int Cores), int> _last = [];
    private readonly SortedDictionary<RoutingReason, int> _switches = [];
    private readonly int[] _routedIn = new int[3];
    private readonly int[] _affectedIn = new int[3];
    private int _decisions;
    private int _moves;
    private int _detours;
    private int _spills;
    private int _lost;
    private Instant? _lastToDead;

    private bool Dies => model.Scenario == RoutingScenario.Failing;

    /// <summary>A gate chose the first datacenter of a job.</summary>
    public void Routed(StudyJob job, int place, TelemetryEvent.JobRouted decision)
    {
        _decisions++;
        if (_last.TryGetValue((job.Gate, job.Cores), out var last) && last != place) _moves++;
        _last[(job.Gate, job.Cores)] = place;
        if (decision.Spilled.Count > 0) _spills++;
        if (decision.Reason == RoutingReason.FullDetour) _detours++;
        if (RoutingReasons.IsSwitch(decision.Reason))
            _switches[decision.Reason] = _switches.GetValueOrDefault(decision.Reason) + 1;
        var third = job.At < model.ChangeAt ? 0 : job.At < model.HealAt ? 1 : 2;
        _routedIn[third]++;
        if (place != StudyModel.Affected) return;
        _affectedIn[third]++;
        if (Dies && third > 0) _lastToDead = job.At;
    }

    /// <summary>Cores of a datacenter were in use during this time.</summary>
    public void Held(int place, int cores, Instant since, Instant until)
    {
        var from = Instant.Later(since, StudyModel.FirstArrival);
        var held = Instant.Sooner(until, model.LastArrival) - from;
        if (held > Duration.Zero) _coreSeconds[place] += cores * (held.Nanoseconds / 1e9);
    }

    public void Completed(StudyJob job, int place, Instant now)
    {
        _overheadsMs.Add((now - job.At - job.Duration).Nanoseconds / 1e6);
        _rttsMs.Add(StudyModel.RttMs(job.Gate, place));
    }

    public void Lost() => _lost++;

    public StudyMeasures Measures(RoutingPolicy policy)
    {
        _overheadsMs.Sort();
        _rttsMs.Sort();
        return new StudyMeasures(
            Quantile(_overheadsMs, 50),
            Quantile(_overheadsMs, 95),
            Quantile(_rttsMs, 50),
            LoadVariation(),
            Dies ? (_lastToDead ?? model.ChangeAt) - model.ChangeAt : null,
            Part(_moves, _decisions),
            policy == RoutingPolicy.Ours ? Part(_switches.Values.Sum(), _decisions) : null,
            policy == RoutingPolicy.Ours ? Part(_detours, _decisions) : null,
            Part(_spills, _decisions),
            _lost,
            [.. _affectedIn.Select((count, third) => Part(count, _routedIn[third]))])
        {
            OverheadMeanMs = _overheadsMs.Average(),
            Switches = [.. _switches.Select(entry => (entry.Key, entry.Value))],
        };
    }

    private double LoadVariation()
    {
        var span = (model.LastArrival - StudyModel.FirstArrival).Nanoseconds / 1e9;
        var loads = StudyModel.Places
            .Select((_, i) => (Load: _coreSeconds[i] / (model.CoresOf(i) * span), i))
            .Where(load => !Dies || load.i != StudyModel.Affected)
            .Select(load => load.Load)
            .ToList();
        var mean = loads.Average();
        return Math.Sqrt(loads.Average(load => (load - mean) * (load - mean))) / mean;
    }

    private static double Part(int count, int of) => of == 0 ? 0 : (double)count / of;

    private static T Quantile<T>(List<T> sorted, int percent) =>
        sorted[Math.Max(0, ((sorted.Count * percent) + 99) / 100 - 1)];
}
