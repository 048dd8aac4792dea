namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>A file that a job uses, and the JSON path at which the job names it.</summary>
public sealed record JobFileUse(string Name, string Path)
{
    /// <summary>A fault for each file that the job names and does not describe in its <c>files</c>.</summary>
    public static IEnumerable<JobFault> Unlisted(IEnumerable<JobFileUse> uses, JobSpec spec)
    {
        var files = spec.Files;
        // The job keeps only the files that a workflow gets.
        var needed = uses.Where(use => spec.AllWorkflows.Any(workflow =>
            workflow.Kind != WorkflowKind.Http || workflow.Scenario?.Files.Contains(use.Name) == true));
        return needed.Where(use => files.All(file => file.Name != use.Name)).Select(use => new JobFault(
            use.Path,
            $"names the file {FoundText.Quoted(use.Name)}, which is not in 'files'; submit the job with the "
            + "command hyperscale, or send the file with PUT /v1/files/{sha256} and add its name, sha256 and "
            + "bytes to 'files'"));
    }
}
