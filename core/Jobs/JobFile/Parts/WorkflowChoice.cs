using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Makes a job of some workflows of a valid one.</summary>
public static class WorkflowChoice
{
    /// <summary>The job without the other workflows, and without their thresholds and values.</summary>
    /// <param name="notes">Gets one for each of those thresholds, with its path in the whole job.</param>
    /// <param name="unfilled">Loses the faults of the variables that are gone.</param>
    public static ReadOnlyMemory<byte> Keep(
        ReadOnlyMemory<byte> whole, IReadOnlyList<string> names, string? target, List<JobNote> notes,
        List<JobFault> unfilled)
    {
        if (JobNode.Parse(whole, "", out _) is not { } job) return whole;

        job = job.Change("workflows", all => all.KeepItems(IsChosenWorkflow).ChangeItems(WithoutOthers));
        while (FindOrphan(job, target)?.Place is { } orphan)
        {
            notes.Add(new JobNote(orphan.Path, "is left out, because it is about other workflows"));
            job = job.Change("thresholds", all => all.KeepItems(threshold => threshold.Place != orphan));
        }

        var variables = job["variables"]?.Fields ?? [];
        job = UnusedValues.Drop(job, _ => true);
        foreach (var (_, gone) in variables.Where(variable => job["variables"]?[variable.Name] is null))
            unfilled.RemoveAll(fault => JsonLines.IsWithin(fault.Path, gone.Place.Path));
        return job.ToJson();

        bool IsChosen(JobNode? name) => names.Contains(name?.Scalar?.Trim());

        bool IsChosenWorkflow(JobNode workflow) => IsChosen(workflow["name"]);

        JobNode WithoutOthers(JobNode workflow)
        {
            if (workflow["dependsOn"] is not { Items: [_, ..] } earlier) return workflow;

            var kept = earlier.KeepItems(IsChosen);
            return kept.Items is []
                ? workflow.With("dependsOn", null).With("pause", null)
                : workflow.With("dependsOn", kept);
        }
    }

    // The whole job has no fault, so this one comes from what is gone.
    private static JobNode? FindOrphan(JobNode job, string? target)
    {
        var faults = new List<JobFault>();
        JobSpecReader.Read(job.ToJson(), target, faults);
        return job["thresholds"]?.Items.Where((_, index) => HasFault(index)).FirstOrDefault();

        bool HasFault(int index) =>
            faults.Exists(fault => JsonLines.IsWithin(fault.Path, $"$.thresholds[{index}]"));
    }
}
