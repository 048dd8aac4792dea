using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Protocol.JobCodec;

/// <content>Explanations of jobs.</content>
public static partial class JobFields
{
    public static void Write(FieldWriter writer, JobExplanation explanation)
    {
        writer.Nested(1, explanation.Status, Write);
        writer.Nested(2, explanation.Terms, JobTerms.Write);
        writer.Number(3, (long)explanation.Completion);
        writer.Text(4, JobLimits.Clip(explanation.CompletesWhen));
        writer.Number(5, explanation.Deadline.UnixMilliseconds);
        foreach (var slot in explanation.Slots)
        {
            var newest = slot with { Refusals = [.. slot.Refusals.TakeLast(JobLimits.RefusalsToldMax)] };
            writer.Nested(6, newest, SlotExplanation.Write);
        }

        foreach (var line in explanation.Routing.Take(JobLimits.RoutingLinesMax))
            writer.Text(7, JobLimits.Clip(line));
    }

    public static JobExplanation? ReadJobExplanation(ref FieldReader reader)
    {
        JobStatus? status = null;
        JobTerms? terms = null;
        var completion = CompletionReason.Waiting;
        var completesWhen = "";
        WallTime deadline = default;
        var slots = new List<SlotExplanation>();
        var routing = new List<string>();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: status = reader.Nested("status", ReadJobStatus); break;
                case 2: terms = reader.Nested("terms", JobTerms.Read); break;
                case 3: completion = reader.Choice("completion", CompletionReason.DeadlineExpired); break;
                case 4: completesWhen = reader.Text("completesWhen", JobLimits.ReasonLengthMax); break;
                case 5: deadline = ReadWallTime(ref reader, "deadline"); break;
                case 6: reader.Element("slots", slots, JobLimits.DatacentersMax, SlotExplanation.Read); break;
                case 7 when reader.HasRoom("routing", routing.Count, JobLimits.RoutingLinesMax):
                    routing.Add(reader.Text("routing", JobLimits.ReasonLengthMax));
                    break;
                default: break;
            }
        }

        for (var field = 1; field <= 5; field++) reader.Require(field, $"field {field}");
        if (reader.Fault is null) CheckSlots(ref reader, status!, slots);
        return reader.Fault is null
            ? new JobExplanation(status!, terms!, completion, completesWhen, deadline, slots)
            {
                Routing = routing,
            }
            : null;
    }

    /// <summary>The explanation must match the job's slots and workflows.</summary>
    private static void CheckSlots(
        ref FieldReader reader, JobStatus status, List<SlotExplanation> slots)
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
