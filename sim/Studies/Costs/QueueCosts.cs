using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Studies.Costs;

/// <summary>What long queues cost the nodes of a healthy cluster with one gate, and one manager in each
/// datacenter.</summary>
public static class QueueCosts
{
    /// <summary>How long each is measured.</summary>
    public static readonly Duration Length = Duration.FromSeconds(10);

    public const int JobsPerWorker = 40;

    private const int ShortJobs = 8;

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Hour = Second * 3600;

    // All jobs wait by then.
    private static readonly Duration Calm = CostPlan.Begin + (Second * 15);

    /// <summary>The gate, while jobs wait for a full datacenter and an idle one, and may use no other.
    /// </summary>
    public static TimeSpan MeasureGate(int datacenters, int waiting, Func<TimeSpan> clock)
    {
        var plan = CreatePlan(datacenters, workers: 1, cores: 2, BlockFirst(waiting));
        return Sum(plan, Calm, NodeRole.Gate, clock).Cpu;
    }

    /// <summary>The messages that the gate gets for a short job, in the idle one of two datacenters that
    /// other jobs wait for.</summary>
    public static long CountMessages(int waiting)
    {
        var shortJobs = Enumerable.Range(0, ShortJobs).Select(i =>
            Submit($"short-{i}", Calm + (Length * i / ShortJobs), Second / 10, cores: 2, only: [1]));
        return (Count([.. BlockFirst(waiting), .. shortJobs]) - Count(BlockFirst(waiting))) / ShortJobs;

        static long Count(IEnumerable<PlannedOperation> jobs) =>
            Sum(CreatePlan(datacenters: 2, workers: 1, cores: 2, jobs), Calm, NodeRole.Gate, () => default)
                .Received;
    }

    /// <summary>The manager, while it works off a queue of jobs of 3 seconds.</summary>
    public static TimeSpan MeasureManager(int workers, Func<TimeSpan> clock)
    {
        var count = workers * JobsPerWorker;
        var jobs = Enumerable.Range(0, count).Select(i =>
            Submit($"job-{i}", CostPlan.Begin + (Second * 5 * i / count), Second * 3, cores: 1, only: [0]));
        var plan = CreatePlan(datacenters: 1, workers, cores: 4, jobs);
        return Sum(plan, CostPlan.Begin + (Second * 6), NodeRole.Manager, clock).Cpu;
    }

    private static IEnumerable<PlannedOperation> BlockFirst(int waiting) => Enumerable.Range(0, waiting)
        .Select(
            i => Submit($"job-{i}", CostPlan.Begin + Second + (Second * 5 * i / waiting), Second, 1, [0, 1]))
        .Prepend(Submit("long", CostPlan.Begin, Hour, cores: 2, only: [0]));

    private static PlannedOperation.Submit Submit(
        string name, Duration at, Duration length, int cores, int[] only)
    {
        var job = new PlannedJob(
            name, only.Length, Preferred: [], [.. only.Select(CostPlan.NameOf)], RetryBudget: null,
            RetryBudgetPerWorkflow: null, BestEffort: null,
            [new(WorkflowKind.Exec, cores, length, Hour, [])]);
        return new PlannedOperation.Submit(at, Client: 0, job, Watches: false);
    }

    private static Plan CreatePlan(
        int datacenters, int workers, int cores, IEnumerable<PlannedOperation> jobs)
    {
        var sites = Enumerable.Range(0, datacenters).Select(i =>
            new PlanDatacenter(CostPlan.NameOf(i), Managers: 1, [.. Enumerable.Repeat(cores, workers)]));
        var plan = CostPlan.Of(datacenters: 1, workers: 1);
        return plan with
        {
            // Each check reads the whole queue.
            Options = plan.Options with { Host = plan.Options.Host with { InvariantsEvery = 100_000 } },
            Topology = new PlanTopology(Gates: 1, LedgerGroups: 64, [.. sites], Clients: 1),
            Operations = [.. jobs],
            FaultsEnd = Hour,
        };
    }

    private static Cost Sum(Plan plan, Duration from, NodeRole role, Func<TimeSpan> clock) =>
        CostMeter.Sample(plan, from, Length, clock).Where(row => row.Key.Role == role)
            .Aggregate(default(Cost), (sum, row) => sum.Add(row.Value));
}
