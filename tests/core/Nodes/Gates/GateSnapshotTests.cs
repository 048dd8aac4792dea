using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

public sealed class GateSnapshotTests
{
    [Fact]
    public void A_gate_takes_jobs_during_a_snapshot_and_has_all_after_a_restart()
    {
        var bench = new GateBench(
            GateBench.OneGate with { LedgerGroups = 4 },
            GateBench.WithoutRetries with { SnapshotEveryRecords = 30, SnapshotStepBytes = 1 });
        var jobs = Enumerable.Range(0, 30).Select(_ => bench.Submit(Dispatch.Job())).ToList();
        Assert.Equal(0, bench.Snapshots);

        bench.Pass(Duration.FromMilliseconds(200));
        Assert.Equal(1, bench.Snapshots);
        bench.Restart();

        Assert.Equal(jobs.Order(), bench.Gate.Ledger.Live.Select(job => job.Id).Order());
    }
}
