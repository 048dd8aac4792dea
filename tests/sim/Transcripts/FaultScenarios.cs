using Hyperscale.Det.Sim.Cluster.Plans;
using static Hyperscale.Det.Tests.Sim.Transcripts.Cluster;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Nodes, networks and disks that fail while a job runs.</summary>
internal static class FaultScenarios
{
    private static readonly Plan TwoWorkers = One with
    {
        Topology = One.Topology with { Datacenters = [new PlanDatacenter("dc-a", 1, [2, 2])] },
    };

    private static readonly Plan SmallFiles = One with
    {
        Options = One.Options with { Disk = One.Options.Disk with { SegmentBytes = 16 * 1024 } },
    };

    /// <summary>A job that needs a file of its own in the log.</summary>
    private static readonly PlannedJob Large = Job("large", 100) with
    {
        Workflows =
        [
            .. Enumerable.Range(0, 200)
                .Select(i => Workflow(100, cores: 1, after: [.. Enumerable.Range(0, i)])),
        ],
    };

    public static readonly IReadOnlyList<Scenario> All =
    [
        new("worker-lost", """
            A worker crashes with a running workflow. Its manager waits until the lease of the worker has
            certainly ended. Then the workflow runs again on another worker.
            """, Seconds(17), TwoWorkers.With(Crash(0, "dc-a/worker-1", 60))
                .Does(Submit(-1, Job("checkout", 3)))),
        new("worker-restarts", """
            The only worker crashes with a running workflow, and is back after a second.
            Its manager sees that it has restarted, so it does not need to wait for the lease.
            """, Seconds(6), One.With(Crash(0, "dc-a/worker-1", 1)).Does(Submit(-1, Job("checkout", 3)))),
        new("worker-cut-off", """
            A worker does not reach its manager. When its lease ends, it stops its workload by itself.
            The manager waits longer than that before it plans the next attempt.
            """, Seconds(18), One.With(CutOff(0, 15, "dc-a/manager-1", "dc-a/worker-1"))
                .Does(Submit(-1, Job("checkout", 60)))),
        new("manager-lost", """
            The leading manager of a datacenter crashes while a job runs. Another one leads and goes on.
            The workload does not notice.
            """, Seconds(9), Replicated.With(Crash(0, "dc-a/manager-2", 60))
                .Does(Submit(-1, Job("checkout", 8)))),
        new("manager-restarts", """
            The only manager of a datacenter crashes while a job runs. It finds the job in its log.
            """, Seconds(4), One.With(Crash(0, "dc-a/manager-1", 1)).Does(Submit(-1, Job("checkout", 4)))),
        new("manager-just-started", """
            A job comes to a manager that has just restarted and does not know its workers yet.
            It asks the gate to come again, rather than to refuse the job for want of workers.
            """, Seconds(3), One.With(Crash(0, "dc-a/manager-1", 0.5))
                .Does(Submit(0.55, Job("checkout", 1)))),
        new("gate-lost", """
            The leading gate crashes while a job runs. Another gate leads, and tells the datacenter so.
            Its fence is higher, so nothing that the first gate sent counts any more.
            """, Seconds(6), Replicated.With(Crash(0, "gate-1", 60)).Does(Submit(-1, Job("checkout", 5)))),
        new("gate-lost-before-the-result", """
            The leading gate crashes just before a job completes, and no other gate leads yet.
            The manager sends the result to all gates until one takes it.
            """, Seconds(4), Replicated.With(Crash(0, "gate-1", 60)).Does(Submit(-1, Job("checkout", 1.2)))),
        new("gate-lost-before-its-answer", """
            The leading gate crashes after it has logged a submission, and before the client has an answer.
            The client may repeat it, because it has a key. The next gate has the job in its log.
            """, Seconds(2.6), Replicated.With(Crash(0.015, "gate-1", 60))
                .Does(Submit(0, Job("checkout", 2), "order-1"))),
        new("gate-lost-for-long", """
            The only gate crashes before it can start a reserved job. After a minute, the manager gives the
            cores to others. When the gate is back, it reserves them again.
            """, Seconds(67), One.With(Crash(0.011, "gate-1", 65)).Does(Submit(0, Job("checkout", 1)))),
        new("gate-restarts", """
            The only gate crashes while a job runs. It finds the job in its log, and gets the result.
            """, Seconds(4), One.With(Crash(0, "gate-1", 1)).Does(Submit(-1, Job("checkout", 4)))),
        new("datacenter-cut-off", """
            The gate does not reach the datacenter of a running job. The job goes on there, and its result
            counts once the network works again.
            """, Seconds(13), One.With(CutOff(0, 9, "gate-1", "dc-a/manager-1"))
                .Does(Submit(-1, Job("checkout", 4)))),
        new("datacenter-does-not-answer", """
            The preferred datacenter is cut off just before a job is submitted. Another one gets the job.
            """, Seconds(3), Two.With(CutOff(-0.1, 20, "gate-1", "dc-a/manager-1"))
                .Does(Submit(0, Job("checkout", 2) with { Preferred = ["dc-a"] }))),
        new("submission-arrives-twice", """
            The network delivers a submission twice. There is one job, although it has no key.
            """, Seconds(1), One.Does(Submit(0, Job("checkout", 2))) with
            {
                Overrides =
                [
                    new DeliveryOverride(
                        "client-1", "gate-1", Number: 0, Lose: false, Duplicate: true, Seconds(0)),
                ],
            }),
        new("disk-full", """
            The disk of the only gate has no room for a large job. The gate takes no jobs until it has.
            """, Seconds(5.02), SmallFiles.With(new PlannedFault.DiskFull(At(-1), At(5), "gate-1"))
                .Does(Submit(0, Large), Submit(2, Job("small", 1)))),
    ];
}
