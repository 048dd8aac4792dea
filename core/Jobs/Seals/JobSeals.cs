using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs.Seals;

/// <summary>Takes the secrets out of a job before it enters a log, and puts them back for a worker.</summary>
/// <remarks>A log cannot forget. So it gets only ciphertext, and the job's end deletes the key.
/// The gate stores the key as a file on most gates before it proposes the sealed job. Gates send the key with
/// each start of a slot, and with each answer that a slot is still wanted. So a new leader of the managers
/// gets it too. Managers keep it only in memory, and open the workflow for its worker. A worker seals what
/// <c>before</c> and <c>after</c> extract, and refuses a workflow that is still sealed.</remarks>
public static class JobSeals
{
    private const int NameField = 1;
    private const int ValueField = 2;

    /// <summary>Whether the job has secrets, or steps that extract some.</summary>
    public static bool NeedsKey(JobSpec job) =>
        JobSecrets.AreIn(job) || Extracts(job.Before) || Extracts(job.After);

    public static JobSpec Seal(JobSpec job, SealKey key) =>
        job.WithEach(workflow => Seal(workflow, key)) with { KeyFile = key.ToFile() };

    /// <summary>The job as it was submitted, with the values of <c>before</c>.</summary>
    public static JobSpec Open(JobSpec job, SealKey key) =>
        job.WithEach(workflow => Open(workflow, key)) with { KeyFile = null, Given = Open(job.Given, key) };

    /// <summary>What the key cannot open stays sealed.</summary>
    public static WorkflowSpec Open(WorkflowSpec workflow, SealKey key)
    {
        workflow = workflow with { Given = Open(workflow.Given, key) };
        if (workflow.SealedSecrets is not { } box || key.Open(box) is not { } text) return workflow;

        var values = Decode(text);
        return JobSecrets.WithValues(workflow, values.GetValueOrDefault) with { SealedSecrets = null };
    }

    /// <summary>Seals what <c>before</c> or <c>after</c> steps have extracted. Any other output stays.
    /// </summary>
    public static ReadOnlyMemory<byte> SealOutput(ReadOnlyMemory<byte> output, SealKey key) =>
        GivenValue.Decode(output.Span) is [_, ..]
            ? GivenValue.Encode([GivenValue.OfSealed(key.Seal(output.Span))])
            : output;

    /// <summary>Whether the workflow would send an empty text in place of a secret.</summary>
    public static bool LacksValues(WorkflowSpec workflow) => workflow.Given.Any(given => given.IsSealed)
        || JobSecrets.List(workflow).Any(secret => secret.Value is null);

    private static bool Extracts(WorkflowSpec? steps) =>
        steps?.Scenario is { } scenario && GivenValue.NamesIn(scenario).Any();

    private static WorkflowSpec Seal(WorkflowSpec workflow, SealKey key)
    {
        var writer = new FieldWriter();
        foreach (var (name, value) in JobSecrets.List(workflow))
        {
            if (value is null) continue;
            writer.Text(NameField, name);
            writer.Text(ValueField, value);
        }

        return writer.Length == 0
            ? workflow
            : JobSecrets.WithValues(workflow, _ => null) with { SealedSecrets = key.Seal(writer.Written) };
    }

    private static IReadOnlyList<GivenValue> Open(IReadOnlyList<GivenValue> given, SealKey key) =>
        given is [{ IsSealed: true } box] && key.Open(box.Value) is { } text
            ? GivenValue.Decode(text) ?? given
            : given;

    private static SortedMap<string, string> Decode(ReadOnlySpan<byte> text)
    {
        var values = new SortedMap<string, string>();
        var reader = new FieldReader(text);
        var name = "";
        while (reader.Next(out var field))
        {
            if (field == NameField) name = reader.Text("name", JobLimits.NameLengthMax);
            else values[name] = reader.Text("value", JobLimits.SpecBytesMax);
        }

        return values;
    }
}
