using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Nodes.Gates;

namespace Hyperscale.Det.Tests.Core.Foundations.Replication;

/// <summary>Gates that begin with copies of an earlier cluster's logs.</summary>
public sealed class LedgerCopiesTests
{
    private static readonly Duration Soon = Duration.FromMilliseconds(300);

    private readonly GateTrio _trio = new(groups: 4);

    [Fact]
    public void A_cluster_from_copies_has_what_any_of_them_has()
    {
        // Copied at different times, so that each copy lacks something.
        var copies = new List<IReadOnlyList<WalRecord>>();
        var jobs = new List<JobId>();
        foreach (var gate in GateTrio.Gates)
        {
            for (var i = 0; i < 3; i++) jobs.Add(Submit());
            copies.Add(_trio.DiskOf(gate));
        }

        var lost = Submit();
        var ledgers = new LedgerCopies();
        foreach (var copy in copies)
            Assert.True(ledgers.TryAdd(default, copy.Select(record => record.Payload)));
        _trio.Restore([.. ledgers.RecordsOf(ledgers.Groups).Select(record =>
            new WalRecord(WalRecordKind.LogEntry, record))]);

        foreach (var gate in GateTrio.Gates)
        {
            Assert.All(jobs, job => Assert.True(_trio.LedgerOf(gate).TryGet(job, out _)));
            Assert.False(_trio.LedgerOf(gate).TryGet(lost, out _));
        }

        Assert.Equal(4, GateTrio.Gates.Sum(gate => _trio.GateOf(gate).LedGroups.Count));
        Submit();
    }

    [Fact]
    public void A_copy_that_has_only_joined_a_later_view_does_not_hide_newer_entries()
    {
        var early = _trio.DiskOf(GateTrio.Gates[0]).Select(record => record.Payload);
        var (job, writer, ledgers) = (Submit(), new FieldWriter(), new LedgerCopies());
        GroupRecord.Write(writer, new GroupRecord(job.Group, new VsrRecord.ViewJoined(View: 9)));
        Assert.True(ledgers.TryAdd(default, early.Append(writer.ToArray())));
        Assert.True(ledgers.TryAdd(default, _trio.DiskOf(GateTrio.Gates[1]).Select(one => one.Payload)));

        _trio.Restore([.. ledgers.RecordsOf(ledgers.Groups).Select(record =>
            new WalRecord(WalRecordKind.LogEntry, record))]);

        Assert.True(_trio.LedgerOf(GateTrio.Gates[0]).TryGet(job, out _));
    }

    [Fact]
    public void Records_that_do_not_follow_each_other_are_no_copy()
    {
        Submit();
        var records = _trio.DiskOf(GateTrio.Gates[0]).Select(record => record.Payload).ToList();
        records.Reverse();
        Assert.False(new LedgerCopies().TryAdd(default, records));
    }

    private JobId Submit()
    {
        var asked = _trio.Ask(GateTrio.Gates[0], new ClientRequest.SubmitJob(Specs.Job()));
        _trio.Pass(Soon);
        return Assert.IsType<ClientResponse.Accepted>(_trio.ReplyTo(asked)).Job;
    }
}
