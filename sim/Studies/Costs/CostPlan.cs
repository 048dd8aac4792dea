using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Studies.Costs;

/// <summary>A healthy cluster with default settings. Each worker has the same work at every size: one short
/// job of its own, and a part of a long job that runs in all datacenters.</summary>
public static class CostPlan
{
    /// <summary>The cluster has started by then.</summary>
    public static readonly Duration Begin = Duration.FromSeconds(10);

    /// <summary>All jobs run within this time after <see cref="Begin"/>.</summary>
    public static readonly Duration Length = Duration.FromSeconds(25);

    private const int Clients = 4;
    private const int PartsMax = 100;
    private static readonly Duration LongJob = Duration.FromSeconds(20);
    private static readonly Duration ShortJob = Duration.FromSeconds(3);

    /// <param name="workers">In each datacenter.</param>
    public static Plan Of(int datacenters, int workers)
    {
        var calm = PlanGenerator.Generate(seed: 1, Profile.Performance);
        var sites = Enumerable.Range(0, datacenters).Select(i =>
            new PlanDatacenter(NameOf(i), Managers: 3, [.. Enumerable.Repeat(4, workers)]));
        var all = datacenters * workers;
        return calm with
        {
            Topology = new PlanTopology(Gates: 3, LedgerGroups: 64, [.. sites], Clients),
            Options = WithDefaults(calm.Options),
            FaultsEnd = Begin + Length,
            Targets = [PlannedTarget.Standard],
            Operations =
            [
                .. Enumerable.Range(0, workers).Chunk(PartsMax)
                    .Select((parts, i) => Submit(all + i, Begin, LongJob, datacenters, parts.Length)),
                .. Enumerable.Range(0, all).Select(i =>
                    Submit(i, Begin + (LongJob * i / all), ShortJob, datacenters: 1, workers: 1)),
            ],
        };
    }

    /// <summary>The same cluster with one job that has a part on every worker.</summary>
    public static Plan OfOneJob(int datacenters, int workers) => Of(datacenters, workers) with
    {
        Operations = [Submit(0, Begin, ShortJob, datacenters, workers)],
    };

    internal static string NameOf(int datacenter) => $"dc-{datacenter:00}";

    private static PlanOptions WithDefaults(PlanOptions options) => options with
    {
        Host = options.Host with { BatchMax = 512, BatchCost = Duration.FromMicroseconds(20) },
        Disk = options.Disk with { BatchRecordsMax = 4096 },
        Workload = options.Workload with { ReportInterval = Duration.FromMilliseconds(500) },
        Gate = GateConfig.Default,
        Manager = ManagerConfig.Default,
        Worker = WorkerConfig.Default(1),
    };

    private static PlannedOperation.Submit Submit(
        int number, Duration at, Duration length, int datacenters, int workers)
    {
        var work = new PlannedWorkflow(WorkflowKind.Http, Cores: 1, length, length, []) { Workers = workers };
        var job = new PlannedJob(
            $"job-{number}", datacenters, Preferred: [], Only: [], RetryBudget: null,
            RetryBudgetPerWorkflow: null, BestEffort: null, [work]);
        return new PlannedOperation.Submit(at, number % Clients, job, Watches: true);
    }
}
