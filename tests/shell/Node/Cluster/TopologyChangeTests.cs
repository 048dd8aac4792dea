using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Tests.Shell.Node.Cluster;

/// <summary>An operator changes the topology of a stopped cluster. The judge is a client that remembers the
/// ids of its finished jobs.</summary>
[Slow]
public sealed class TopologyChangeTests
{
    private const int Jobs = 6;

    public enum Change { AddGates, RemoveGate, ReplaceGate, MoreGroups, OtherReplicas }

    // With a record, all changes take the same way. Without one, each shows differently in the data.
    public static TheoryData<Change, bool> Changes =>
    [
        new TheoryDataRow<Change, bool>(Change.AddGates, false),
        .. Enum.GetValues<Change>()
            .Select(change => new TheoryDataRow<Change, bool>(change, true) { Explicit = true }),
    ];

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task A_change_of_gates_is_refused_and_a_restore_keeps_every_job(
        Change change, bool isUpgrade)
    {
        var (before, after) = Draw(change, Rng.Stream(29, change.ToString(), n: isUpgrade ? 1UL : 0));
        await using var bench = new TopologyBench();
        var jobs = await RunAsync(bench, before, isUpgrade);

        var refusals = bench.Start(after);
        if (isUpgrade && refusals.Count == 0) await bench.Log.NextAsync("was made by 'hyperscale init'");
        else Assert.Contains("'hyperscale restore'", refusals[0], StringComparison.Ordinal);
        await bench.StopAsync();

        after = after with { ClusterId = "second" };
        bench.BackUpAndRestore(before, after);
        await AssertKeptAsync(bench, after, jobs);
    }

    [Fact(Explicit = true)]
    public async Task An_upgrade_with_a_new_datacenter_and_another_order_of_gates_keeps_every_job()
    {
        var before = Cluster(gates: 3);
        await using var bench = new TopologyBench();
        var jobs = await RunAsync(bench, before, isUpgrade: true);

        // The only worker is in the first datacenter, so the gates must accept the new manager.
        await AssertKeptAsync(
            bench,
            before with
            {
                Gates = [.. before.Gates.Reverse()],
                Datacenters = [new DatacenterTopology("dc-b", Names("other", 1)), .. before.Datacenters],
            },
            jobs);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Explicit = true)]
    public async Task More_managers_are_refused_until_all_have_new_directories(bool isUpgrade)
    {
        var before = Cluster(gates: 1);
        var after = before with { Datacenters = [new DatacenterTopology("dc-a", Names("manager", 3))] };
        await using var bench = new TopologyBench();
        var jobs = await RunAsync(bench, before, isUpgrade);

        var refusals = bench.Start(after);
        if (isUpgrade) await bench.Log.NextAsync("To add managers");
        else Assert.Contains("managers was [manager-1]", Assert.Single(refusals), StringComparison.Ordinal);
        await bench.StopAsync();

        bench.MoveAway(after.Datacenters[0].Managers);
        await AssertKeptAsync(bench, after, jobs);
    }

    private static async Task<JobId[]> RunAsync(TopologyBench bench, Topology topology, bool isUpgrade)
    {
        Assert.Empty(bench.Start(topology));
        var jobs = await bench.RunJobsAsync(Jobs);
        await bench.StopAsync();
        if (isUpgrade) bench.ForgetLayouts();
        return jobs;
    }

    private static async Task AssertKeptAsync(TopologyBench bench, Topology topology, JobId[] jobs)
    {
        Assert.Empty(bench.Start(topology));
        foreach (var job in jobs) Assert.True(await bench.HasEndedAsync(job), $"job {job} is lost");
        Assert.Empty((await bench.RunJobsAsync(Jobs)).Intersect(jobs));
    }

    private static (Topology Before, Topology After) Draw(Change change, Rng rng)
    {
        var gates = change == Change.AddGates ? 1 : (int)rng.Between(3, 4);
        var before = Cluster(gates) with { LedgerGroups = (int)rng.Between(8, 16) };
        return (before, change switch
        {
            Change.AddGates => before with { Gates = Names("gate", (int)rng.Between(3, 5)) },
            Change.RemoveGate => before with { Gates = Names("gate", 1) },
            Change.ReplaceGate => before with { Gates = [.. before.Gates.Skip(1), NodeId.Of("gate-new")] },
            Change.MoreGroups => before with { LedgerGroups = (int)rng.Between(17, 32) },
            Change.OtherReplicas => before with { ReplicasPerGroup = (int)rng.Between(1, 2) },
            _ => throw new ArgumentOutOfRangeException(nameof(change)),
        });
    }

    private static Topology Cluster(int gates) => new(
        "first", Names("gate", gates), [new DatacenterTopology("dc-a", Names("manager", 1))], 8);

    private static List<NodeId> Names(string prefix, int count) =>
        [.. Enumerable.Range(1, count).Select(i => NodeId.Of($"{prefix}-{i}"))];
}
