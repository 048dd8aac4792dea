using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>The cores that the workflows of a job need in one datacenter.</summary>
public sealed class JobNeeds
{
    public JobNeeds(IReadOnlyList<WorkflowSpec> workflows)
    {
        var lengths = LengthsOf(workflows);
        All = [.. workflows.Select((one, i) => CoreNeed.Of(one) with { Workflow = i, Length = lengths[i] })];
        First =
        [
            .. All.Where(need => workflows[need.Workflow] is { IsFirst: true, Part.Index: 0 })
                .OrderByDescending(need => need.Cores),
        ];
    }

    /// <summary>One for each workflow, in the job's order.</summary>
    public IReadOnlyList<CoreNeed> All { get; }

    /// <summary>What the job begins with. The largest comes first, because a small workflow could take cores
    /// of the only worker that is large enough for it.</summary>
    public IReadOnlyList<CoreNeed> First { get; }

    /// <summary>Workflows that follow another without a pause come before all waiting jobs. So the cores of a
    /// workflow count as used until the longest such chain has ended.</summary>
    private static Duration[] LengthsOf(IReadOnlyList<WorkflowSpec> workflows)
    {
        Duration[] lengths = [.. workflows.Select(ExpectedDuration.Of)];
        // Dependencies have no circle, so the longest chain limits the rounds.
        for (var isChanged = true; isChanged;)
        {
            isChanged = false;
            for (var later = workflows.Count - 1; later >= 0; later--)
            {
                if (workflows[later].Pause > Duration.Zero) continue;
                foreach (var earlier in workflows[later].DependsOn)
                {
                    var chain = ExpectedDuration.Of(workflows[earlier]) + lengths[later];
                    if (chain > lengths[earlier]) (lengths[earlier], isChanged) = (chain, true);
                }
            }
        }

        return lengths;
    }
}
