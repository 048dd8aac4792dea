using System.Numerics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Protocol.JobCodec;

/// <summary>Keeps counters, unique rows and random values apart between the workflows of a job, without any
/// message between their workers.</summary>
public static class SharedValues
{
    /// <summary>The workflow as its worker needs it: with its share of what other workflows use too. Shares
    /// are in proportion to <c>vus</c> or <c>rate</c>. It also gets the values of <c>before</c>.</summary>
    public static WorkflowSpec WorkflowOf(JobSpec job, int index)
    {
        var workflow = job.Workflows[index];
        if (job.Given.Count > 0 && workflow is { Scenario: not null } or { Tool.TakesValues: true })
            workflow = workflow with { Given = job.Given };
        if (workflow.Scenario is not { } scenario) return workflow;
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

    /// <summary>The same for all datacenters together. The parts of a total send what one datacenter with
    /// the whole load would send.</summary>
    public static WorkflowSpec WholeOf(JobSpec job, int index) =>
        job.Datacenters.IsTotal ? WorkflowOf(job, index) with { Datacenters = 1 } : WorkflowOf(job, index);

    /// <summary>Makes the random values of an attempt differ from those of every other workflow and attempt,
    /// and without a <c>seed</c> from those of every other job.</summary>
    /// <param name="index">Of the workflow in its job.</param>
    /// <param name="fresh">Random bits.</param>
    public static ulong Salt(WorkflowSpec workflow, int index, int epoch, int attempt, ulong fresh)
    {
        if (workflow.Scenario is not { RepeatsValues: true }) return fresh;
        // A job of one workflow sends the same values for its seed in every release.
        if (index == workflow.Part.Index && !workflow.IsOnce && epoch <= 1 && attempt <= 1) return 0;
        return Rng.Draw((ulong)epoch, workflow.IsOnce ? "once" : "workflow", workflow.Name, (ulong)attempt);
    }

    private static long WeightOf(WorkflowSpec workflow) =>
        workflow.Vus ?? (((workflow.Rate?.Thousandths ?? 1) + 999) / 1000);
}
