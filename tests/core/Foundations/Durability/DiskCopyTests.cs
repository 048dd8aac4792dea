using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Foundations.Durability;

/// <summary>Copies of a directory that its node goes on writing.</summary>
public sealed class DiskCopyTests
{
    [Fact]
    public void The_newest_files_are_read_first_and_only_those_that_a_start_reads() => Assert.Equal(
        [WalFiles.Segment(12), WalFiles.Segment(3), WalFiles.Snapshot(7), WalFiles.Identity],
        DiskCopy.Order(
            [WalFiles.Identity, WalFiles.Segment(3), "lock", WalFiles.Spare, WalFiles.Snapshot(7),
                WalFiles.Segment(12)]));

    [Fact]
    public void A_copy_has_the_owner_and_the_records_of_its_node()
    {
        var history = Filled();

        var opened = DiskCopy.Open(Files(history), out var fault);

        Assert.Null(fault);
        Assert.Equal((LogHistory.Start().Identity, 3L), (opened!.Value.Owner, opened.Value.Log.LastLsn));
    }

    [Fact]
    public void Files_of_different_moments_are_no_copy()
    {
        var history = Filled();
        var files = Files(history).Where(file => !WalFiles.TryParseSegment(file.Name, out _)).ToList();
        Assert.Null(DiskCopy.Open(files, out _));
        Assert.Null(DiskCopy.Open([], out _));
    }

    private static LogHistory Filled()
    {
        var history = new LogHistory();
        history.Do(history.PlanOpen());
        var rng = new Rng(1);
        for (var i = 0; i < 3; i++) history.Do(history.PlanAppend(LogHistory.Record(rng, payloadMax: 100)));
        return history;
    }

    private static IReadOnlyList<DiskFile> Files(LogHistory history) =>
        [.. history.Disk.Read().Where(file => WalFiles.IsRead(file.Name))];
}
