using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Load.Jobs;

namespace Hyperscale.Det.Sim.Search.Shrinking;

/// <summary>Smaller versions of a plan. Each is a valid plan, or null if there is none.</summary>
internal static class PlanParts
{
    /// <summary>What a reader has to understand: faults, operations and overrides.</summary>
    public static int CountOf(Plan plan) => plan.Faults.Count + plan.Operations.Count + plan.Overrides.Count;

    /// <summary>Only what begins before an instant.</summary>
    public static Plan Until(Plan plan, Duration end) => WithOperations(
        plan with { Faults = [.. plan.Faults.Where(fault => fault.At <= end)] },
        [.. plan.Operations.Where(operation => operation.At <= end)]);

    /// <summary>Without a family of faults.</summary>
    public static Plan Without(Plan plan, FaultFamily family)
    {
        var (options, network) = (plan.Options, plan.Options.Network);
        if (family == FaultFamily.TightLimits) options = WithUsualLimits(options);
        return WithOperations(plan, [.. plan.Operations.Where(operation => operation.PartOf != family)]) with
        {
            Faults = [.. plan.Faults.Where(fault => fault.Family != family)],
            Options = options with
            {
                Families = [.. options.Families.Where(one => one != family)],
                Network = family switch
                {
                    FaultFamily.Latency => network with { TailDoublings = 0 },
                    FaultFamily.Loss => network with { LossPerMillion = 0 },
                    FaultFamily.Duplication => network with { DuplicatePerMillion = 0 },
                    FaultFamily.Reordering => network with { ReorderPerMillion = 0, StragglerPerMillion = 0 },
                    FaultFamily.Corruption => network with { CorruptPerMillion = 0 },
                    _ => network,
                },
                Host = family == FaultFamily.Runaway
                    ? options.Host with { PressedPerThousand = 0 }
                    : options.Host,
                Workload = Without(options.Workload, family),
            },
        };
    }

    /// <summary>With some of the operations. Those that refer to a missing one are left out.</summary>
    public static Plan WithOperations(Plan plan, IReadOnlyList<PlannedOperation> kept)
    {
        // Some operations are equal, so they are told apart by reference.
        var submitted = kept.OfType<PlannedOperation.Submit>()
            .ToHashSet<PlannedOperation>(ReferenceEqualityComparer.Instance);
        List<PlannedOperation> left =
        [
            .. kept.Where(operation =>
                JobOf(operation) is not { } of || submitted.Contains(plan.Operations[of])),
        ];
        int Moved(int of) => left.FindIndex(operation => ReferenceEquals(operation, plan.Operations[of]));
        return plan with
        {
            Operations =
            [
                .. left.Select(operation => operation switch
                {
                    PlannedOperation.Repeat repeat => repeat with { JobOf = Moved(repeat.JobOf) },
                    PlannedOperation.Cancel cancel => cancel with { JobOf = Moved(cancel.JobOf) },
                    PlannedOperation.Get get => get with { JobOf = Moved(get.JobOf) },
                    _ => operation,
                }),
            ],
        };
    }

    /// <summary>With fewer nodes. Faults of those that are gone are left out.</summary>
    public static Plan? With(Plan plan, PlanTopology topology)
    {
        // A smaller cluster is too slow for another reason.
        if (plan.Goodput is not null) return null;
        var names = WorldNames.Of(topology).ToHashSet(StringComparer.Ordinal);
        var smaller = plan with
        {
            Topology = topology,
            Faults =
            [
                .. plan.Faults.Select(fault => Among(fault, names))
                    .Where(fault => PlanCheck.NodesOf(fault).All(names.Contains)),
            ],
            Overrides = [.. plan.Overrides.Where(one => names.Contains(one.From) && names.Contains(one.To))],
            Operations =
            [
                .. plan.Operations.Select(operation =>
                    Within(operation, topology) with
                    {
                        Client = Math.Min(operation.Client, topology.Clients - 1),
                    }),
            ],
        };
        // A job without a place for it waits for ever, which is another failure.
        bool Fits(PlannedOperation operation) => operation switch
        {
            PlannedOperation.Submit submit => topology.Fits(submit.Job.ToSpec()),
            PlannedOperation.Drain drain => names.Contains(drain.Node),
            PlannedOperation.Replace replace => replace.Nodes.All(names.Contains),
            _ => true,
        };
        return WithOperations(smaller, [.. smaller.Operations.Where(Fits)]);
    }

    /// <summary>The same cluster without a part that takes much time to simulate.</summary>
    public static IEnumerable<PlanTopology> MuchSmallerThan(PlanTopology topology)
    {
        var all = topology.Datacenters;
        if (topology.LedgerGroups > 1) yield return topology with { LedgerGroups = 1 };
        if (topology.Gates > 1) yield return topology with { Gates = 1 };
        if (topology.Gates > 3) yield return topology with { Gates = 3 };
        foreach (var gone in all.Count > 1 ? all.Reverse() : [])
            yield return topology with { Datacenters = [.. all.Where(one => one != gone)] };
        if (all.Any(one => one.Managers > 1))
            yield return topology with { Datacenters = [.. all.Select(one => one with { Managers = 1 })] };
    }

    /// <summary>The same cluster with one thing less, such as a gate or a worker.</summary>
    public static IEnumerable<PlanTopology> SmallerThan(PlanTopology topology)
    {
        var datacenters = topology.Datacenters;
        foreach (var smaller in MuchSmallerThan(topology)) yield return smaller;
        if (topology.Gates > 2) yield return topology with { Gates = topology.Gates - 1 };
        if (topology.Clients > 1) yield return topology with { Clients = 1 };
        for (var i = 0; i < datacenters.Count; i++)
        {
            var datacenter = datacenters[i];
            PlanTopology Changed(PlanDatacenter changed) =>
                topology with { Datacenters = [.. datacenters.Take(i), changed, .. datacenters.Skip(i + 1)] };
            if (datacenter.Managers > 1)
                yield return Changed(datacenter with { Managers = datacenter.Managers - 1 });
            var workers = datacenter.WorkerCores;
            if (workers.Count > 1)
                yield return Changed(datacenter with { WorkerCores = [.. workers.SkipLast(1)] });
        }
    }

    /// <summary>Simpler versions of a submission, the simplest first.</summary>
    public static IEnumerable<PlannedOperation.Submit> SimplerThan(PlannedOperation.Submit submit)
    {
        var job = submit.Job;
        if (job.Workflows.Count > 1)
            yield return submit with { Job = job with { Workflows = [job.Workflows[0]] } };
        if (job.Datacenters > 1)
            yield return submit with { Job = job with { Datacenters = 1, BestEffort = null } };
        if (job.Files.Count > 0) yield return submit with { Job = job with { Files = [] } };
        foreach (var smaller in job.Written is { } file ? JobShrinker.Smaller(file) : [])
            yield return submit with { Job = job with { Written = smaller } };
    }

    /// <summary>A job stays for the datacenters that are left.</summary>
    private static PlannedOperation Within(PlannedOperation operation, PlanTopology topology)
    {
        if (operation is not PlannedOperation.Submit { Job: var job } submit) return operation;
        var names = topology.Datacenters.Select(datacenter => datacenter.Name).ToList();
        if (job.Datacenters > names.Count) job = job with { Datacenters = names.Count, BestEffort = null };
        job = job with { Preferred = [.. job.Preferred.Where(names.Contains)] };
        return submit with { Job = job with { Only = [.. job.Only.Where(names.Contains)] } };
    }

    /// <summary>A fault between two sides stays for the nodes that are left.</summary>
    private static PlannedFault Among(PlannedFault fault, HashSet<string> names)
    {
        List<string> Left(IReadOnlyList<string> side) => [.. side.Where(names.Contains)];
        return fault switch
        {
            PlannedFault.Partition cut => cut with { From = Left(cut.From), To = Left(cut.To) },
            PlannedFault.OfPaths paths => paths with { From = Left(paths.From), To = Left(paths.To) },
            _ => fault,
        };
    }

    private static PlanOptions WithUsualLimits(PlanOptions options) => options with
    {
        Gate = options.Gate with
        {
            WaitersMax = GateConfig.Default.WaitersMax,
            ResumedAtOnce = GateConfig.Default.ResumedAtOnce,
            ResumeInterval = GateConfig.Default.ResumeInterval,
            SubmissionsMax = GateConfig.Default.SubmissionsMax,
            LiveJobsMax = GateConfig.Default.LiveJobsMax,
            LiveBytesMax = GateConfig.Default.LiveBytesMax,
        },
        Manager = options.Manager with
        {
            LiveSlotsMax = ManagerConfig.Default.LiveSlotsMax,
            LedgerBytesMax = ManagerConfig.Default.LedgerBytesMax,
        },
        Worker = options.Worker with { FinishedMax = WorkerConfig.Default(1).FinishedMax },
        Client = options.Client with { PendingMax = ClientConfig.Default.PendingMax },
    };

    private static WorkloadOptions Without(WorkloadOptions workload, FaultFamily family) => family switch
    {
        FaultFamily.Workload => workload with
        {
            FailPerThousand = 0,
            HangPerThousand = 0,
            NoStartPerThousand = 0,
            StubbornPerThousand = 0,
        },
        FaultFamily.Runaway => workload with
        {
            RunawayPerThousand = 0,
            LostSamplePerThousand = 0,
            LateSamplePerThousand = 0,
            LooseThrottlePerThousand = 0,
            MissedKillPerThousand = 0,
        },
        _ => workload,
    };

    private static int? JobOf(PlannedOperation operation) => operation switch
    {
        PlannedOperation.Repeat repeat => repeat.JobOf,
        PlannedOperation.Cancel cancel => cancel.JobOf,
        PlannedOperation.Get get => get.JobOf,
        _ => null,
    };
}
