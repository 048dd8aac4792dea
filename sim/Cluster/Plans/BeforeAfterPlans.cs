using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Gives jobs steps that run once, before and after their load.</summary>
internal static class BeforeAfterPlans
{
    public static PlannedJob AddTo(PlannedJob job, ulong seed)
    {
        var rng = Rng.Stream(seed, "before and after", job.Name);
        return job with { Before = Length(), After = Length() };

        Duration? Length() =>
            rng.Chance(3, 4) ? rng.Between(Duration.FromMilliseconds(10), Duration.FromSeconds(3)) : null;
    }

    /// <summary>Adds a job that fills a datacenter, and a longer one that takes all its cores next.</summary>
    public static Plan WithFullDatacenter(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, "full datacenter");
        var datacenter = rng.Pick(plan.Topology.Datacenters);
        var (at, second) = (rng.Between(plan.FaultsEnd / 5, plan.FaultsEnd / 2), Duration.FromSeconds(1));
        return plan with
        {
            Operations =
            [
                .. plan.Operations,
                new PlannedOperation.Submit(at, 0, Job("fills", second * 3) with { After = second }, true),
                new PlannedOperation.Submit(at + second, 0, Job("follows", second * 12), Watches: false),
            ],
        };

        PlannedJob Job(string name, Duration length) => new(
            name, 1, [], [datacenter.Name], null, null, null,
            [.. datacenter.WorkerCores.Select(cores =>
                new PlannedWorkflow(WorkflowKind.Exec, cores, length, second, []))])
        {
            Target = plan.Targets[0].Host,
        };
    }

    /// <summary>How long after its submission a client cancels the job, mostly in the middle of its load;
    /// null for never.</summary>
    public static Duration? CancelOf(PlannedJob job, ulong seed)
    {
        var rng = Rng.Stream(seed, "cancellation before after", job.Name);
        if (job.After is null || !rng.Chance(1, 3)) return null;
        return (job.Before ?? Duration.Zero) + rng.Between(Duration.Zero, job.Workflows[0].Duration);
    }

    /// <summary>Gives the http workflows steps, because only steps get the values of <c>before</c>.</summary>
    public static JobSpec AddTo(JobSpec spec, PlannedJob job) => job is { Before: null, After: null }
        ? spec
        : spec with
        {
            Before = StepsOf("before", job.Before, job.Target),
            After = StepsOf("after", job.After, job.Target),
            Workflows = [.. spec.Workflows.Select(WithStep)],
        };

    private static WorkflowSpec? StepsOf(string name, Duration? length, string target)
    {
        if (length is not { } time) return null;
        var steps = new PlannedWorkflow(WorkflowKind.Http, Cores: 1, time, Duration.FromSeconds(2), []);
        var workflow = WithStep(steps.ToSpec(0, target));
        return workflow with { Name = name, Vus = 1, IsOnce = true, RestartsOnRetry = true };
    }

    private static WorkflowSpec WithStep(WorkflowSpec workflow)
    {
        if (workflow is not { Http: { } http, Scenario: null }) return workflow;
        var request = new RequestSpec("GET", TextTemplate.Literal(http.Url), [], null, [], http.Timeout);
        return workflow with { Scenario = new ScenarioSpec([new StepSpec("get", request)], [], [], Seed: 1) };
    }
}
