using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Tests.Sim.Checkers;

/// <summary>Three gates. Replica 1 has begun view 1, and replica 0 has followed it.</summary>
public sealed class VsrSpecificationTests
{
    private static readonly VsrEntry First = VsrEntry.After(LogPosition.Start, 1, default, default);
    private static readonly LogPosition AtFirst = new(First.Op, First.Hash);

    private readonly VsrSpecification _checker = new();
    private readonly CheckerBench _bench;
    private readonly long[] _lsn = new long[3];

    public VsrSpecificationTests()
    {
        var plan = CalmPlan.Smallest with { Topology = CalmPlan.Smallest.Topology with { Gates = 3 } };
        _bench = new CheckerBench(_checker, plan).Run();
        Write(0, new VsrRecord.ViewJoined(1));
        Write(1, new VsrRecord.ViewJoined(1), Log(1), new VsrRecord.Appended([First]));
        Write(0, Log(1));
    }

    [Fact]
    public void An_acknowledgement_before_the_write_is_refused()
    {
        Append(0, new VsrRecord.Appended([First]));
        Send(0, new VsrMessage.PrepareOk(1, 0, AtFirst, 0));

        IsRefused("the entry is not on its disk");
    }

    [Fact]
    public void A_vote_that_hides_an_entry_is_refused()
    {
        Write(1, new VsrRecord.ViewJoined(2));
        Send(1, new VsrMessage.DoViewChange(2, 0, 1, LogPosition.Start, []));

        IsRefused("the vote differs from its disk");
    }

    [Fact]
    public void A_view_that_begins_without_the_best_log_is_refused()
    {
        Write(1, new VsrRecord.ViewJoined(2));
        Write(2, new VsrRecord.ViewJoined(2), Log(2));

        IsRefused("no quorum of votes elects this log");
    }

    [Fact]
    public void A_lost_disk_that_returns_with_less_than_it_had_is_refused()
    {
        Write(0, new VsrRecord.Appended([First]), new VsrRecord.DiskLost(1, 1), Log(1));

        IsRefused("this log is older than the lost one");
    }

    [Fact]
    public void A_disk_that_loses_records_unnoticed_ends_the_trace_without_a_verdict()
    {
        _checker.OnStarted(Host(0), RecoveredLog.Nothing);
        Write(0, new VsrRecord.ViewJoined(1));
        _checker.OnEnd();

        Assert.Equal("gates/0", Assert.Single(_checker.Traces, trace => trace.HasEnded).Name);
    }

    private static VsrRecord.LogInstalled Log(long view) =>
        new(view, LogPosition.Start, default, null, [], 0);

    private SimHost Host(int replica) => _bench.Host(_bench.World.Topology.ReplicasOfGroup(0)[replica].Name);

    private void Append(int replica, VsrRecord record)
    {
        var writer = new FieldWriter();
        GroupRecord.Write(writer, new GroupRecord(0, record));
        var bytes = new WalRecord(WalRecordKind.LogEntry, writer.ToArray());
        _checker.OnEffect(Host(replica), new NodeEffect.Append(bytes));
        _lsn[replica]++;
    }

    private void Write(int replica, params VsrRecord[] records)
    {
        foreach (var record in records) Append(replica, record);
        _checker.OnDurable(Host(replica), _lsn[replica]);
    }

    private void Send(int replica, VsrMessage message) => _checker.OnSent(
        Host(replica), NodeId.Of(CheckerBench.Gate), new Message.Replication([new GroupMessage(0, message)]));

    private void IsRefused(string reason) =>
        Assert.Contains(reason, _bench.Breaks(_checker.OnEnd), StringComparison.Ordinal);
}
