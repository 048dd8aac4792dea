using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Nodes.Gate.Datacenters;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Datacenters;

public sealed class WorkerFitTests
{
    private static readonly DatacenterView Free = new("free", true, false, 2, 4);
    private static readonly DatacenterView Silent = new("silent", false, false, 0, 0);
    private static readonly DatacenterView Small = new("aa-small", true, false, 2, 1);

    [Fact]
    public void A_job_is_unplaceable_only_when_everyone_it_may_use_is_known_to_be_too_small()
    {
        var spec = Specs.Job(cores: 2);

        Assert.Equal(
            "no worker is large enough: workflow work needs 2 cores; the largest workers have: aa-small 1",
            WorkerFit.FindFault(spec, 1, [Small])!.Message);
        Assert.Null(WorkerFit.FindFault(spec, 1, [Small, Silent]));
        Assert.Null(WorkerFit.FindFault(spec, 1, [Small, Free]));
        Assert.NotNull(WorkerFit.FindFault(spec, 2, [Small, Free]));
        Assert.Null(WorkerFit.FindFault(spec, 1, [Small with { Workers = 0 }]));
        Assert.Null(WorkerFit.FindFault(spec, 1, [Small with { IsGathering = true }]));
        Assert.Null(WorkerFit.FindFault(spec, 1, []));
        Assert.NotNull(WorkerFit.FindFault(Specs.Job(cores: 2, only: ["aa-small"]), 1, [Small, Free]));
    }

    [Fact]
    public void A_job_needs_a_worker_for_each_part_of_a_workflow()
    {
        var spec = Specs.Job();
        spec = spec with { Workflows = WorkflowParts.Spread(spec.Workflows, [3]) };
        var uneven = new DatacenterView("uneven", true, false, 3, 8) { Sizes = CoresByWorker.Of([8, 1, 1]) };

        var fault = WorkerFit.FindFault(spec, 1, [Free])!;
        Assert.Equal("$.workflows[0].workers", fault.Path);
        Assert.Equal(
            "no datacenter has enough workers: workflow work needs 3 workers with 1 core each; "
                + "there are: free 2",
            fault.Message);
        Assert.Null(WorkerFit.FindFault(spec, 1, [Free, uneven]));
        Assert.True(new JobNeeds(spec.Workflows).LacksWorkers(Free.WorkersWith));
        Assert.False(new JobNeeds(spec.Workflows).LacksWorkers(uneven.WorkersWith));
        spec = spec with { Workflows = [.. spec.Workflows.Select(workflow => workflow with { Cores = 2 })] };
        Assert.NotNull(WorkerFit.FindFault(spec, 1, [uneven]));
    }
}
