using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Parts of scenarios. Times are in seconds, and 0 is the beginning of the transcript.</summary>
internal static class Cluster
{
    /// <summary>One gate, and two datacenters with a manager and a worker of two cores each.</summary>
    public static readonly Plan Two = Of(gates: 1, managers: 1, "dc-a", "dc-b");

    /// <summary>One gate, and one datacenter with a manager and a worker of two cores.</summary>
    public static readonly Plan One = Of(gates: 1, managers: 1, "dc-a");

    /// <summary>Three gates, and one datacenter with three managers and a worker of two cores.</summary>
    public static readonly Plan Replicated = Of(gates: 3, managers: 3, "dc-a");

    public static Duration Seconds(double seconds) => Duration.FromMilliseconds((long)(seconds * 1000));

    public static Duration At(double seconds) => Scenario.Begin + Seconds(seconds);

    /// <summary>A job of one workflow.</summary>
    public static PlannedJob Job(string name, double seconds, int datacenters = 1, int cores = 1) => new(
        name, datacenters, Preferred: [], Only: [], RetryBudget: null, RetryBudgetPerWorkflow: null,
        BestEffort: null, [Workflow(seconds, cores)]);

    public static PlannedWorkflow Workflow(double seconds, int cores = 1, params int[] after) =>
        new(WorkflowKind.Exec, cores, Seconds(seconds), Timeout: Seconds(2), after);

    public static PlannedOperation Submit(double at, PlannedJob job, string? key = null) =>
        new PlannedOperation.Submit(At(at), Client: 0, job, Watches: false, key);

    /// <summary>Another client submits the first job again.</summary>
    public static PlannedOperation Repeat(double at, bool isOther = false) =>
        new PlannedOperation.Repeat(At(at), Client: 1, JobOf: 0, isOther);

    public static PlannedOperation Cancel(double at, int jobOf = 0) =>
        new PlannedOperation.Cancel(At(at), Client: 0, jobOf);

    public static PlannedFault Crash(double at, string node, double downFor) =>
        new PlannedFault.Crash(At(at), node, CrashPoint.Anywhere, CrashExtent.Process, Seconds(downFor));

    public static PlannedFault CutOff(double at, double until, string one, string other) =>
        new PlannedFault.Partition(At(at), At(until), [one], [other], OneWay: false);

    public static Plan Does(this Plan plan, params PlannedOperation[] operations) =>
        plan with { Operations = operations };

    public static Plan With(this Plan plan, Func<GateConfig, GateConfig> change) =>
        plan with { Options = plan.Options with { Gate = change(plan.Options.Gate) } };

    private static Plan Of(int gates, int managers, params string[] datacenters) => CalmPlan.Smallest with
    {
        Topology = new PlanTopology(
            gates, 1, [.. datacenters.Select(name => new PlanDatacenter(name, managers, [2]))], Clients: 2),
        FaultsEnd = Seconds(100_000),
    };
}
