using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Cluster.Targets;

/// <summary>The targets of a world, by host name.</summary>
public sealed class TargetTable
{
    private readonly SortedMap<string, SystemUnderTest> _targets = [];

    public TargetTable(Plan plan)
    {
        foreach (var target in plan.Targets) _targets.Add(target.Host, new SystemUnderTest(target));
    }

    public IReadOnlyCollection<SystemUnderTest> All => _targets.Values;

    /// <summary>The target of a workflow; null if it sends no requests.</summary>
    public SystemUnderTest? Of(WorkflowSpec workflow) =>
        // Job files also name other hosts.
        GetUrl(workflow) is null ? null : FindNamed(workflow) ?? All.First();

    /// <summary>The target in the workflow's first URL; null if that has another host.</summary>
    public SystemUnderTest? FindNamed(WorkflowSpec workflow) => All.FirstOrDefault(target =>
        GetUrl(workflow)?.Contains($"/{target.Plan.Host}", StringComparison.Ordinal) == true);

    private static string? GetUrl(WorkflowSpec workflow) => workflow.Http?.Url ?? workflow.Tool?.Url;

    /// <summary>The counts of all targets for an attempt.</summary>
    public TargetCount CountOf(AttemptKey attempt) => All.Aggregate(
        default(TargetCount), (sum, target) => sum.With(target.CountOf(attempt)));

    /// <summary>Sends the requests of a workload that are due.</summary>
    internal static void Load(SimProcess process, Instant now)
    {
        if (process.Target is null || process.Machine is not null) return;
        var due = process.Behaviour.RequestsAfter(now - process.StartedAt) - process.Load.Requests;
        var responses = Serve(process, due, process.Workflow.Http?.Timeout ?? process.Workflow.Timeout, now);
        var count = responses.Succeeded.Sum(one => one.Count);
        if (count > 0 && process.Host.Strike<PlannedFault.PoisonedDigest>() is { } poison)
            responses = responses with { Succeeded = [(poison.Latency.Nanoseconds / 1000, count)] };
        process.Load.Take(responses);
    }

    internal static TargetResponses Serve(SimProcess process, long requests, Duration timeout, Instant now)
    {
        var target = process.Target!;
        var responses = target.Serve(
            process.Attempt, process.Host.Place.Datacenter, requests, timeout, now,
            isReached: !process.Host.Has(Defect.NoRoute));
        process.Load.Requests += requests;
        return responses;
    }

    /// <summary>Targets answer a datacenter this many times slower.</summary>
    internal void Slow(PlannedFault.SlowTarget slow, int times)
    {
        foreach (var target in All)
        {
            if (slow.Target is null || slow.Target == target.Plan.Host)
                target.SlowFrom(slow.Datacenter, times);
        }
    }

    internal void Heal()
    {
        foreach (var target in All) target.Heal();
    }
}
