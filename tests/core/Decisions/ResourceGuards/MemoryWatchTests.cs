using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

/// <summary>On a worker with 4,096 MiB, whose reserve is 512 MiB.</summary>
public sealed class MemoryWatchTests
{
    private const long MiB = 1 << 20;

    private static readonly Instant Now = Instant.Zero + Duration.FromSeconds(60);

    private readonly MemoryWatch _watch = new();

    [Fact]
    public void Nobody_is_evicted_while_the_reserve_is_free() => Assert.Null(Look(free: 512, Growing(3500)));

    [Fact]
    public void A_leak_goes_before_a_larger_steady_neighbour()
    {
        var leak = Growing(1000);

        Assert.Same(leak, Look(free: 500, Steady(2500), leak));
    }

    [Fact]
    public void A_slow_leak_goes_before_a_small_newcomer()
    {
        var leak = Steady(3300);

        Assert.Same(leak, Look(free: 500, Growing(200), leak));
    }

    [Fact]
    public void Many_small_steps_of_a_leak_add_up()
    {
        var leak = Steady(2500);
        for (var size = 2505; size <= 2600; size += 5) leak.Observe(size * MiB, Now);

        Assert.Same(leak, Look(free: 500, Growing(900), leak));
    }

    [Fact]
    public void An_evicted_workload_keeps_its_size_while_it_dies()
    {
        var leak = Growing(3500);
        Assert.Same(leak, Look(free: 500, leak));

        leak.Observe(0, Now);

        Assert.Equal(3500 * MiB, leak.Bytes);
    }

    [Fact]
    public void A_workload_above_its_own_limit_goes_first()
    {
        var over = Holder(500, Now, limit: 400);

        Assert.Same(over, Look(free: 500, Growing(3000), over));
    }

    [Theory]
    [InlineData(400, 300)]
    [InlineData(0, 50)]
    public void A_small_workload_is_spared_when_other_programs_fill_the_machine(long free, long held) =>
        Assert.Null(Look(free, Growing(held)));

    [Fact]
    public void A_second_workload_is_evicted_only_if_the_free_memory_keeps_falling()
    {
        var (first, second) = (Growing(2000), Growing(1500));

        Assert.Same(first, Look(free: 500, first, second));
        Assert.Null(Look(free: 400, first, second));
        Assert.Null(Look(free: 390, first, second));
        Assert.Same(second, Look(free: 300, first, second));
    }

    [Theory]
    [InlineData(0, 16_384)]
    [InlineData(300, 181)]
    [InlineData(4096, 3343)]
    [InlineData(65_536, 16_384)]
    public void The_default_budget_fits_the_worker(long worker, long budget) =>
        Assert.Equal(budget, ResourceConfig.Fit(ResourceLimits.Default, worker * MiB).MemoryBytes / MiB);

    [Fact]
    public void Workloads_are_measured_only_when_memory_is_short_and_no_eviction_is_under_way()
    {
        var (leak, later) = (Growing(3500), Now + Duration.FromSeconds(5));
        MemoryRoom Free(long free) => new((4096 - free) * MiB, 4096 * MiB);

        Assert.False(_watch.Observe(Free(512), [leak], Now));
        Assert.Same(leak, Look(free: 500, leak));
        Assert.False(_watch.Observe(Free(500), [leak], later));
        Assert.True(_watch.Observe(Free(500), [], later));
    }

    private MemoryHolder? Look(long free, params MemoryHolder[] holders)
    {
        var room = new MemoryRoom((4096 - free) * MiB, 4096 * MiB);
        return _watch.Observe(room, holders, Now) ? _watch.Choose(room, holders, Now) : null;
    }

    private static MemoryHolder Growing(long size) => Holder(size, Now);

    private static MemoryHolder Steady(long size) => Holder(size, Instant.Zero);

    private static MemoryHolder Holder(long size, Instant since, long limit = 3584)
    {
        var holder = new MemoryHolder(limit * MiB);
        holder.Observe(size * MiB, since);
        holder.Observe(size * MiB, Now);
        return holder;
    }
}
