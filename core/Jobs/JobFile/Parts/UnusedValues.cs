namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Leaves out variables and data that a job does not use, so that it needs no secret of others.
/// </summary>
internal static class UnusedValues
{
    /// <param name="mayGo">The others stay, also if they are unused.</param>
    public static JobNode Drop(JobNode job, Func<NodeField, bool> mayGo)
    {
        var staying = job.Change("variables", variables => variables.KeepFields(field => !mayGo(field)));
        var used = new ValueNames(job).ListUsed(staying);
        // Nobody knows which variables a script reads.
        var hasScript = job["workflows"]?.Items.Any(workflow => workflow["tool"]?["script"] is not null);
        return (hasScript == true ? job : job.Change("variables", KeepUsed)).Change("data", KeepUsed);

        JobNode KeepUsed(JobNode values) =>
            values.KeepFields(field => !mayGo(field) || used.Contains(field.Name));
    }
}
