using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>A job of 90 s is cancelled while its datacenter is cut off, and sends its load to the
/// end.</summary>
[Slow]
public sealed class CancelledLoadTests
{
    private static readonly PlannedJob Load = new(
        "load", Datacenters: 1, Preferred: [], Only: [], RetryBudget: null, RetryBudgetPerWorkflow: null,
        BestEffort: null, [new PlannedWorkflow(WorkflowKind.Http, Cores: 1, Seconds(90), Seconds(2), [])]);

    private static readonly Plan Plan = CalmPlan.Smallest.With(new PlannedFault.Partition(
        Seconds(50), Seconds(150), ["dc-a/manager-1", "dc-a/worker-1"], ["gate-1", "client-1"], false))
        with
    {
        FaultsEnd = Seconds(170),
        Operations =
            [
                new PlannedOperation.Submit(Seconds(5), 0, Load, Watches: true),
                new PlannedOperation.Cancel(Seconds(80), 0, JobOf: 0),
                .. new[] { 115, 145, 165 }.Select(at => new PlannedOperation.Get(Seconds(at), 0, JobOf: 0)),
            ],
    };

    [Fact]
    public void Clients_hear_of_the_silence_and_of_the_end_of_the_load_and_get_its_numbers_in_the_end()
    {
        var seen = Run(Plan);

        var running = seen.Statuses.Last(job => job.State == JobState.Running).Slots[0];
        Assert.InRange(running.SilentFor!.Value.Milliseconds, 15_000, 31_000);
        var ended = seen.Statuses.First(job => job.IsTerminal);
        // Its duration and timeout, and the time in which its load can be handed over.
        Assert.InRange((ended.Slots[0].LoadUntil!.Value - ended.Submitted).Milliseconds, 90_000, 121_000);
        Assert.True(JobReport.Of(ended).Totals.IsUnknown);
        Assert.True(seen.Statuses[^2].Slots[0] is { LoadUntil: null, IsUnheard: true });
        var report = JobReport.Of(seen.Statuses[^1]);
        Assert.Equal(JobConclusion.Cancelled, report.Conclusion);
        Assert.Equal(seen.World.Targets.All.Sum(target => target.Total.Requests), report.Totals.Requests);
        Assert.True(report.Totals.Requests > 0);
    }

    [Fact]
    public void A_gate_that_has_lost_the_last_report_names_a_later_end()
    {
        var crash = new PlannedFault.Crash(
            Seconds(55), "gate-1", CrashPoint.Anywhere, CrashExtent.Process, Seconds(1));
        var seen = Run(Plan with { Faults = [.. Plan.Faults, crash] });

        Assert.True(seen.Statuses.Last(job => job.State == JobState.Running).Slots[0] is
        { IsUnheard: true, SilentFor: not null });
        var ended = seen.Statuses.First(job => job.IsTerminal);
        Assert.InRange((ended.Slots[0].LoadUntil!.Value - ended.Submitted).Milliseconds, 190_000, 200_000);
    }

    [Theory(Explicit = true)]
    [InlineData("late-numbers-of-a-cancelled-job-are-dropped")]
    [InlineData("load-is-said-to-end-with-the-last-contact")]
    [InlineData("unreported-load-is-shown-as-none")]
    public void The_checker_notices(string name)
    {
        var file = Path.Combine(AppContext.BaseDirectory, $"{nameof(CancelledLoadTests)}.json");
        File.WriteAllText(file, PlanFile.Write(Plan));
        var simulator = MutatedSimulator.Load(MutantShelf.Named(name)!, out _)!;

        Assert.Equal(1, simulator.Invoke(["replay", "--plan", file], name));
    }

    private static Seen Run(Plan plan)
    {
        var seen = new Seen();
        Assert.Null(PlanRunner.Run(plan, checkers: [.. AllCheckers.Create(), seen]).Failure);
        return seen;
    }

    private static Duration Seconds(long seconds) => Duration.FromSeconds(seconds);

    /// <summary>Keeps what the client is told.</summary>
    private sealed class Seen() : Checker("seen", CheckerViews.None)
    {
        public List<JobStatus> Statuses { get; } = [];

        public override void OnAnswer(
            SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
        {
            if (response is ClientResponse.Status status) Statuses.Add(status.Job);
        }
    }
}
