using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Replaces the jobs of a plan by generated job files, and aims faults at their load.</summary>
internal static class WrittenJobs
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    public static Plan AddTo(Plan plan)
    {
        List<PlannedOperation> operations = [.. plan.Operations];
        List<PlannedFault> faults = [.. plan.Faults];
        foreach (var (index, operation) in plan.Operations.Index())
        {
            if (operation is not PlannedOperation.Submit { Job: var planned } submit) continue;
            var rng = Rng.Stream(plan.Seed, "written job", planned.Name);
            var job = new PlannedJob(planned.Name, 1, [], [], null, null, null, Workflows: [])
            {
                Written = FileFor(plan.Topology, planned.Target, rng),
                Target = planned.Target,
            };
            operations[index] = submit with { Job = job };
            operations.AddRange(Enum.GetValues<JobQuestion>().Where(_ => rng.Chance(1, 2)).Select(question =>
                new PlannedOperation.Get(Soon(submit, rng, 8), submit.Client, index) { Asks = question }));
            if (rng.Chance(2, 3)) faults.AddRange(Strike(plan, Soon(submit, rng, 2), rng));
        }

        var options = plan.Options with { Workload = plan.Options.Workload with { HasLoadMachines = true } };
        return plan with { Operations = operations, Faults = faults, Options = options };

        Duration Soon(PlannedOperation after, Rng rng, int seconds) =>
            Duration.Shorter(after.At + rng.Between(Second / 10, Second * seconds), plan.FaultsEnd - Second);
    }

    // Half of the jobs have what a retry must not repeat. Many files have that, so this ends soon.
    private static LoadJob FileFor(PlanTopology topology, string target, Rng rng)
    {
        List<string> datacenters = [.. topology.Datacenters.Select(datacenter => datacenter.Name)];
        var mark = rng.Pick(["", "", "\"iterations\"", "${serial}"]);
        while (true)
        {
            var load = JobWriter.Write(rng.Next());
            if (!load.Text.Contains(mark, StringComparison.Ordinal)) continue;
            var job = ClusterFields.AddTo(load, datacenters, rng.Next());
            var spec = JobReading.Read(job, target);
            if (topology.Fits(spec) && !spec.Workflows.Any(one => IsSoak(one) || HasIdleValue(one)))
                return job;
        }
    }

    // It would outlast the world.
    private static bool IsSoak(WorkflowSpec workflow) =>
        workflow.Stages.Count > 0 && workflow.Duration > Second * 60;

    // A shared header that every step replaces leaves a value that the first message drops. That harms
    // nobody, and messages-whole would report it.
    private static bool HasIdleValue(WorkflowSpec workflow) => workflow.Scenario is { } steps
        && ScenarioText.Read(ScenarioText.Of(steps), out _) is { } read
        && read.Variables.Count + read.Data.Count < steps.Variables.Count + steps.Data.Count;

    /// <summary>Loads are short, so faults at random times would seldom meet one.</summary>
    private static IEnumerable<PlannedFault> Strike(Plan plan, Duration at, Rng rng)
    {
        var all = WorldNames.Of(plan.Topology).ToList();
        var length = Duration.Shorter(rng.Pick([Second / 10, Second * 2, Second * 14]), plan.FaultsEnd - at);
        var kind = rng.Below(4);
        foreach (var node in all.Where(name => name.Contains("/worker-", StringComparison.Ordinal)))
        {
            if (!rng.Chance(1, 2)) continue;
            yield return kind switch
            {
                0 => new PlannedFault.Stop(at, node, Second * 2, length),
                1 => new PlannedFault.Partition(at, at + length, [node], [.. all.Except([node])], false),
                2 => new PlannedFault.Pause(at, node, length),
                _ => new PlannedFault.Crash(at, node, CrashPoint.Anywhere, CrashExtent.Process, length),
            };
        }
    }
}
