using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using static Hyperscale.Det.Tests.Sim.Transcripts.Cluster;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Workloads that fail, hang, or use too much.</summary>
internal static class WorkloadScenarios
{
    private static readonly Plan Failing = With(options => options with { FailPerThousand = 1000 });

    public static readonly IReadOnlyList<Scenario> All =
    [
        new("retry-granted", """
            A workflow fails. After a short wait, its manager asks the gate for a retry from the job's budget.
            The gate grants it, and the second attempt completes.
            """, Seconds(6), (Failing with { FaultsEnd = At(2) }).Does(Submit(0, Job("checkout", 2)))),
        new("retry-without-a-gate", """
            A workflow fails while its manager does not reach the gate. The retry waits for the gate's answer.
            """, Seconds(8), (Failing with { FaultsEnd = At(4) })
                .With(CutOff(1, 4, "gate-1", "dc-a/manager-1"))
                .Does(Submit(0, Job("checkout", 2)))),
        new("retry-refused", """
            A job has one retry, and its workflow fails twice. So the job fails.
            """, Seconds(5), Failing.Does(Submit(0, Job("checkout", 2) with { RetryBudget = 1 }))),
        new("workflow-fails", """
            The first of two workflows fails, and the job has no retries. The second one never starts.
            """, Seconds(3), Failing.Does(Submit(0, Job("checkout", 2) with
            {
                RetryBudget = 0,
                Workflows = [Workflow(2), Workflow(2, 1, 0)],
            }))),
        new("command-not-found", """
            The worker does not have the command of a workflow.
            """, Seconds(1), With(options => options with { NoStartPerThousand = 1000 })
                .Does(Submit(0, Job("checkout", 2) with { RetryBudget = 0 }))),
        new("workload-hangs", """
            A workload of 2 s does not end. Its timeout is 2 s more. Then the worker stops it.
            """, Seconds(5), With(options => options with { HangPerThousand = 1000 })
                .Does(Submit(0, Job("checkout", 2) with { RetryBudget = 0 }))),
        new("workload-ignores-sigterm", """
            The user cancels a running job, but its processes ignore SIGTERM. After half a second, the worker
            kills them.
            """, Seconds(2), With(options => options with { StubbornPerThousand = 1000 })
                .Does(Submit(-1, Job("checkout", 20)), Cancel(0))),
        new("guard-throttles", """
            A workload uses more CPU than its budget allows. Its guard warns, and then throttles it.
            """, Seconds(8), Runaway(RunawayShape.Hog)),
        new("guard-kills", """
            A workload uses more and more memory. Its guard warns, throttles and then kills it.
            """, Seconds(8), Runaway(RunawayShape.Leak)),
    ];

    private static Plan With(Func<WorkloadOptions, WorkloadOptions> change) =>
        One.With(change(One.Options.Workload));

    /// <summary>The seed decides what a workload does, so this looks for one.</summary>
    private static Plan Runaway(RunawayShape wanted)
    {
        var job = Job("checkout", 6) with { RetryBudget = 0 };
        var plan = With(options => options with { RunawayPerThousand = 1000 }).Does(Submit(0, job));
        var worker = plan.Options.Worker;
        plan = plan with
        {
            Options = plan.Options with
            {
                Worker = worker with
                {
                    Resources = worker.Resources with
                    {
                        SampleInterval = Seconds(0.1),
                        GracePeriod = Seconds(0.3),
                    },
                },
            },
        };
        var attempt = new AttemptKey(new SlotKey(new JobId(0, 2), 0, 1), 0, 1);
        var workflow = job.ToSpec().Workflows[0];
        return Enumerable.Range(1, 1000).Select(seed => plan with { Seed = (ulong)seed }).First(seeded =>
            ProcessTable.ShapeOf(seeded, attempt, workflow, isHealed: false) is var shape
            && shape.Shape == wanted && shape.Step > Seconds(1.2) && shape.Peak < 200);
    }
}
