using System.Numerics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobCodec;

/// <summary>Keeps counters, unique rows and UUIDs apart between the workflows of a job, without any message
/// between their workers.</summary>
public static class SharedValues
{
    /// <summary>The workflow as its worker needs it: with its share of what other workflows use too. Shares
    /// are in proportion to <c>vus</c> or <c>rate</c>. It also gets the values of <c>before</c>.</summary>
    public static WorkflowSpec WorkflowOf(JobSpec job, int index)
    {
        var workflow = job.Workflows[index];
        if (workflow.Scenario is not { } scenario) return workflow;
        if (job.Given.Count > 0) workflow = workflow with { Given = job.Given };
        var lanes = new List<ValueLane>();
        foreach (var (name, source) in scenario.UniqueValues)
        {
            var users = job.Workflows.Index()
                .Where(other => other.Item.Part.Index == 0)
                .Where(other => other.Item.Scenario?.UniqueValues.Any(one => one.Source == source) == true)
                .Select(other => (other.Index, Weight: WeightOf(other.Item))).ToList();
            if (users.Count < 2) continue;
            var unit = (long)users.Aggregate(
                BigInteger.Zero, (divisor, user) => BigInteger.GreatestCommonDivisor(divisor, user.Weight));
            var before = users.Where(user => user.Index < index - workflow.Part.Index).Sum(u => u.Weight);
            lanes.Add(new ValueLane(
                name, before / unit, WeightOf(workflow) / unit, users.Sum(user => user.Weight) / unit));
        }

        return lanes.Count == 0 ? workflow : workflow with { Lanes = lanes };
    }

    /// <summary>Makes the UUIDs of a workflow differ from those of every other one, and without a
    /// <c>seed</c> from those of every other job.</summary>
    /// <param name="index">Of the workflow in its job.</param>
    /// <param name="fresh">Random bits.</param>
    public static ulong UuidSalt(WorkflowSpec workflow, int index, ulong fresh)
    {
        if (workflow.Scenario is not { RepeatsUuids: true }) return fresh;
        // A job of one workflow sends the same UUIDs for its seed in every release.
        return index == workflow.Part.Index && !workflow.IsOnce ? 0 : Rng.HashText(workflow.Name);
    }

    private static long WeightOf(WorkflowSpec workflow) =>
        workflow.Vus ?? (((workflow.Rate?.Thousandths ?? 1) + 999) / 1000);
}
