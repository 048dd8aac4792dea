using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Validates a plan that was written or edited by hand.</summary>
public static class PlanCheck
{
    private const int NodesMax = 1100;

    /// <summary>The first fault; null if the plan is valid.</summary>
    public static string? Fault(Plan plan)
    {
        var topology = plan.Topology;
        if (topology.Gates < 1) return "topology.gates: at least 1 is needed";
        if (topology.Datacenters.Count < 1) return "topology.datacenters: at least 1 is needed";
        if (topology.Datacenters.Any(dc => dc.Managers < 1))
            return "topology.datacenters: each needs at least 1 manager";
        if (topology.Datacenters.Any(dc => dc.WorkerCores.Any(cores => cores < 1)))
            return "topology.datacenters: each worker needs at least 1 core";
        if (topology.LedgerGroups is < 1 or > 1024) return "topology.ledgerGroups: 1 to 1024 are allowed";
        if (plan.Rebuild is { Gates: < 1 or > 9 } or { Managers: < 1 or > 9 })
            return "rebuild: 1 to 9 gates and managers are allowed";
        var names = WorldNames.Of(topology).ToList();
        if (plan.Targets.Select(target => target.Host).Distinct().Count() != plan.Targets.Count)
            return "targets: each needs a host of its own";
        if (plan.Targets.Any(target => target.RequestsPerSecondMax < 1 || target.SaturatedTimes < 1))
            return "targets: requestsPerSecondMax and saturatedTimes are at least 1";
        if (names.Count > NodesMax) return $"topology: {names.Count} nodes; at most {NodesMax} are allowed";
        return names.FirstOrDefault(name => !NodeId.IsValid(name)) is { } bad
            ? $"topology: '{bad}' is no node name"
            : FaultOfNames(plan, [.. names]) ?? FaultOfOperations(plan) ?? FaultOfValues(plan)
                ?? SettingsCheck.Fault(plan);
    }

    private static string? FaultOfValues(Plan plan) => plan.Faults.Select((fault, i) => fault switch
    {
        PlannedFault.OfPaths paths when paths.Until <= paths.At => $"faults[{i}].until: must be after at",
        PlannedFault.Lasting one when one.Until <= one.At => $"faults[{i}].until: must be after at",
        PlannedFault.NarrowPath { BytesPerSecond: < 1 } =>
            $"faults[{i}].bytesPerSecond: at least 1 is needed",
        PlannedFault.ShortQueue { MessagesMax: < 1 } => $"faults[{i}].messagesMax: at least 1 is needed",
        PlannedFault.Straggler { Times: < 1 or > 1000 } => $"faults[{i}].times: 1 to 1000 are allowed",
        PlannedFault.StaysDown { How: Outage.Drained } one when !WorldNames.IsWorker(one.Node) =>
            $"faults[{i}].node: only a worker can stay drained",
        PlannedFault.WrongIdentity wrong when wrong.As == wrong.Node =>
            $"faults[{i}].as: must be another node than '{wrong.Node}'",
        _ => null,
    }).FirstOrDefault(fault => fault is not null);

    private static string? FaultOfNames(Plan plan, HashSet<string> names)
    {
        var named = plan.Faults.SelectMany(NodesOf)
            .Concat(plan.Operations.OfType<PlannedOperation.Drain>().Select(drain => drain.Node))
            .Concat(plan.Operations.OfType<PlannedOperation.Replace>().SelectMany(replace => replace.Nodes))
            .Concat(plan.Overrides.SelectMany(change => new[] { change.From, change.To }));
        return named.FirstOrDefault(name => !names.Contains(name)) is { } unknown
            ? $"'{unknown}' is no node of the plan's topology"
            : null;
    }

    private static string? FaultOfOperations(Plan plan)
    {
        for (var i = 0; i < plan.Operations.Count; i++)
        {
            var operation = plan.Operations[i];
            if (operation.Client < 0 || operation.Client >= plan.Topology.Clients)
                return $"operations[{i}].client: 0 to {plan.Topology.Clients - 1} are allowed";
            var of = operation switch
            {
                PlannedOperation.Repeat repeat => repeat.JobOf,
                PlannedOperation.Cancel cancel => cancel.JobOf,
                PlannedOperation.Get get => get.JobOf,
                _ => i,
            };
            if (of < 0 || of >= plan.Operations.Count) return $"operations[{i}].jobOf: no such operation";
            if (of != i && plan.Operations[of] is not PlannedOperation.Submit)
                return $"operations[{i}].jobOf: operation {of} submits nothing";
            if (operation is PlannedOperation.Submit submit
                && plan.Targets.All(target => target.Host != submit.Job.Target))
                return $"operations[{i}].job.target: '{submit.Job.Target}' is not in targets";
            if (operation is PlannedOperation.Submit { Job: { Written: { } file } job }
                && JobReading.FaultOf(file, job.Target) is { } fault)
                return $"operations[{i}].job.written: {fault}";
            var key = (operation as PlannedOperation.Submit)?.Key;
            if (key is not null && !IdempotencyKey.TryParse(key, out _))
                return $"operations[{i}].key: '{key}' is none; {IdempotencyKey.Grammar} are allowed";
            if (operation is PlannedOperation.Repeat
                && plan.Operations[of] is not PlannedOperation.Submit { Key: not null })
                return $"operations[{i}].jobOf: operation {of} has no key to repeat";
        }

        return null;
    }

    /// <summary>The nodes that a fault names.</summary>
    internal static IEnumerable<string> NodesOf(PlannedFault fault) => fault switch
    {
        PlannedFault.Partition partition => partition.From.Concat(partition.To),
        PlannedFault.OfPaths paths => paths.From.Concat(paths.To),
        PlannedFault.WrongIdentity wrong => [wrong.Node, wrong.As],
        PlannedFault.OfNode one => [one.Node],
        PlannedFault.ConnectionLoss loss => [loss.A, loss.B],
        PlannedFault.Crash crash => [crash.Node],
        PlannedFault.DiskStall stall => [stall.Node],
        PlannedFault.DiskFull full => [full.Node],
        PlannedFault.DiskError error => [error.Node],
        PlannedFault.DiskLoss loss => [loss.Node],
        PlannedFault.SlowProcess slow => [slow.Node],
        PlannedFault.Pause pause => [pause.Node],
        PlannedFault.Stop stop => [stop.Node],
        PlannedFault.ClockRate rate => [rate.Node],
        PlannedFault.WallJump jump => [jump.Node],
        PlannedFault.PlantedError => [],
        PlannedFault.SlowTarget slow => [$"{slow.Datacenter}/manager-1"],
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {fault}"),
    };
}
