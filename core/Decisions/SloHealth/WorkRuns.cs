using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>What the last jobs of a work suggest for a datacenter. It is a guess, and blames nobody.
/// </summary>
public enum HintKind : byte
{
    /// <summary>The work has not been bad lately, or has been as bad in two datacenters, and no better since.
    /// </summary>
    None,

    /// <summary>It was bad in another one, and last did better here.</summary>
    Better,

    /// <summary>It was bad in another one, and has not run here.</summary>
    Untried,

    /// <summary>It was as bad here as anywhere, and can do better.</summary>
    Bad,
}

public readonly record struct WorkHint(HintKind Kind)
{
    /// <summary>For a bad one: whether it failed. Otherwise it missed its <c>slo</c>.</summary>
    public bool HasFailed { get; init; }

    public Duration Age { get; init; }
}

/// <summary>The last run of each work in each datacenter. Jobs with the same requests and the same load are
/// the same work, whatever their build.</summary>
[Fingerprinted]
internal sealed partial class WorkRuns(SloConfig config)
{
    /// <summary>For so long a run says where a guess may lead.</summary>
    public static readonly Duration KeptFor = Duration.FromMinutes(180);

    // The longer two bad runs are apart, the likelier are two red builds.
    private static readonly Duration AgainWithin = Duration.FromMinutes(60);

    private readonly SortedMap<long, List<Run>> _works = [];

    public int Count => _works.Count;

    public bool IsEmpty(Instant now) => !ListAll(now).Any();

    /// <summary>Takes a run, and returns what it proves. Null if it is no news.</summary>
    public List<(string Datacenter, RequestFinding Evidence)>? Add(SharedRun told, Instant now)
    {
        var work = told.Requests[0].Work;
        var run = new Run(
            told.Job, told.Datacenter, [.. told.Requests.Select(one => new Measurement(one, now))],
            told.Requests.Max(one => RequestComparison.Grade(one, config)));
        var runs = List(work, now);
        var before = runs.Find(one => one.Datacenter == run.Datacenter);
        if (before?.Job == run.Job || before?.Until > run.Until || now - run.Until >= KeptFor) return null;

        var from = run.Requests.Min(one => one.From);
        run = run with { IsCrowded = before?.Until > from + ((run.Until - from) / 2) };
        runs.RemoveAll(one => one.Datacenter == run.Datacenter);
        // Among many runs at once, some differ by chance. Their batches are compared instead.
        List<(string, RequestFinding)> evidence = run.IsCrowded
            ? []
            : [.. runs.Where(one => !one.IsCrowded).SelectMany(other => Compare(run, before, other, now))];
        _works[work] = [.. runs, run];
        if (_works.Count > SloLimits.WorksMax) _works.Remove(_works.MinBy(one => one.Value[^1].Until).Key);
        return evidence;
    }

    public WorkHint GetHint(long work, string datacenter, Instant now)
    {
        var runs = List(work, now);
        var worst = runs.Where(one =>
            one.Grade > RequestGrade.Well && now - one.Until < LatencyComparisons.HoldsFor)
            .GroupBy(one => one.Grade).MaxBy(same => same.Key)?.ToList();
        if (worst?.MinBy(one => one.Until) is not { } first) return default;
        // Two bad runs may be one red build, unless the work has done better since the first.
        if (worst.Count > 1 && !runs.Exists(one => one.Grade < first.Grade && one.Until > first.Until))
            return default;
        if (worst.Find(one => one.Datacenter == datacenter) is { } bad)
            return new(HintKind.Bad) { HasFailed = bad.Grade == RequestGrade.Failing, Age = now - bad.Until };
        return runs.Find(one => one.Datacenter == datacenter) is not { } own ? new(HintKind.Untried)
            : own.Grade < first.Grade ? new(HintKind.Better)
            : default;
    }

    /// <summary>What the other gates should know. Works that were bad somewhere come first.</summary>
    public IEnumerable<SharedRun> Share(Instant now) =>
        from run in _works.Keys.Select(work => List(work, now)).Where(runs => runs.Count > 0)
            .OrderByDescending(runs => (runs.Exists(one => one.Grade > RequestGrade.Well), runs[^1].Until))
            .SelectMany(runs => runs).Take(SloLimits.SharedRunsMax)
        select new SharedRun(run.Job, run.Datacenter, [.. run.Requests.Select(one => one.GetLatency(now))]);

    private IEnumerable<(string, RequestFinding)> Compare(Run run, Run? before, Run other, Instant now)
    {
        foreach (var own in run.Requests)
        {
            if (other.Find(own.Request) is not { } there) continue;
            var isSameTime = BeganTogether(own, there, isOneJob: run.Job == other.Job);
            if (isSameTime && IsWorse(there, own)) yield return (other.Datacenter, new(there, own.Latency));
            if (IsWorse(own, there)
                && (isSameTime || IsBadAgain(run, before?.Find(own.Request), there, own, now)))
                yield return (run.Datacenter, new(own, there.Latency));
        }
    }

    // Two runs of a work then meet the same target, although a bad datacenter may end earlier.
    private static bool BeganTogether(Measurement a, Measurement b, bool isOneJob)
    {
        var apart = Instant.Later(a.From, b.From) - Instant.Sooner(a.From, b.From);
        var length = Duration.Shorter(a.Length, b.Length);
        // Two very short jobs may have run one after the other.
        return apart <= Duration.Longer(Measurement.Blur, length / 25) && (isOneJob || apart <= length / 4);
    }

    /// <summary>Whether a request was bad here, then good elsewhere, and then bad here again.</summary>
    private bool IsBadAgain(Run run, Measurement? first, Measurement good, Measurement again, Instant now) =>
        first is not null && good.Follows(first) && again.Follows(good)
            && again.From - first.Until < AgainWithin
        && IsWorse(first, good)
        // A script can take its load from a variable, which is no part of its name.
        && (again.Latency.Script is null || 2 * good.Latency.Samples >= again.Latency.Samples)
        && !ListAll(now).Any(other => other.Until > first.Until && Contradicts(other, run.Datacenter, again));

    /// <summary>Whether another job found the target well in this datacenter, or as bad in another one.
    /// </summary>
    private bool Contradicts(Run other, string datacenter, Measurement bad)
    {
        var grade = RequestComparison.Grade(bad.Latency, config);
        var judged = other.Requests.FindAll(one =>
            one.Target == bad.Target && (grade == RequestGrade.Failing || !one.Latency.Target.IsNone));
        return judged.Count > 0 && (other.Datacenter == datacenter)
            != judged.Exists(one => RequestComparison.Grade(one.Latency, config) >= grade);
    }

    private bool IsWorse(Measurement own, Measurement other) =>
        RequestComparison.Of(own.Latency, other.Latency, config).IsWorse;

    private List<Run> List(long work, Instant now) =>
        _works.GetValueOrDefault(work)?.FindAll(run => now - run.Until < KeptFor) ?? [];

    private IEnumerable<Run> ListAll(Instant now) =>
        _works.Values.SelectMany(runs => runs).Where(run => now - run.Until < KeptFor);

    /// <param name="Grade">Of its worst request.</param>
    [Fingerprinted]
    private sealed partial record Run(
        JobId Job, string Datacenter, List<Measurement> Requests, RequestGrade Grade)
    {
        public Instant Until { get; } = Requests.Max(one => one.Until);

        /// <summary>Whether the last run of its work there was still running for most of its time.</summary>
        public bool IsCrowded { get; init; }

        public Measurement? Find(string request) => Requests.Find(one => one.Request == request);
    }
}
