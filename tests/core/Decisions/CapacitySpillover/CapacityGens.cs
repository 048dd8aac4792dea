using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Core.Jobs.Scheduling;

namespace Hyperscale.Det.Tests.Core.Decisions.CapacitySpillover;

/// <summary>Arbitrary work of one manager, with times in whole seconds.</summary>
internal static class CapacityGens
{
    /// <summary>Whatever a manager may report.</summary>
    public static readonly Gen<ManagerCapacity> Report =
        from sizes in Gen.Int[1, 12].Array[1, 3]
        from jobs in Gen.Select(Gen.Int[1, 12], Gen.Int[1, 90]).Array[1, 2].Array[0, 12]
        select jobs.Aggregate(new PlanBench(sizes), (bench, job) => bench.Submit(PlanBench.Chain(job)))
            .Report();

    public static readonly Gen<HeartbeatCapacity> Heartbeat = Report.Select(report => report.Details!);

    /// <summary>Whatever a gate may tell of what it dispatched.</summary>
    public static readonly Gen<DebitReport> Debits =
        from gate in Gen.Int[0, 3]
        from incarnation in Gen.Long[0, 9]
        from revision in Gen.Long[0, 99]
        from shares in Gen.Select(
                Gen.Int[0, 3], Gen.Long[0, 9], Gen.Long[0, 9], Gen.Long[0, 99], Gen.Int[1, 64])
            .Select((place, view, start, version, cores) => new DebitShare(
                DatacenterName.Of($"dc-{place}"), NodeId.Of($"dc-{place}/manager-1"), view, start, version,
                cores)).List[0, 5]
        select new DebitReport(NodeId.Of($"gate-{gate}"), incarnation, revision, shares);

    /// <summary>On one worker, so many cores are free after so many seconds.</summary>
    public static HeartbeatCapacity Freeing(params (int Cores, int Seconds)[] steps) =>
        new(0, 0, 0, 1, Duration.FromSeconds(steps[0].Seconds), steps[0].Cores)
        {
            Steps =
            [
                .. steps.Select(step => new FreeingStep(
                    Duration.FromSeconds(step.Seconds - steps[0].Seconds), CoresByWorker.Of([step.Cores]))),
            ],
        };

    public static Duration? Seconds(int? seconds) =>
        seconds is { } value ? Duration.FromSeconds(value) : null;
}
