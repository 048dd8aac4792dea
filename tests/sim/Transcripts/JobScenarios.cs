using Hyperscale.Det.Jobs;
using static Hyperscale.Det.Tests.Sim.Transcripts.Cluster;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>What happens to jobs while all nodes are well.</summary>
internal static class JobScenarios
{
    public static readonly IReadOnlyList<Scenario> All =
    [
        new("job-runs", """
            A user submits a job, and its only workflow, w0, runs.
            Each step shows what came to a node (<-) and what the node did (->). The gate and the manager
            write each decision to their log, and act once it is on disk.
            """, Seconds(5), One.Does(Submit(0, Job("checkout", 2)))),
        new("workflows-in-order", """
            The second workflow of a job, w1, depends on the first one. It starts once that has completed.
            """, Seconds(5), One.Does(
                Submit(0, Job("checkout", 1) with { Workflows = [Workflow(1), Workflow(1, 1, 0)] }))),
        new("job-in-two-datacenters", """
            A job runs in two datacenters, and has a slot in each. Another job still uses all cores of dc-a.
            So the slot in dc-b waits too, and both begin together.
            """, Seconds(6), Two.Does(
                Submit(-1, Job("other", 2, cores: 2) with { Only = ["dc-a"] }),
                Submit(0, Job("checkout", 2, datacenters: 2)))),
        new("job-waits-and-moves", """
            Both datacenters are full. The job waits in dc-a, which should have free cores first.
            But then a job in dc-b is cancelled. The waiting job moves there, as its second epoch, and runs.
            """, Seconds(2), Two.Does(
                Submit(-3, Job("other-a", 20, cores: 2) with { Only = ["dc-a"] }),
                Submit(-2, Job("other-b", 30, cores: 2) with { Only = ["dc-b"] }),
                Submit(0, Job("checkout", 2)),
                Cancel(1, jobOf: 1))),
        new("job-spills-over", """
            The datacenter that the user prefers, dc-a, is full. The job goes to dc-b, which has free cores.
            """, Seconds(1), Two.Does(
                Submit(-2, Job("other", 100, cores: 2) with { Preferred = ["dc-a"] }),
                Submit(0, Job("checkout", 2, cores: 2) with { Preferred = ["dc-a"] }))),
        new("large-job-is-not-passed", """
            One core is free, but the next job needs two. The manager keeps the worker for it.
            A later job that would not end in time waits too, or else the large one might wait for ever.
            """, Seconds(3.3), One.Does(
                Submit(-1, Job("other", 3)),
                Submit(0, Job("large", 1, cores: 2)),
                Submit(0.5, Job("small", 2)))),
        new("wait-too-long", """
            A job may wait 3 s for cores. None become free in that time, so the job fails.
            """, Seconds(5), One
                .With(gate => gate with { Capacity = gate.Capacity with { JobMaxWait = Seconds(3) } })
                .Does(Submit(-1, Job("other", 20, cores: 2)), Submit(0, Job("checkout", 2)))),
        new("deadline", """
            The workflow of a job may take 4 s, and this gate allows 1 s more. The workflow ends in time, but
            the gate does not hear of it, because the network is broken. At the deadline, the job fails.
            """, Seconds(13), One
                .With(gate => gate with { DefaultDeadlineAllowance = Seconds(1) })
                .With(CutOff(1, 9, "gate-1", "dc-a/manager-1"))
                .Does(Submit(0, Job("checkout", 2) with { RetryBudget = 0 }))),
        new("best-effort", """
            For this job, one of two datacenters is enough, and it waits at most 5 s for the other one.
            dc-b is cut off. So the job completes without it, and the result from dc-b is late.
            """, Seconds(13), Two.With(CutOff(1, 9, "gate-1", "dc-b/manager-1")).Does(
                Submit(0, Job("checkout", 2, datacenters: 2) with
                {
                    BestEffort = new BestEffortSpec(true, MinDcs: 1, Seconds(5), WaitForAll: true),
                }))),
        new("unknown-datacenter", """
            A job names a datacenter that does not exist. The gate refuses it.
            """, Seconds(1), Two.Does(Submit(0, Job("checkout", 2) with { Only = ["dc-x"] }))),
        new("job-too-large", """
            A job needs more cores than any worker has. The gate refuses it.
            """, Seconds(1), Two.Does(Submit(0, Job("checkout", 2, cores: 8)))),
        new("cancel-while-waiting", """
            A job waits for cores, and the user cancels it.
            """, Seconds(3), One.Does(
                Submit(-1, Job("other", 20, cores: 2)),
                Submit(0, Job("checkout", 2)),
                Cancel(1, jobOf: 1))),
        new("cancel-while-running", """
            A job runs, and the user cancels it. The worker asks its processes to end.
            """, Seconds(2), One.Does(Submit(-1, Job("checkout", 20)), Cancel(0))),
    ];
}
