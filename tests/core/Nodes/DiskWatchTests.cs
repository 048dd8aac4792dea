using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Tests.Core.Nodes;

public sealed class DiskWatchTests
{
    private readonly DiskWatch _watch = new();

    [Fact]
    public void A_disk_hangs_after_ten_seconds_and_until_it_confirms_a_record()
    {
        var changes = Enumerable.Range(0, 30).Where(second => Look(second, second < 20 ? 5 : 6)).ToList();

        Assert.Equal([10, 20], changes);
        Assert.False(_watch.Hangs);
    }

    [Fact]
    public void A_slow_disk_that_always_has_work_does_not_hang() =>
        Assert.DoesNotContain(Enumerable.Range(0, 100), second => Look(second, persistedLsn: second / 9));

    [Fact]
    public void A_process_that_was_frozen_does_not_blame_its_disk()
    {
        Look(0, 5);
        Look(600, 5);

        Assert.False(_watch.Hangs);
    }

    [Fact]
    public void An_idle_disk_needs_no_timer()
    {
        Look(0, 5);
        _watch.Observe(6, isWaiting: false, Instant.Zero);

        Assert.Equal(Instant.Never, _watch.NextDeadline);
    }

    private bool Look(int second, long persistedLsn) =>
        _watch.Observe(persistedLsn, isWaiting: true, Instant.Zero + Duration.FromSeconds(second));
}
