using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>A leader stores verdicts once the upgrade is over.</summary>
public sealed class GateVerdictTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    [Fact]
    public void Every_gate_stores_the_verdict_of_an_ended_job()
    {
        var trio = new GateTrio();

        var job = RunJob(trio, "first");

        Assert.All(GateTrio.Gates, gate => Assert.Equal(
            JobConclusion.Passed, Find(trio, gate, job).Verdict?.Ending.Conclusion));
    }

    [Fact]
    public void A_job_that_ends_beside_an_older_gate_gets_no_verdict_and_says_so()
    {
        var trio = new GateTrio(areOlder: true) { OlderMinor = ProtocolVersion.Previous.Minor };

        var job = RunJob(trio, "first");
        trio.AreOlder = false;
        trio.Pass(Second * 2);

        var status = trio.GateOf(trio.PrimaryOf(0)).FindEndedStatus(job, trio.Now)!;
        Assert.Null(status.Verdict);
        Assert.Contains(
            JobReport.Of(status).Notes, note => note.Contains("no stored verdict", StringComparison.Ordinal));
        Assert.NotNull(Find(trio, trio.PrimaryOf(0), RunJob(trio, "second")).Verdict);
    }

    [Fact]
    public void The_upgrade_stays_over_in_all_groups_if_the_gates_restart_while_one_is_down()
    {
        var trio = new GateTrio(groups: 4);
        RunJob(trio, "first");

        foreach (var gate in GateTrio.Gates) trio.Crash(gate);
        foreach (var gate in GateTrio.Gates.Take(2)) trio.Start(gate);
        trio.Pass(Second * 10);

        var jobs = Enumerable.Range(0, 6).Select(number => RunJob(trio, $"later-{number}")).ToList();
        Assert.True(jobs.DistinctBy(job => job.Group).Count() > 1);
        Assert.All(jobs, job => Assert.NotNull(Find(trio, GateTrio.Gates[0], job).Verdict));
    }

    private static JobId RunJob(GateTrio trio, string key)
    {
        var request = trio.Submit(GateTrio.Gates[0], KeyGens.Opaque(key));
        trio.Pass(Second);
        var job = Assert.IsType<ClientResponse.Accepted>(trio.ReplyTo(request)).Job;
        var outcome = new SlotOutcome(SlotState.Completed, "", []);
        trio.Tell(trio.PrimaryOf(job.Group), new Message.SlotFinished(new SlotKey(job, 0, 1), outcome));
        trio.Pass(Second);
        return job;
    }

    private static LedgerJob Find(GateTrio trio, NodeId gate, JobId job) =>
        Assert.Single(trio.LedgerOf(gate).All, stored => stored.Id == job);
}
