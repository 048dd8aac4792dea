using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Protocol.JobCodec;

/// <summary>Encodes the explanation of a job, with only the newest refusals of each slot.</summary>
[Encoded(Of = typeof(JobExplanation))]
internal static partial class JobExplanationFields
{
    public static void Write(FieldWriter writer, JobExplanation explanation) =>
        WriteFields(writer, explanation with { Slots = [.. explanation.Slots.Select(WithNewest)] });

    public static JobExplanation? Read(ref FieldReader reader)
    {
        if (ReadFields(ref reader) is not { } explanation) return null;
        CheckSlots(ref reader, explanation.Status, explanation.Slots);
        return reader.Fault is null ? explanation : null;
    }

    private static void WriteStatus(FieldWriter writer, JobStatus status) => JobFields.Write(writer, status);

    private static JobStatus? ReadStatus(ref FieldReader reader) => JobFields.ReadJobStatus(ref reader);

    private static SlotExplanation WithNewest(SlotExplanation slot) =>
        slot with { Refusals = [.. slot.Refusals.TakeLast(JobLimits.RefusalsToldMax)] };

    /// <summary>The explanation must match the job's slots and workflows.</summary>
    private static void CheckSlots(
        ref FieldReader reader, JobStatus status, IReadOnlyList<SlotExplanation> slots)
    {
        for (var i = 0; i < slots.Count; i++)
        {
            if (i < status.Slots.Count && slots[i].Slot == i) continue;
            reader.Fail($"slots[{i}] is slot {slots[i].Slot} of {status.Slots.Count}");
            return;
        }

        var last = slots.SelectMany(slot => slot.Grants)
            .Select(grant => grant.Workflow).DefaultIfEmpty(0).Max();
        if (last >= status.Spec.Workflows.Count)
            reader.Fail($"a grant names workflow {last} of {status.Spec.Workflows.Count}");
    }
}
