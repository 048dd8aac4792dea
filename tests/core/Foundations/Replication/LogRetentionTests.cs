using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Foundations.Replication;

public sealed class LogRetentionTests
{
    private const int EntryBytes = 10;
    private const int StateBytes = 100 * EntryBytes;

    private readonly VsrLog _log = new(LogPosition.Start, new WallTime(0));

    [Theory]
    [InlineData(2, 1_000_000)]
    [InlineData(1000, 20)]
    public void Entries_after_a_sent_state_stay_until_they_are_larger_than_it(int entries, int bytes)
    {
        var retention = Create(entries, bytes);
        Apply(retention, 50);
        retention.Pin(1, _log.Op, StateBytes);

        Apply(retention, 99);
        Assert.Equal(50, _log.Base.Op);
        Apply(retention, 4);
        Assert.InRange(_log.Op - _log.Base.Op, 2, 6);
    }

    [Theory]
    [InlineData(1, 50)]
    [InlineData(2, 0)]
    public void A_newer_state_frees_only_the_entries_for_the_same_peer(int peer, int keptAfter)
    {
        var retention = Create(entries: 2, bytes: 20);
        retention.Pin(1, _log.Op, StateBytes);
        Apply(retention, 50);

        retention.Pin(peer, _log.Op, StateBytes);
        Apply(retention, 20);

        Assert.Equal(keptAfter, _log.Base.Op);
    }

    [Fact]
    public void A_large_state_keeps_only_so_many_small_entries()
    {
        var retention = Create(entries: 2, bytes: 20);
        retention.Pin(1, _log.Op, int.MaxValue);

        Apply(retention, 262_145);

        Assert.Equal(2, _log.Op - _log.Base.Op);
    }

    private static LogRetention Create(int entries, int bytes) =>
        new(VsrConfig.Default(0, [NodeId.Of("gate-a")], 0) with { KeptEntries = entries, KeptBytes = bytes });

    private void Apply(LogRetention retention, int count)
    {
        for (var i = 0; i < count; i++)
        {
            _log.Append(VsrEntry.After(_log.End, 0, new WallTime(0), new byte[EntryBytes]));
            retention.OnApplied(_log[_log.Op]);
            retention.Trim(_log, commit: _log.Op, slowest: _log.Op);
        }
    }
}
