using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

/// <summary>Trees that the kernel killed, or killed a part of, at their limit of memory.</summary>
public sealed class KernelLimitTests
{
    private readonly GuardBench _bench = new();

    private ResourceGuard Guard => _bench.Guard;

    [Fact]
    public void What_the_kernel_left_of_a_tree_at_its_limit_of_memory_is_killed_at_once()
    {
        _bench.Look(memory: 0.2, processes: 3);
        _bench.Pass();
        _bench.Show(memory: 0.1, processes: 2, killedAtLimit: 1);

        Assert.Equal(new GuardEffect.Terminate(), _bench.History[^1]);
        Assert.Equal(
            [GuardLevel.Warn, GuardLevel.Throttle, GuardLevel.Kill], _bench.Levels(GuardDimension.Memory));
        var kill = Guard.Evidence!;
        // A sixteenth and 32 MiB above the budget.
        Assert.Equal([200_000_000, 100_000_000, 1_096_054_432], kill.Samples.Select(sample => sample.Raw));
        Assert.Equal(
            "memory of 1045.3 MiB against a budget of 953.7 MiB; 3 processes killed at the kernel's limit",
            kill.Message);
    }

    [Fact]
    public void A_tree_that_ended_at_the_kernels_limit_of_memory_has_the_evidence_of_a_kill()
    {
        _bench.Look(memory: 0.95);
        _bench.When(new GuardInput.Exited(new TreeEnd(0, KilledAtLimit: 4)));

        Assert.DoesNotContain(new GuardEffect.Terminate(), _bench.History);
        Assert.Equal(GuardLevel.Kill, Guard.LevelOf(GuardDimension.Memory));
        Assert.Equal((GuardDimension.Memory, 4, true), (
            Guard.Evidence!.Violation, Guard.Evidence.ProcessesKilled, Guard.Evidence.WasByKernel));
        Assert.Equal(Instant.Never, Guard.NextDeadline);
    }
}
