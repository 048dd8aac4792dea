using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Foundations.Durability;

namespace Hyperscale.Det.Tests.Core.Nodes.Layouts;

/// <summary>What logs show about the topology that they were written with.</summary>
public sealed class LayoutTracesTests
{
    private static readonly NodeId First = NodeId.Of("gate-1");

    [Fact]
    public void No_history_of_a_cluster_that_has_worked_contradicts_its_topology()
    {
        for (ulong seed = 0; seed < 300; seed++)
        {
            var rng = new Rng(seed);
            var topology = Of((int)rng.Between(1, 5), (int)rng.Between(1, 24), (int)rng.Between(1, 4));
            var disks = new Disks();
            disks.Run(topology, topology.Gates);
            for (var start = 0; start < 4; start++)
            {
                disks.Run(topology, [.. topology.Gates.Where(_ => rng.Chance(3, 4))], rng.Between(0, 200));
                Assert.All(topology.Gates, gate => Assert.Null(disks.Contradiction(gate, topology)));
            }
        }
    }

    [Theory]
    [InlineData(1, 3, 64, 3, "gate-1 kept its jobs alone")]
    [InlineData(3, 1, 64, 3, "gate-1 shared its ledger")]
    [InlineData(3, 5, 64, 3, "it has ledger group")]
    [InlineData(5, 3, 64, 3, "it lacks ledger group")]
    [InlineData(3, 3, 63, 3, "it has ledger group 63")]
    [InlineData(3, 3, 65, 3, "it lacks ledger group 64")]
    [InlineData(3, 3, 64, 2, "it has ledger group")]
    public void A_log_contradicts_another_topology(int was, int gates, int groups, int replicas, string shown)
    {
        var disks = new Disks();
        disks.Run(Of(was), Of(was).Gates);

        Assert.StartsWith(
            shown, disks.Contradiction(First, Of(gates, groups, replicas)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_gate_that_only_waited_for_added_gates_may_be_alone_again()
    {
        var disks = new Disks();
        disks.Run(Of(1), [First]);
        disks.Run(Of(3), [First]);

        Assert.Null(disks.Contradiction(First, Of(1)));
    }

    [Fact]
    public void Groups_above_those_of_copies_without_a_record_are_new()
    {
        var (copies, ledgers) = CopyOfFirst(Of(1));

        Assert.Null(copies.Refusal(Of(2, 100, 1), ledgers));
        Assert.Contains("rises from 64 to 100", copies.Warning(Of(2, 100, 1), ledgers));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Copies_without_a_record_may_not_lack_a_lower_group(int gates)
    {
        var (copies, ledgers) = CopyOfFirst(Of(2, 64, 1));

        Assert.Matches(
            @"^no copy has ledger group \d+; add copies of the other", copies.Refusal(Of(gates), ledgers));
    }

    [Fact]
    public void One_entry_shows_that_a_log_was_in_use()
    {
        var disks = new Disks();
        disks.Run(Of(1), [First]);

        Assert.True(disks.TracesOf(First)!.HasEntries);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(5, 3)]
    public void A_group_has_no_more_copies_than_gates_or_replicas(int gates, int copies) =>
        Assert.Equal(copies, Of(gates).CopiesOf(First));

    [Fact]
    public void A_copy_that_has_lost_its_highest_group_is_not_enough()
    {
        var (copies, ledgers) = CopyOfFirst(Of(1, groups: 3));
        var writer = new FieldWriter();
        GroupRecord.Write(writer, new GroupRecord(3, new VsrRecord.DiskLost(1, 1)));
        Assert.True(ledgers.TryAdd(default, [writer.ToArray()]));

        Assert.Matches("^no copy has ledger group 3", copies.Refusal(Of(1, groups: 4), ledgers));
    }

    [Fact]
    public void Views_that_began_in_another_order_do_not_show_a_gate_alone()
    {
        var disks = new Disks();
        disks.Run(Of(1), [First]);

        disks.LogOf(First).AddRange(disks.LogOf(First)[..3]);
        disks.LogOf(First).RemoveRange(0, 3);

        Assert.NotNull(disks.TracesOf(First));
        Assert.Null(disks.Contradiction(First, Of(3)));
    }

    [Fact]
    public void The_log_of_another_group_does_not_show_that_a_view_began_at_once()
    {
        var disks = new Disks();
        disks.Run(Of(1, groups: 2), [First]);
        var log = disks.LogOf(First);

        // Group 0 installs its log once more, right after group 1 has joined its view.
        log.Insert(4, log[1]);

        Assert.Matches("^gate-1 shared its ledger", disks.Contradiction(First, Of(1, groups: 2)));
    }

    [Fact]
    public void A_newer_directory_that_lost_its_record_inherits_nothing_and_remembers_its_groups()
    {
        var (disks, disk, writes) = (new Disks(), new CrashableDisk(), new Outbox<DiskCommand>());
        disks.Run(Of(1), [First]);
        var start = new DiskStart(new("test", First), 1, new WallTime(0), 1, EmptyDisk.Unknown);
        foreach (var command in DiskIdentity.Init(start, []).Commands) disk.Execute(command);
        var opening = WriteAheadLog.Open(WalOptions.Default, start, disk.Read());
        opening.Log!.Append(
            disks.LogOf(First).ConvertAll(record => new WalRecord(WalRecordKind.LogEntry, record)), writes);
        foreach (var command in opening.Plan.Concat(writes.Effects)) disk.Execute(command);

        Assert.True(LayoutTraces.In(disk.Read())!.HasEntries);
        Assert.Equal(LayoutOrigin.Unknown, LayoutDecision.OriginOf(disk.Read()));
        Assert.True(StoppedNode.Of("data", disk.Read())!.Remembers(0));
    }

    private static (LayoutCopies, LedgerCopies) CopyOfFirst(Topology topology)
    {
        var (disks, copies, ledgers) = (new Disks(), new LayoutCopies(), new LedgerCopies());
        disks.Run(topology, topology.Gates);
        copies.Add(new WalIdentity("old", First), []);
        Assert.True(ledgers.TryAdd(default, disks.LogOf(First)));
        return (copies, ledgers);
    }

    private static Topology Of(int gates, int groups = 64, int replicas = 3) => new(
        "test", [.. Enumerable.Range(1, gates).Select(i => NodeId.Of($"gate-{i}"))], [], groups, replicas);

    private sealed class Disks
    {
        private readonly Dictionary<NodeId, List<ReadOnlyMemory<byte>>> _logs = [];

        /// <summary>Starts these gates, and crashes them after so many steps.</summary>
        public void Run(Topology topology, IReadOnlyList<NodeId> gates, long steps = long.MaxValue)
        {
            var nodes = new Dictionary<NodeId, LedgerReplicas>();
            var inputs = new Queue<(NodeId To, ReplicaInput Input)>();
            foreach (var gate in gates)
            {
                var groups = Enumerable.Range(0, topology.LedgerGroups)
                    .Select(group => (group, Members: topology.ReplicasOfGroup(group)))
                    .Where(group => group.Members.Contains(gate));
                nodes[gate] = new LedgerReplicas(gate, groups, ReplicaTimes.Default);
                _logs.TryAdd(gate, []);
                inputs.Enqueue((gate, new ReplicaInput.Recovered(0, default, [.. _logs[gate]], 1, null)));
            }

            while (steps-- > 0 && inputs.TryDequeue(out var next))
            {
                if (!nodes.TryGetValue(next.To, out var node)) continue;
                var outbox = new Outbox<ReplicaEffect>();
                node.Step(next.Input, Instant.Zero, outbox);
                var appends = outbox.Effects.OfType<ReplicaEffect.Append>().ToList();
                _logs[next.To].AddRange(appends.Select(append => append.Record));
                if (appends.Count > 0)
                    inputs.Enqueue((next.To, new ReplicaInput.Persisted(node.AppendedLsn)));
                foreach (var send in outbox.Effects.OfType<ReplicaEffect.Send>())
                    inputs.Enqueue((send.To, new ReplicaInput.Received(next.To, send.Messages)));
            }
        }

        public List<ReadOnlyMemory<byte>> LogOf(NodeId gate) => _logs[gate];

        public LayoutTraces? TracesOf(NodeId gate)
        {
            var records = _logs.GetValueOrDefault(gate, [])
                .ConvertAll(record => new WalRecord(WalRecordKind.LogEntry, record));
            return LayoutTraces.Of(new RecoveredLog(0, default, records));
        }

        public string? Contradiction(NodeId gate, Topology topology) =>
            TracesOf(gate)?.Contradiction(gate, DataLayout.Of(topology, gate));
    }
}
