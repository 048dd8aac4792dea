using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>A worker crashes in the middle of a load of 100 s, and its manager goes before it has noticed
/// that.</summary>
public sealed class LostNumbersTests
{
    private const string Manager = "dc-a/manager-1";

    private static readonly PlannedJob Load = new(
        "load", Datacenters: 1, Preferred: [], Only: [], RetryBudget: null, RetryBudgetPerWorkflow: null,
        BestEffort: null, [new PlannedWorkflow(WorkflowKind.Http, Cores: 1, Seconds(100), Seconds(2), [])]);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_manager_that_is_stopped_loses_no_numbers(int managers)
    {
        var stop = new PlannedFault.Stop(Seconds(21), Manager, Within: Seconds(1), Restart: Seconds(2));

        var lost = LostAttempt(managers, crashAt: 20, stop);

        Assert.InRange(lost.Stats.Ran.Milliseconds, 13_000, 15_000);
        Assert.Equal(lost.Stats.Ran.Milliseconds, lost.Next!.Place!.Value.Milliseconds);
        Assert.False(lost.IsStartedAgain);
    }

    [Fact]
    public void A_load_whose_numbers_are_lost_starts_again_and_is_unknown()
    {
        var lost = LostAttempt(managers: 1, crashAt: 20, Crash(Manager, 20));

        Assert.True(lost.IsStartedAgain);
        Assert.InRange(lost.Unknown.Milliseconds, 15_000, 40_000);
    }

    [Fact]
    public void A_manager_that_crashes_loses_only_the_numbers_since_it_last_saved_them()
    {
        var lost = LostAttempt(managers: 1, crashAt: 80, Crash(Manager, 80));

        Assert.InRange(lost.Stats.Ran.Milliseconds, 45_000, 75_000);
        Assert.True(lost.Stats.Ran + lost.Unknown >= Seconds(75), $"{lost.Unknown} are unknown");
    }

    private static EarlierAttempt LostAttempt(int managers, int crashAt, PlannedFault ofManager)
    {
        var smallest = CalmPlan.Smallest;
        var plan = smallest with
        {
            Topology = smallest.Topology with
            {
                Datacenters = [smallest.Topology.Datacenters[0] with { Managers = managers }],
            },
            Options = smallest.Options with
            {
                Families = [.. smallest.Options.Families, ofManager.Family, Crash(Manager, 0).Family],
            },
            Faults = [Crash("dc-a/worker-1", crashAt), ofManager],
            FaultsEnd = Seconds(100),
            Operations = [new PlannedOperation.Submit(Seconds(5), 0, Load, Watches: true)],
        };
        var seen = new Ends();
        Assert.Null(PlanRunner.Run(plan, checkers: [.. AllCheckers.Create(), seen]).Failure);
        return Assert.Single(Assert.Single(JobReport.Of(seen.Last!).Runs).Earlier);
    }

    private static PlannedFault.Crash Crash(string node, int at) =>
        new(Seconds(at), node, CrashPoint.Anywhere, CrashExtent.Process, Restart: Seconds(8));

    private static Duration Seconds(int seconds) => Duration.FromSeconds(seconds);

    private sealed class Ends() : Checker("ends", CheckerViews.None)
    {
        public JobStatus? Last { get; private set; }

        public override void OnAnswer(
            SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
        {
            if (response is ClientResponse.Status { Job: { IsTerminal: true } job }) Last = job;
        }
    }
}
