using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A steady stream of equal jobs with latency targets. Routing learns only from many equal
/// jobs.</summary>
internal static class JobStream
{
    private static readonly Duration First = Duration.FromSeconds(3);
    private static readonly Duration Length = Duration.FromSeconds(2);

    // What routing, a reservation and the result may add to a job that does not wait.
    private static readonly Duration Overhead = Duration.FromSeconds(5);

    /// <summary>A job that takes one core for two seconds.</summary>
    public static PlannedJob Job(Plan plan, string name) => new(
        name, Datacenters: 1, Preferred: [], Only: [], RetryBudget: null, RetryBudgetPerWorkflow: null,
        BestEffort: null, [new PlannedWorkflow(WorkflowKind.Http, Cores: 1, Length, Length, [])])
    {
        Slo = new SloSpec(10, 20, 40),
        Target = plan.Targets[0].Host,
    };

    public static Plan AddTo(Plan plan, Duration every, bool demandsGoodput)
    {
        var count = (int)((plan.FaultsEnd - First).Nanoseconds / every.Nanoseconds);
        var jobs = Enumerable.Range(0, count).Select(i => new PlannedOperation.Submit(
            First + (every * i), i % plan.Topology.Clients, Job(plan, $"stream-{i}"), Watches: true));
        plan = plan with { Operations = [.. plan.Operations, .. jobs] };
        return !demandsGoodput ? plan : plan with
        {
            // The stream does not saturate this target, but a surge can.
            Targets = [plan.Targets[0] with { RequestsPerSecondMax = 21_000, SaturatedTimes = 300 }],
            Goodput = new PlannedGoodput(plan.FaultsEnd * 7 / 8, Length + Overhead),
        };
    }
}
