using System.Collections.Immutable;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Results.Series;

/// <summary>The numbers of one workflow in one datacenter since the start of its job, for dashboards.
/// </summary>
/// <remarks>They are those of the report, so every gate that leads the job gives the same ones.</remarks>
/// <param name="Users">Just now; null if its load does not say.</param>
public sealed record LoadSeries(
    JobId JobId, string JobName, WallTime Since, string Workflow, string Datacenter, long Dropped,
    long? Users, IReadOnlyList<StepSeries> Steps)
{
    /// <summary>Its timed groups, and its pages with their assets.</summary>
    public IReadOnlyList<StepSeries> Groups { get => field ?? []; init; }

    /// <summary>By the steps whose pages name them.</summary>
    public IReadOnlyList<StepSeries> Assets { get => field ?? []; init; }

    /// <summary>One for each workflow with load, in each datacenter whose numbers are known.</summary>
    public static IEnumerable<LoadSeries> Of(JobStatus job) =>
        from slot in job.Slots
        from run in SlotWorkflows.Of(job, slot)
        where job.Spec.Workflows[run.Index].MakesLoad
        group run.Stats with { Users = UsersOf(slot, run) } by (slot.Datacenter, run.Index - run.Part.Index)
        into parts
        select Of(job, job.Spec.Workflows[parts.Key.Item2], parts.Key.Datacenter, AttemptStats.Sum(parts));

    /// <summary>With no count below that of an earlier reading.</summary>
    /// <remarks>A step ends if a sum may have taken it in, so that its requests count once.</remarks>
    internal LoadSeries AtLeast(LoadSeries earlier) => this with
    {
        Dropped = Math.Max(Dropped, earlier.Dropped),
        Steps =
        [
            .. Higher(Steps, earlier.Steps)
                .Take(Steps is [.., { Name: "" or NamedSums.Other }] ? Steps.Count : int.MaxValue),
        ],
        Groups = [.. Higher(Groups, earlier.Groups)],
        Assets = [.. Higher(Assets, earlier.Assets)],
    };

    private static IEnumerable<StepSeries> Higher(
        IEnumerable<StepSeries> now, IEnumerable<StepSeries> earlier) =>
        now.Concat(earlier).GroupBy(step => step.Name, StringComparer.Ordinal)
            .Select(same => same.Aggregate(StepSeries.Higher));

    // A lost attempt keeps its last numbers, but not its users.
    private static long? UsersOf(SlotStatus slot, SlotWorkflow run) =>
        slot.Outcome is null && slot.Workflows.Any(
            one => one.Workflow == run.Index && one.Phase == WorkflowPhase.Running)
            ? run.Stats.Users
            : 0;

    private static LoadSeries Of(JobStatus job, WorkflowSpec workflow, string datacenter, AttemptStats sum)
    {
        // The steps of a job file begin at 0, so that a rate has their first requests.
        var steps = sum is { Steps: [], Requests: 0 } && workflow.Http is not null
            ? workflow.Scenario?.Steps.Where(step => !step.IsSetup).Select(step => step.Name) ?? [""]
            : sum is { Steps: [], Requests: > 0 } ? [""] : null;
        return new(
            job.Id, job.Spec.Name, job.Submitted, workflow.Name, datacenter, sum.Dropped, sum.Users,
            [
                .. steps?.Select(name => StepSeries.Of(name, sum))
                    ?? sum.Steps.Select(step => StepSeries.Of(step.Name, step)),
            ])
        {
            Groups = [.. sum.Groups.Select(group => StepSeries.Of(group.Name, group))],
            Assets =
            [
                .. sum.Apart.Where(one => one.Role == StepRole.Assets).SelectMany(one => one.Steps)
                    .Select(step => StepSeries.Of(step.Name, step)),
            ],
        };
    }
}

/// <param name="Name">Empty for a workflow without steps.</param>
/// <param name="UpTo">How many latencies are at most each of <see cref="BoundsSeconds"/>, and then how many
/// there are.</param>
/// <param name="Seconds">The sum of the latencies.</param>
public sealed record StepSeries(
    string Name, long Requests, long Errors, IReadOnlyList<long> UpTo, decimal Seconds)
{
    /// <summary>Those that OpenTelemetry advises for HTTP, with more between and around them.</summary>
    public static readonly ImmutableArray<decimal> BoundsSeconds =
    [
        0.0005m, 0.001m, 0.0025m, 0.005m, 0.0075m, 0.01m, 0.015m, 0.025m, 0.035m, 0.05m, 0.075m, 0.1m, 0.15m,
        0.2m, 0.25m, 0.35m, 0.5m, 0.75m, 1, 1.5m, 2, 2.5m, 3.5m, 5, 7.5m, 10, 15, 30, 60,
    ];

    internal static StepSeries Of(string name, RequestCounts counts)
    {
        var latency = counts.Latency;
        var upTo = BoundsSeconds.Select(bound =>
            latency.Count - latency.CountAbove(new Duration((long)(bound * 1e9m))));
        var seconds = decimal.Round(latency.Mean.Nanoseconds / 1e9m * latency.Count, 6);
        return new(name, counts.Requests, counts.Errors, [.. upTo, latency.Count], seconds);
    }

    internal static StepSeries Higher(StepSeries a, StepSeries b) => new(
        a.Name, Math.Max(a.Requests, b.Requests), Math.Max(a.Errors, b.Errors),
        [.. a.UpTo.Zip(b.UpTo, Math.Max)], Math.Max(a.Seconds, b.Seconds));
}
