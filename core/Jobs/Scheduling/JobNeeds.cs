using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>The cores that the workflows of a job need in one datacenter, and when.</summary>
public sealed class JobNeeds : ICoreDemand
{
    private readonly (IReadOnlyList<int> DependsOn, Duration Pause, int Part)[] _links;

    // The workflows that run when the job uses most cores.
    private readonly IReadOnlyList<CoreNeed> _peak;

    public JobNeeds(IReadOnlyList<WorkflowSpec> workflows)
    {
        _links = [.. workflows.Select(one => (one.DependsOn, one.Pause ?? Duration.Zero, one.Part.Index))];
        All =
            [.. workflows.Select((one, i) => CoreNeed.Of(one) with { Workflow = i, Length = LengthOf(one) })];
        var ends = JobShape.EndsOf(workflows, LengthOf);
        Length = ends.Max();
        InOrder = [.. All.OrderBy(StartOf).ThenByDescending(need => need.Cores)];
        Whole = [.. InOrder.Where(need => _links[need.Workflow].Part == 0)];
        First = [.. Whole.Where(need => workflows[need.Workflow].IsFirst)];
        PeakAfter = FindPeak(Whole.SelectMany(need => new[]
        {
            (StartOf(need), need.Cores * (long)need.Workers),
            (ends[need.Workflow], -need.Cores * (long)need.Workers),
        }));
        _peak =
        [
            .. Whole.Where(need => StartOf(need) <= PeakAfter && PeakAfter < ends[need.Workflow])
                .OrderByDescending(need => need.Cores),
        ];
        Shape = Whole.Aggregate(0UL, (hash, need) => Whole.Count == 1
            ? Mix(hash, need.Cores, need.Workers)
            : Mix(hash, need.Cores, need.Workers, need.Length.Nanoseconds, StartOf(need).Nanoseconds));

        Duration StartOf(CoreNeed need) => ends[need.Workflow] - need.Length;
    }

    /// <summary>One for each workflow and each part of one, in the job's order.</summary>
    public IReadOnlyList<CoreNeed> All { get; }

    /// <summary>The same by their planned starts. The largest comes first, because a small workflow could
    /// take cores of the only worker that is large enough for it.</summary>
    public IReadOnlyList<CoreNeed> InOrder { get; }

    /// <summary>The same without the later parts of a workflow, which start with its first part.</summary>
    public IReadOnlyList<CoreNeed> Whole { get; }

    /// <summary>The workflows that depend on none.</summary>
    public IReadOnlyList<CoreNeed> First { get; }

    /// <summary>From its start to its end, if no workflow waits.</summary>
    public Duration Length { get; }

    /// <summary>Of two jobs with one shape, the shorter fits wherever the longer does.</summary>
    public ulong Shape { get; }

    public Duration PeakAfter { get; }

    public int CoresAtPeak => (int)Math.Min(CoreNeed.CountCores(_peak), CapacityLimits.CoresMax);

    /// <summary>What the job begins with on such workers: its first workflows, or only one of them if they
    /// never fit together.</summary>
    /// <param name="sizes">The cores of each worker, largest first; null if unknown.</param>
    public IReadOnlyList<CoreNeed> GetBeginning(IEnumerable<int>? sizes) =>
        First.Count == 1 || sizes is null || FitOn(First, sizes) ? First : [First.MinBy(one => one.Workflow)];

    /// <summary>When the workflow becomes ready, if the others end at these times.</summary>
    /// <param name="ends">Null for one that has ended.</param>
    public Instant FindReadyAt(int workflow, IReadOnlyList<Instant?> ends)
    {
        var (dependsOn, pause, _) = _links[workflow];
        var ready = Instant.Zero;
        foreach (var earlier in dependsOn)
            if (ends[earlier] is { } end) ready = Instant.Later(ready, end + pause);
        return ready;
    }

    /// <summary>Whether all workflows have ended that this one depends on.</summary>
    /// <param name="ends">Null for one that has ended.</param>
    public bool HasEndedBefore(int workflow, IReadOnlyList<Instant?> ends) =>
        _links[workflow].DependsOn.All(earlier => ends[earlier] is null);

    /// <summary>The index of the workflow's first part.</summary>
    public int GetFirstPart(int workflow) => workflow - _links[workflow].Part;

    public bool CanEverStart(CoresByWorker sizes) => FitOn(GetBeginning(sizes.Each()), sizes);

    public bool LacksWorkers(Func<int, int> countWith) =>
        Whole.Any(need => countWith(need.Cores) < need.Workers);

    /// <remarks>A job that passes a waiting one must find room for its later workflows too.</remarks>
    public bool CanStartOn(FreeingStep cores, CoresByWorker? sizes)
    {
        var first = GetBeginning(sizes?.Each());
        if (!cores.HasWaiter || first.Count == Whole.Count)
            return FitOn(first, cores.GetRoomFor(first.Max(need => need.Length)));
        return FitOn(first, cores.GetRoomFor(Length)) && FitOn(_peak, cores.GetRoomFor(Length));
    }

    public bool HasPeakOn(FreeingStep cores) =>
        FitOn(_peak, cores.GetRoomFor(PeakAfter + _peak.Max(need => need.Length)));

    private static Duration LengthOf(WorkflowSpec workflow) =>
        Duration.Longer(ExpectedDuration.Of(workflow), CoreNeed.LengthMin);

    private static bool FitOn(IReadOnlyList<CoreNeed> needs, CoresByWorker workers) =>
        needs.All(need => workers.CountWith(need.Cores) >= need.Workers)
        && (needs.Count == 1 || FitOn(needs, workers.Each()));

    private static bool FitOn(IReadOnlyList<CoreNeed> needs, IEnumerable<int> sizes) =>
        FreeCores.Of(sizes.Take(needs.Sum(need => need.Workers))).Fits(needs);

    private static Duration FindPeak(IEnumerable<(Duration At, long Cores)> changes)
    {
        var (used, peak) = (0L, (Cores: 0L, At: Duration.Zero));
        foreach (var (at, cores) in changes.Order())
        {
            used += cores;
            if (used > peak.Cores) peak = (used, at);
        }

        return peak.At;
    }

    private static ulong Mix(ulong hash, params ReadOnlySpan<long> values)
    {
        foreach (var value in values) hash = Rng.Mix(Rng.Mix(hash) ^ unchecked((ulong)value));
        return hash;
    }
}
