using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.RetriesAndBestEffort;

public sealed class BestEffortManagerTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly JobId Job = new(0, 1);

    private readonly BestEffortManager _machine = new(BestEffortConfig.Standard, Second, Second * 15);

    [Fact]
    public void A_new_leader_counts_the_deadline_from_the_start_and_not_from_a_result()
    {
        SlotTimes[] slots = [new(1, Second * 50, HasOutcome: false), new(1, Second * 5, HasOutcome: true)];
        var job = new JobTimes(
            Job, JobActivity.Load, Second * 600, default, Second * 50, Second * 60, new(MinDcs: 2, Of: 2),
            slots)
        {
            Ran = Second * 50,
        };
        var now = Instant.Zero + (Second * 100);

        _machine.Step(new DeadlineInput.Changed(job), now, new Outbox<DeadlineEffect>());

        Assert.Equal(now + (Second * 10), _machine.NextDeadline);
    }
}
