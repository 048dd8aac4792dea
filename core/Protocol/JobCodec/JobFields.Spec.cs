using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol.JobCodec;

[Encoded(Of = typeof(JobSpec))]
public static partial class JobFields
{
    public static void Write(FieldWriter writer, JobSpec spec) => WriteFields(writer, spec);

    public static JobSpec? ReadJobSpec(ref FieldReader reader)
    {
        if (ReadFields(ref reader) is not { } job) return null;
        CheckOnce(ref reader, "before", job.Before);
        CheckOnce(ref reader, "after", job.After);
        CheckDependencies(ref reader, job.Workflows);
        WorkflowParts.Check(ref reader, job.Workflows);
        return reader.Fault is null ? job : null;
    }

    // It becomes the only workflow of a job.
    private static void CheckOnce(ref FieldReader reader, string name, WorkflowSpec? workflow)
    {
        if (workflow is not (null or { IsOnce: true, Scenario: not null, IsFirst: true, Part: (0, 1) }))
            reader.Fail($"{name}: it is not a list of steps that runs once");
    }

    private static void CheckDependencies(ref FieldReader reader, IReadOnlyList<WorkflowSpec> workflows)
    {
        if (reader.Fault is not null || workflows.All(workflow => workflow.IsFirst)) return;
        for (var i = 0; i < workflows.Count; i++)
        {
            foreach (var index in workflows[i].DependsOn)
            {
                if (index < workflows.Count) continue;
                reader.Fail($"workflows[{i}]: dependsOn is {index}; 0 to {workflows.Count - 1} is allowed");
                return;
            }
        }

        var stuck = FirstInCircle(workflows);
        if (stuck >= 0) reader.Fail($"workflows[{stuck}]: dependsOn comes back to the workflow itself");
    }

    /// <summary>A workflow that depends on itself, directly or through others; -1 if there is none. Takes
    /// linear time for any input.</summary>
    private static int FirstInCircle(IReadOnlyList<WorkflowSpec> workflows)
    {
        var waiting = new int[workflows.Count];
        var dependents = new List<int>[workflows.Count];
        for (var i = 0; i < workflows.Count; i++) dependents[i] = [];
        var ready = new Queue<int>();
        for (var i = 0; i < workflows.Count; i++)
        {
            waiting[i] = workflows[i].DependsOn.Count;
            foreach (var index in workflows[i].DependsOn) dependents[index].Add(i);
            if (waiting[i] == 0) ready.Enqueue(i);
        }

        while (ready.TryDequeue(out var ended))
        {
            foreach (var dependent in dependents[ended])
                if (--waiting[dependent] == 0) ready.Enqueue(dependent);
        }

        return Array.FindIndex(waiting, count => count > 0);
    }
}
