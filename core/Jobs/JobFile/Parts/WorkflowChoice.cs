using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Makes a job of some workflows of a valid one.</summary>
public static class WorkflowChoice
{
    /// <summary>The job without the other workflows, and without their thresholds.</summary>
    /// <param name="notes">Gets one for each of those thresholds, with its path in the whole job.</param>
    public static ReadOnlyMemory<byte> Keep(
        ReadOnlyMemory<byte> whole, IReadOnlyList<string> names, string? target, List<JobNote> notes)
    {
        if (JobNode.Parse(whole, "", out _) is not { } job) return whole;

        job = job.Change(
            "workflows", workflows => KeepItems(workflows, workflow => IsChosen(workflow["name"]))
            .ChangeItems(WithoutOthers));
        while (FindOrphan(job, target) is { } orphan)
        {
            notes.Add(new JobNote(orphan.Place.Path, "is left out, because it is about other workflows"));
            job = job.Change(
                "thresholds", all => KeepItems(all, threshold => threshold.Place != orphan.Place));
        }

        return job.ToJson();

        bool IsChosen(JobNode? name) => names.Contains(name?.Scalar?.Trim());

        JobNode WithoutOthers(JobNode workflow)
        {
            if (workflow["dependsOn"] is not { Items: [_, ..] } earlier) return workflow;

            var kept = KeepItems(earlier, IsChosen);
            return kept.Items is []
                ? workflow.With("dependsOn", null).With("pause", null)
                : workflow.With("dependsOn", kept);
        }
    }

    private static JobNode.List KeepItems(JobNode list, Func<JobNode, bool> isKept) =>
        new([.. list.Items.Where(isKept)], list.Place);

    // The whole job has no fault, so this one comes from what is gone.
    private static JobNode? FindOrphan(JobNode job, string? target)
    {
        var faults = new List<JobFault>();
        JobSpecReader.Read(job.ToJson(), target, faults);
        return job["thresholds"]?.Items.Where((_, index) =>
            faults.Exists(
                fault => JsonLines.IsWithin(fault.Path, $"$.thresholds[{index}]"))).FirstOrDefault();
    }
}
