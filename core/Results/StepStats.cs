using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results;

/// <summary>The numbers of one step of a workflow.</summary>
/// <param name="Requests">As in <see cref="AttemptStats"/>, like the rest.</param>
[Encoded]
public sealed partial record StepStats(
    [Field(1, Max = JobLimits.NameLengthMax)] string Name,
    [Field(2, Max = JobLimits.CountMax)] long Requests,
    [Field(3, Max = JobLimits.CountMax)] long Errors,
    [Field(4, Max = JobLimits.BytesReceivedMax)] long BytesReceived,
    [Field(5, Presence.Optional)] LatencyHistogram Succeeded,
    [Field(6, Presence.Optional)] LatencyHistogram Failed) : RequestCounts
{
    /// <summary>A workflow can have many steps, so their timelines have fewer intervals than its own.
    /// </summary>
    public const int IntervalsMax = 60;

    /// <summary>Null if it was not measured.</summary>
    [Field(7)]
    public override TrafficStats? Traffic { get; init; }

    /// <summary>How often the outermost <c>until</c> around the step has held. Null without one, and if it
    /// was not counted.</summary>
    [Field(8, Max = JobLimits.CountMax)]
    public long? Held { get; init; }

    /// <summary>Empty for the only step in a job file, and if it was not recorded. The only step of a script
    /// has one, because other workers may find more steps.</summary>
    [Field(9)]
    public Timeline Timeline { get; init; } = Timeline.Empty;

    /// <summary>Only for the assets of a step: their errors, less one missing image for each page.</summary>
    [Field(10, Max = JobLimits.CountMax)]
    public long BrokenAssets { get; init; }

    /// <summary>Only for a script, which has no traffic: its unexpected redirects.</summary>
    [Field(11, Max = JobLimits.CountMax)]
    public long ScriptRedirects { get; init; }

    /// <summary>Adds the numbers of steps with the same name. The steps keep their order.</summary>
    /// <remarks>A script's steps beyond <see cref="JobLimits.ScriptStepsMax"/> are summed as <c>other</c>.
    /// Only a job file can make a longer list.</remarks>
    public static IReadOnlyList<StepStats> Merge(IReadOnlyList<StepStats> a, IReadOnlyList<StepStats> b)
    {
        var isLong = Math.Max(a.Count, b.Count) > JobLimits.ScriptStepsMax;
        var countMax = isLong ? JobLimits.StepsMax : JobLimits.ScriptStepsMax;
        return NamedSums.Of(
            a, b, step => step.Name, Sum, countMax, step => step with { Name = NamedSums.Other });
    }

    internal StepStats WithCoarserPhases(int times) => this with { Traffic = Traffic?.Coarser(times) };

    private static StepStats Sum(StepStats a, StepStats b) => Plus(a, b) with
    {
        Held = a.Held + b.Held,
        ScriptRedirects = a.ScriptRedirects + b.ScriptRedirects,
        BrokenAssets = a.BrokenAssets + b.BrokenAssets,
        Timeline = a.Timeline.Merge(b.Timeline, IntervalsMax),
    };

    private void AfterRead(ref FieldReader reader)
    {
        if (Math.Max(Errors, ScriptRedirects) > Requests || BrokenAssets > Errors
            || (Int128)Succeeded.Count + Failed.Count > Requests)
            reader.Fail($"there are more errors or latencies than the {Requests} requests");
    }
}

/// <summary>The requests that began in the stages of one name.</summary>
/// <param name="Ran">How long the load was in them; a sum adds all parts.</param>
/// <param name="Steps">Only those that sent something.</param>
[Encoded]
public sealed partial record StageCounts(
    [Field(1, Max = JobLimits.NameLengthMax)] string Name,
    [Field(2)] Duration Ran,
    [Field(3, CountMax = JobLimits.StepsMax)] IReadOnlyList<StepStats> Steps)
{
    public static IReadOnlyList<StageCounts> Merge(
        IReadOnlyList<StageCounts> a, IReadOnlyList<StageCounts> b) =>
        NamedSums.Of(
            a, b, stage => stage.Name, Sum, NamedStages.CountMax + 1, stage => stage with { Name = "" });

    // The steps of a job file are never summed as others, although each part lists only some.
    private static StageCounts Sum(StageCounts a, StageCounts b) => new(
        a.Name,
        a.Ran + b.Ran,
        [
            .. a.Steps.Concat(b.Steps).GroupBy(step => step.Name, StringComparer.Ordinal)
                .Select(same => same.Aggregate(RequestCounts.Plus)).Take(JobLimits.StepsMax),
        ]);

    private void AfterRead(ref FieldReader reader) => AttemptStats.CheckSums(ref reader, Steps, []);
}

/// <summary>How often a check of a step passed and failed.</summary>
[Encoded]
public sealed partial record CheckCount(
    [Field(1, Max = JobLimits.NameLengthMax)] string Step,
    [Field(2, Max = JobLimits.NameLengthMax)] string Name,
    [Field(3, Max = JobLimits.CountMax)] long Passed,
    [Field(4, Max = JobLimits.CountMax)] long Failed)
{
    /// <summary>Adds the counts of the same checks. They keep their order.</summary>
    /// <remarks>Those beyond <see cref="JobLimits.ChecksMax"/> are summed as <c>other</c>.</remarks>
    public static IReadOnlyList<CheckCount> Merge(IReadOnlyList<CheckCount> a, IReadOnlyList<CheckCount> b) =>
        NamedSums.Of(
            a, b, check => $"{check.Step}\n{check.Name}", (sum, check) => sum.Plus(check),
            JobLimits.ChecksMax, check => check with { Step = NamedSums.Other, Name = NamedSums.Other });

    private CheckCount Plus(CheckCount other) =>
        this with { Passed = Passed + other.Passed, Failed = Failed + other.Failed };
}

/// <summary>Sums of two lists by name, in the order in which names first occur.</summary>
/// <remarks>A list that ends with <see cref="Other"/> was cut, and may hide any name that it lacks. Such a
/// name of the other list joins the rest, so a named sum is never partial.</remarks>
public static class NamedSums
{
    public const string Other = "other";

    internal static IReadOnlyList<T> Of<T>(
        IReadOnlyList<T> a,
        IReadOnlyList<T> b,
        Func<T, string> nameOf,
        Func<T, T, T> add,
        int countMax,
        Func<T, T> asOther)
    {
        if (b.Count == 0 && a.Count <= countMax) return a;
        if (a.Count == 0 && b.Count <= countMax) return b;
        var places = new SortedMap<string, int>();
        var sums = new List<T>();
        var rest = nameOf(asOther(a.Count > 0 ? a[0] : b[0]));
        var (inA, inB) = (NamesIfCut(a), NamesIfCut(b));
        foreach (var item in a.Concat(b).Where(IsWhole)) Add(item);
        foreach (var item in a.Concat(b).Where(item => !IsWhole(item))) Add(asOther(item));
        if (sums.Count <= countMax) return sums;
        var surplus = sums.Skip(countMax - 1).Select(asOther).Aggregate(add);
        sums.RemoveRange(countMax - 1, sums.Count - countMax + 1);
        if (places.TryGetValue(nameOf(surplus), out var place) && place < sums.Count)
            sums[place] = add(sums[place], surplus);
        else sums.Add(surplus);
        Invariant.Holds(sums.Count <= countMax);
        return sums;

        List<string>? NamesIfCut(IReadOnlyList<T> list) => list.Count > 0 && nameOf(list[^1]) == rest
            ? [.. list.Select(nameOf).Order(StringComparer.Ordinal)]
            : null;

        bool IsWhole(T item) => !Hides(inA, item) && !Hides(inB, item);

        bool Hides(List<string>? names, T item) =>
            names?.BinarySearch(nameOf(item), StringComparer.Ordinal) < 0;

        void Add(T item)
        {
            if (places.TryAdd(nameOf(item), sums.Count)) sums.Add(item);
            else sums[places[nameOf(item)]] = add(sums[places[nameOf(item)]], item);
        }
    }
}
