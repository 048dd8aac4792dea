using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Tests.Core.Results.Baselines;

/// <summary>What is wrong with a target in one run.</summary>
public enum Damage { None, Slower, SlowOutage, ErrorOutage, SteadyErrors, SlowStep, SlowTail, SlowStage }

/// <summary>A job and a target, drawn from a seed, of which runs are computed request by request.</summary>
/// <remarks>Targets have random latencies, wander from second to second, stall, fail now and then, and can
/// get slower with the load.</remarks>
internal sealed class GeneratedRun
{
    private const double Nanoseconds = 1e9;

    private readonly JobSpec _job;
    private readonly double[] _medians;
    private readonly double _spread;
    private readonly double _wander;
    private readonly double _stallsPerSecond;
    private readonly double _errors;

    public GeneratedRun(int seed, bool hasStages)
    {
        var random = new Random(seed);
        var (seconds, rate) = (Pick(random, 10, 15, 30, 60), Pick(random, 20, 50, 100));
        _medians =
            [.. Enumerable.Range(0, Pick(random, 2, 3, 6)).Select(_ => Pick(random, 5.0, 20, 80, 200))];
        (_spread, _wander) = (Pick(random, 0.02, 0.2, 0.5), Pick(random, 0, 0.02, 0.05));
        (_stallsPerSecond, _errors) = (Pick(random, 0, 0.02, 0.1), Pick(random, 0, 0, 0.002, 0.01));
        var stage = Math.Max(10, seconds / 3);
        var load = !hasStages ? $"'rate': {rate}, 'duration': {seconds}"
            : $"'stages': [{string.Join(", ", ((int[])[rate, rate, rate * 3]).Select(level =>
                $"{{ 'duration': {stage}, 'rate': {level} }}"))}]";
        var steps = _medians.Select((_, i) => $"{{ 'name': 's{i}', 'url': 'http://h/' }}");
        var file = $"{{ 'name': 'j', 'workflows': [{{ 'name': 'w', 'kind': 'http', {load}, "
            + $"'steps': [{string.Join(", ", steps)}] }}] }}";
        _job = JobSpecReader.Read(Encoding.UTF8.GetBytes(file.Replace('\'', '"')), null, [])!;
    }

    private WorkflowSpec Workflow => _job.Workflows[0];

    private double Seconds => Workflow.Duration.Nanoseconds / Nanoseconds;

    public ReportJson Run(int seed, Damage damage)
    {
        var random = new Random(seed);
        var timeline = new TimelineRecorder(new WallTime(1_800_000_000_000 + random.Next(1000)));
        var steps =
            _medians.Select(_ => (Good: new HistogramRecorder(), Bad: new HistogramRecorder())).ToList();
        var (levels, stalls) = (Levels(random), Stalls(random));
        var ends = new List<(long At, long Latency, bool IsError)>();
        for (var run = 0L; DueAt(run) is var at && at < Seconds; run++)
        {
            for (var step = 0; step < steps.Count; step++)
            {
                var (ms, isError) = Answer(random, damage, step, at);
                var stalled = stalls.Sum(one => one.From <= at && at < one.To ? one.To - at : 0);
                var latency = (long)((ms * levels[(int)at] * 1e6) + (stalled * Nanoseconds));
                (isError ? steps[step].Bad : steps[step].Good).Record(latency);
                ends.Add(((long)(at * Nanoseconds) + latency, latency, isError));
            }
        }

        foreach (var (at, latency, isError) in ends.OrderBy(end => end.At))
            timeline.Request(at, isError, latency);
        var stats = AttemptStats.Sum(
            steps.Select((step, i) => StatsOf(i, step.Good.ToHistogram(), step.Bad.ToHistogram())));
        return ReportOf(
            stats with { Timeline = timeline.ToTimeline(ends.Max(end => end.At)), Ran = Workflow.Duration });
    }

    private static T Pick<T>(Random random, params T[] values) => values[random.Next(values.Length)];

    private static double Normal(Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());

    private static AttemptStats StatsOf(int step, LatencyHistogram good, LatencyHistogram bad) =>
        new(good.Count + bad.Count, bad.Count, 0, 0, good, [])
        {
            Failed = bad,
            Steps = [new StepStats($"s{step}", good.Count + bad.Count, bad.Count, 0, good, bad)],
        };

    private double DueAt(long run) => Workflow.Stages.Count == 0
        ? run / (double)Workflow.Rate!.Value.Number
        : new LoadCurve(Workflow.Stages).DueAt(run)?.Nanoseconds / Nanoseconds ?? double.MaxValue;

    private (double Ms, bool IsError) Answer(Random random, Damage damage, int step, double at)
    {
        var place = at / Seconds;
        var load = Workflow.Stages.Count > 0 ? 1 + Math.Max(0, (place * 3) - 2) * 4 : 1;
        var factor = damage switch
        {
            Damage.Slower => 1.5,
            Damage.SlowOutage when place > 0.75 => 20,
            Damage.SlowStep when step == 1 => 2,
            Damage.SlowTail when random.NextDouble() < 0.2 => 10,
            Damage.SlowStage when place is > 1 / 3.0 and < 2 / 3.0 => 2,
            _ => 1,
        };
        var errors = damage == Damage.SteadyErrors ? 0.08
            : damage == Damage.ErrorOutage && place is > 0.5 and < 0.6 ? 1
            : _errors;
        var ms = _medians[step] * Math.Exp(_spread * Normal(random)) * load * factor;
        return (ms, random.NextDouble() < errors);
    }

    // A slow second is often followed by another.
    private double[] Levels(Random random)
    {
        var (levels, level) = (new double[(int)Seconds + 1], Normal(random));
        for (var i = 0; i < levels.Length; i++)
            levels[i] = Math.Exp(_wander * (level = (0.6 * level) + (0.8 * Normal(random))));
        return levels;
    }

    private List<(double From, double To)> Stalls(Random random) =>
    [
        .. Enumerable.Range(0, (int)Seconds).Where(_ => random.NextDouble() < _stallsPerSecond)
            .Select(second => second + random.NextDouble())
            .Select(from => (from, from + 0.05 + (0.2 * random.NextDouble()))),
    ];

    private ReportJson ReportOf(AttemptStats stats)
    {
        var attempt = new AttemptOutcome(AttemptState.Completed, "", 0, stats, default);
        var outcome = new SlotOutcome(SlotState.Completed, "", [new WorkflowResult(0, 1, "worker", attempt)]);
        var slot = new SlotStatus(0, "dc", SlotPhase.Reported, "", outcome, []);
        return ReportJson.Of(new JobStatus(default, _job, JobState.Completed, "", 1, default, null, [slot]));
    }
}
