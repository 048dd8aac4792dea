using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Results;

/// <summary>A workload's numbers since its start. A newer report replaces an older one.</summary>
/// <param name="Requests">Requests that were sent and have ended, including errors and requests that a stop
/// cut off.</param>
/// <param name="Errors">Requests that failed, timed out or had an unexpected status.</param>
/// <param name="Dropped">Requests that were due but not sent.</param>
/// <param name="Succeeded">Latencies of responses with an expected status.</param>
/// <param name="ErrorKinds">Errors by kind, sorted by name; at most <see cref="JobLimits.ErrorKindsMax"/>.
/// Limits of the load generator are listed too; their requests count as dropped, not as errors.</param>
[Fingerprinted]
[Encoded]
public sealed partial record AttemptStats(
    [Field(1, Max = JobLimits.CountMax)] long Requests,
    [Field(2, Max = JobLimits.CountMax)] long Errors,
    [Field(3, Max = JobLimits.CountMax)] long Dropped,
    [Field(4, Max = JobLimits.BytesReceivedMax)] long BytesReceived,
    // Field 5 must not be used again.
    [Field(8, Presence.Optional)] LatencyHistogram Succeeded,
    [Field(6, CountMax = JobLimits.ErrorKindsMax, After = 13)] IReadOnlyList<ErrorCount> ErrorKinds)
    : RequestCounts
{
    public static readonly AttemptStats None = new(0, 0, 0, 0, LatencyHistogram.Empty, []);

    /// <summary>Latencies of responses with another status, and how long requests waited that timed out or
    /// broke off. Requests that got no connection have no latency.</summary>
    [Field(9)]
    public override LatencyHistogram Failed { get; init; } = LatencyHistogram.Empty;

    /// <summary>How late the load generator was in starting requests and reading responses.</summary>
    [Field(10)]
    public LatencyHistogram Lag { get; init; } = LatencyHistogram.Empty;

    /// <summary>How long it made load; a sum adds all parts.</summary>
    [Field(11)]
    public Duration Ran { get; init; }

    /// <summary>CPU time of its processes; null if it was not measured.</summary>
    [Field(12, Max = JobLimits.CountMax)]
    public long? CpuMilliseconds { get; init; }

    /// <summary>Peak memory of its processes together; null if it was not measured. A sum has the largest
    /// part.</summary>
    [Field(13, Max = ResourceFields.BytesMax)]
    public long? PeakMemoryBytes { get; init; }

    /// <summary>By step, in the order of the steps; empty for a workflow without steps.</summary>
    [Field(14, CountMax = JobLimits.StepsMax)]
    public IReadOnlyList<StepStats> Steps { get; init; } = [];

    /// <summary>The checks of the steps, in their order.</summary>
    [Field(15, CountMax = JobLimits.ChecksMax)]
    public IReadOnlyList<CheckCount> Checks { get; init; } = [];

    /// <summary>What happened when; empty if it was not recorded.</summary>
    [Field(16)]
    public Timeline Timeline { get; init; } = Timeline.Empty;

    /// <summary>What the workload tells about its load, sorted by text.</summary>
    [Field(17, CountMax = NoteCount.KindsMax)]
    public IReadOnlyList<NoteCount> Notes { get; init; } = [];

    /// <summary>The first failures of each step and kind of error.</summary>
    [Field(18, CountMax = FailureSample.CountMax)]
    public IReadOnlyList<FailureSample> Failures { get; init; } = [];

    /// <summary>How many numbers of runs it has used, or how many runs a load tool has made; null if it does
    /// not say. A sum has none.</summary>
    [Field(19, Max = JobLimits.CountMax)]
    public long? Runs { get; init; }

    /// <summary>Whether no run can begin after these <see cref="Runs"/>.</summary>
    [Field(20)]
    public bool IsLast { get; init; }

    /// <summary>Null if it was not measured, as by load tools.</summary>
    [Field(21)]
    public override TrafficStats? Traffic { get; init; }

    /// <summary>The steps that are not load, by role.</summary>
    [Field(22, CountMax = NonLoadStats.CountMax)]
    public IReadOnlyList<NonLoadStats> Apart { get; init; } = [];

    /// <summary>Null if it is unknown, as when a script decides the load.</summary>
    [Field(23)]
    public UnsentLoad? Unsent { get; init; }

    /// <summary>The own counters and trends of a script.</summary>
    [Field(24, CountMax = ScriptMetric.CountMax)]
    public IReadOnlyList<ScriptMetric> Metrics { get; init; } = [];

    /// <summary>The slowest requests that were traced.</summary>
    [Field(25, CountMax = TracedRequest.CountMax)]
    public IReadOnlyList<TracedRequest> Slowest { get; init; } = [];

    /// <summary>How many users it has just now; null if it does not say.</summary>
    [Field(26, Max = JobLimits.CountMax)]
    public long? Users { get; init; }

    /// <summary>When its load and its <see cref="Timeline"/> began; null if it does not say. A sum has the
    /// earliest part.</summary>
    [Field(27, Max = JobLimits.WallTimeMax)]
    public WallTime? Began { get; init; }

    /// <summary>Whether a script without requests has shown by its checks or its own metrics that it works.
    /// </summary>
    [Field(28)]
    public bool WorksWithoutRequests { get; init; }

    /// <summary>Null if they were not counted, as by some load tools.</summary>
    [Field(29)]
    public IterationStats? Iterations { get; init; }

    /// <summary>For how long its guard has warned or throttled it.</summary>
    [Field(30, CountMax = GuardTime.CountMax)]
    public IReadOnlyList<GuardTime> Guarded { get; init; } = [];

    /// <summary>Its long and its open waits.</summary>
    [Field(31, CountMax = WaitStats.CountMax)]
    public IReadOnlyList<WaitStats> Waits { get; init; } = [];

    /// <summary>Its timed groups, and its pages with their assets. Each pass counts like one request, and is
    /// in no other number.</summary>
    [Field(32, CountMax = JobLimits.StepsMax)]
    public IReadOnlyList<StepStats> Groups { get; init; } = [];

    /// <summary>The slowest assets, and those that fail most.</summary>
    [Field(33, CountMax = 2 * AssetStats.KeptMax)]
    public IReadOnlyList<AssetStats> Assets { get; init; } = [];

    /// <summary>One for each name of a stage, also before the load comes to it.</summary>
    [Field(34, CountMax = NamedStages.CountMax + 1)]
    public IReadOnlyList<StageCounts> Stages { get; init; } = [];

    /// <summary>How many requests have a latency.</summary>
    public long Timed => Succeeded.Count + Failed.Count;

    /// <summary>The sum of many parts. Everything is exact, in any order, except for the peak.</summary>
    public static AttemptStats Sum(IEnumerable<AttemptStats> parts) => parts.Aggregate(None, (sum, part) =>
    {
        var both = Plus(sum, part).With(part) with { Iterations = IterationStats.Merge(sum, part) };
        Invariant.Holds(both.Timed == sum.Timed + part.Timed);
        Invariant.Holds(both.Lag.Count == sum.Lag.Count + part.Lag.Count);
        Invariant.Holds(both.Iterations is not { } all
            || all.Begun == (sum.Iterations?.Begun ?? 0) + (part.Iterations?.Begun ?? 0));
        return both;
    });

    /// <summary>The same steps as ones that are not load, so that they change no sum of the load.</summary>
    public AttemptStats AsApart(StepRole role) => None with
    {
        Apart = NonLoadStats.Merge(Apart, [new NonLoadStats(role, Steps, Checks, ErrorKinds)]),
        Notes = Notes,
        Failures = Failures,
    };

    /// <summary>Only the counts, without latencies and error kinds.</summary>
    public AttemptStats WithoutDetails() =>
        new(Requests, Errors, Dropped, BytesReceived, LatencyHistogram.Empty, [])
        {
            Ran = Ran,
            CpuMilliseconds = CpuMilliseconds,
            PeakMemoryBytes = PeakMemoryBytes,
            Unsent = Unsent,
            Guarded = Guarded,
            Iterations = Iterations is null ? null : Iterations with { Scenarios = [], Backlogs = [] },
            WorksWithoutRequests = WorksWithoutRequests,
        };

    /// <summary>The same with wider latency buckets, and with no latencies in the timeline.</summary>
    public AttemptStats Coarser(int times) => Coarser(this, times).WithShortTimeline()
        .WithSteps(step => Coarser(step, times)) with
    {
        Lag = Lag.Coarser(times),
        Waits = [.. Waits.Select(one => one.Coarser(times))],
        Metrics = [.. Metrics.Select(one => one with { Values = one.Values.Coarser(times) })],
    };

    /// <summary>With wider buckets for the phases of steps, which can be most of its size.</summary>
    public AttemptStats WithCoarserStepPhases(int times) => WithSteps(step => step.WithCoarserPhases(times));

    /// <summary>With phases, statuses and connections only for all steps together.</summary>
    /// <param name="judging">The steps whose phases these are about keep theirs.</param>
    public AttemptStats WithoutStepTraffic(IReadOnlyList<Threshold> judging) => WithSteps(step =>
        judging.Any(one => one.Phase is not null && one.Step == step.Name)
            ? step
            : step with { Traffic = null });

    /// <summary>Without latencies in the timeline, which are most of its size.</summary>
    public AttemptStats WithShortTimeline() =>
        WithoutStepTimelines() with { Timeline = Timeline.WithoutLatencies() };

    public AttemptStats WithoutStepTimelines() => WithSteps(step => step with { Timeline = Timeline.Empty });

    /// <summary>Only what concerns all steps and the whole time.</summary>
    public AttemptStats WithoutParts() => this with
    {
        Steps = [],
        Groups = [],
        Stages = [],
        Checks = [],
        Timeline = Timeline.Empty,
        Notes = [],
        Failures = [],
        Apart = [],
        Metrics = [],
        Slowest = [],
        Assets = [],
        Waits = [],
    };

    /// <summary>The same with its waits, because the verdict needs them.</summary>
    public AttemptStats WithOnlyTotals() => WithoutParts() with { Waits = Waits };

    /// <summary>Adds what <see cref="WithoutParts"/> leaves out.</summary>
    internal AttemptStats WithPartsOf(AttemptStats other) => this with
    {
        Steps = StepStats.Merge(Steps, other.Steps),
        Groups = StepStats.Merge(Groups, other.Groups),
        Stages = StageCounts.Merge(Stages, other.Stages),
        Checks = CheckCount.Merge(Checks, other.Checks),
        Timeline = Timeline.Merge(other.Timeline),
        Notes = other.Notes.Count == 0 ? Notes : NoteCount.Merge(Notes, other.Notes),
        Failures = FailureSample.Merge(Failures, other.Failures),
        Apart = NonLoadStats.Merge(Apart, other.Apart),
        Metrics = ScriptMetric.Merge(Metrics, other.Metrics),
        Slowest = other.Slowest.Count == 0 ? Slowest : TracedRequest.Slowest([.. Slowest, .. other.Slowest]),
        Assets = other.Assets.Count == 0 ? Assets : AssetStats.KeepWorst([.. Assets, .. other.Assets]),
        Waits = WaitStats.Merge(Waits, other.Waits),
    };

    /// <summary>With at most so many samples of failures.</summary>
    public AttemptStats WithFailuresUpTo(int countMax) =>
        this with { Failures = FailureSample.Earliest(Failures, countMax) };

    private AttemptStats WithSteps(Func<StepStats, StepStats> change) => this with
    {
        Steps = [.. Steps.Select(change)],
        Groups = [.. Groups.Select(change)],
        Stages = [.. Stages.Select(stage => stage with { Steps = [.. stage.Steps.Select(change)] })],
        Apart = [.. Apart.Select(apart => apart with { Steps = [.. apart.Steps.Select(change)] })],
    };

    // Adds all but the request counts.
    private AttemptStats With(AttemptStats other) => WithPartsOf(other) with
    {
        Dropped = Dropped + other.Dropped,
        ErrorKinds = MergeKinds(ErrorKinds, other.ErrorKinds),
        Lag = Lag.Merge(other.Lag),
        Ran = Ran + other.Ran,
        CpuMilliseconds =
            (CpuMilliseconds + other.CpuMilliseconds) ?? CpuMilliseconds ?? other.CpuMilliseconds,
        PeakMemoryBytes = PeakMemoryBytes > other.PeakMemoryBytes
            ? PeakMemoryBytes
            : other.PeakMemoryBytes ?? PeakMemoryBytes,
        Unsent = UnsentLoad.Merge(Unsent, other.Unsent),
        Guarded = GuardTime.Merge(Guarded, other.Guarded),
        Users = (Users + other.Users) ?? Users ?? other.Users,
        Began = Began < other.Began ? Began : other.Began ?? Began,
        WorksWithoutRequests = WorksWithoutRequests || other.WorksWithoutRequests,
    };

    // Beyond the limit, the first kinds by name stay and the rest is summed. So the result does not depend on
    // the merge order.
    internal static List<ErrorCount> MergeKinds(IReadOnlyList<ErrorCount> a, IReadOnlyList<ErrorCount> b)
    {
        var sums = new SortedMap<string, long>();
        foreach (var kind in a.Concat(b)) Add(sums, kind.Kind, kind.Count);
        if (sums.Count > JobLimits.ErrorKindsMax)
        {
            var surplus = sums.Where(s => s.Key != OtherKind).Skip(JobLimits.ErrorKindsMax - 1).ToList();
            foreach (var (kind, count) in surplus)
            {
                sums.Remove(kind);
                Add(sums, OtherKind, count);
            }
        }

        Invariant.Holds(sums.Count <= JobLimits.ErrorKindsMax);
        return [.. sums.Select(s => new ErrorCount(s.Key, s.Value))];
    }

    // Sums of invalid counts could overflow, so they stop at the maximum.
    private static void Add(SortedMap<string, long> sums, string kind, long count)
    {
        var sum = sums.GetValueOrDefault(kind);
        sums[kind] = sum + Math.Min(count, long.MaxValue - sum);
    }

    private const string OtherKind = "other";

    private void AfterRead(ref FieldReader reader)
    {
        if (Errors > Requests)
            reader.Fail($"errors is {Errors}; at most the {Requests} requests are allowed");
        if ((Int128)Succeeded.Count + Failed.Count > Requests)
            reader.Fail($"there are more latencies than the {Requests} requests");
        for (var i = 1; i < ErrorKinds.Count; i++)
        {
            if (string.CompareOrdinal(ErrorKinds[i - 1].Kind, ErrorKinds[i].Kind) >= 0)
                reader.Fail($"errorKinds[{i}] is out of order");
        }

        if (Waits.Sum(one => one.Count) > JobLimits.CountMax) reader.Fail("there are too many waits");
        CheckSums(ref reader, Steps, Checks);
        CheckSums(ref reader, Groups, []);
    }

    // Sums over a whole job must fit 64 bits.
    internal static void CheckSums(
        ref FieldReader reader, IReadOnlyList<StepStats> steps, IReadOnlyList<CheckCount> checks)
    {
        if (steps.Sum(step => step.Requests) > JobLimits.CountMax)
            reader.Fail("steps have too many requests");
        if (checks.Sum(check => check.Passed) > JobLimits.CountMax
            || checks.Sum(check => check.Failed) > JobLimits.CountMax)
            reader.Fail("checks have too large counts");
    }
}

[Encoded]
public sealed partial record ErrorCount(
    [Field(1, Max = JobLimits.NameLengthMax)] string Kind,
    [Field(2, Min = 1, Max = JobLimits.CountMax)] long Count)
{
    internal bool IsAboutRows => SaysNoRowLeft(Kind);

    /// <summary>Whether a kind of error says that a data file had no row left.</summary>
    internal static bool SaysNoRowLeft(string kind) =>
        kind.StartsWith(DataSpec.NoRowLeftIn, StringComparison.Ordinal);
}
