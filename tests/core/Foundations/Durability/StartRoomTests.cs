using Hyperscale.Det.Foundations.Durability;

namespace Hyperscale.Det.Tests.Core.Foundations.Durability;

/// <summary>A start on a full disk: what it gives up, and when it cannot go on.</summary>
public sealed class StartRoomTests
{
    private static readonly WalOptions Options = LogHistory.Options;

    [Fact]
    public void Half_made_files_are_deleted_before_anything_is_written()
    {
        var history = Started();
        history.Disk.Execute(new DiskCommand.CreateFile("wal.tmp", 20_000));
        history.Disk.Execute(new DiskCommand.CreateFile("snap.tmp", 10));

        var plan = history.PlanOpen();

        Assert.Equal(
            [
                new DiskCommand.Delete("snap.tmp"), new DiskCommand.Delete("wal.tmp"),
                new DiskCommand.SyncDirectory(),
            ],
            plan.Take(3));
        history.Do(plan);
        Assert.DoesNotContain(history.Disk.Names, name => name.EndsWith(".tmp", StringComparison.Ordinal));
    }

    [Fact]
    public void A_start_keeps_a_reserve_where_there_is_room_for_it()
    {
        var history = Started();

        Assert.Equal(Options.ReserveBytes, history.Disk.LengthOf(WalFiles.Reserve));
        Assert.DoesNotContain(history.PlanOpen(), IsOfReserve);
    }

    [Fact]
    public void A_start_on_a_full_disk_lives_on_the_reserve_and_the_next_snapshot_makes_it_again()
    {
        var history = Started();
        history.Do(history.PlanAppend(Record(1000), Record(1000)));

        history.FreeBytes = 0;
        var plan = history.PlanOpen();
        Assert.Equal(new DiskCommand.Delete(WalFiles.Reserve), plan[0]);
        Assert.True(
            plan.OfType<DiskCommand.CreateFile>().Sum(create => create.Length) <= Options.ReserveBytes);
        history.Do(plan);
        Assert.DoesNotContain(WalFiles.Reserve, history.Disk.Names);

        history.Do(history.PlanAppend(Record(10)));
        history.Do(history.PlanSnapshot(3));
        Assert.Equal(Options.ReserveBytes, history.Disk.LengthOf(WalFiles.Reserve));
        history.Do(history.PlanOpen());
        Assert.Equal(3, history.Log.LastLsn);
    }

    [Fact]
    public void A_start_on_a_full_disk_gives_up_what_the_newest_snapshot_covers()
    {
        var history = Started();
        for (var i = 0; i < 30; i++) history.Do(history.PlanAppend(Record(4000)));
        history.Do(history.PlanSnapshot(2));
        history.Do(history.PlanSnapshot(20));
        history.Disk.Remove(WalFiles.Reserve);
        var start = LogHistory.Start() with { FreeBytes = 0 };

        var opening = WriteAheadLog.Open(Options, start, history.Disk.Read());

        Assert.Null(opening.Fault);
        Assert.Contains(new DiskCommand.Delete(WalFiles.Snapshot(2)), opening.Plan);
        history.Do(opening.Plan);
        Assert.Equal(30, LogHistory.Opening(history.Disk.Read()).Recovered.LastLsn);
    }

    [Fact]
    public void The_log_goes_on_in_the_old_segment_after_a_start_on_a_full_disk()
    {
        var history = Started();
        history.FreeBytes = 0;
        history.Do(history.PlanOpen());

        var plan = history.PlanAppend(Record(100));

        Assert.DoesNotContain(plan, command => command is DiskCommand.CreateFile);
        history.Do(plan);
        Assert.Equal(1, history.Disk.DurableLsn);
    }

    [Fact]
    public void A_start_that_finds_no_room_says_how_much_it_needs_and_changes_nothing()
    {
        var history = Started();
        for (var i = 0; i < 8; i++) history.Do(history.PlanAppend(Record(4000)));
        var start = LogHistory.Start() with { FreeBytes = 1000 };

        var opening = WriteAheadLog.Open(Options, start, history.Disk.Read());

        Assert.Equal(WalVerdict.NoSpace, opening.Fault?.Verdict);
        Assert.StartsWith(
            "its disk is full: the node needs", opening.Fault!.Message, StringComparison.Ordinal);
        Assert.Empty(opening.Plan);
    }

    private static bool IsOfReserve(DiskCommand command) => command
        is DiskCommand.CreateFile { Name: WalFiles.Reserve } or DiskCommand.Delete { Name: WalFiles.Reserve };

    private static LogHistory Started()
    {
        var history = new LogHistory();
        history.Do(history.PlanOpen());
        return history;
    }

    private static WalRecord Record(int bytes) => new(WalRecordKind.LogEntry, new byte[bytes]);
}
