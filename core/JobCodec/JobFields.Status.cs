using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.JobCodec;

public static partial class JobFields
{
    /// <remarks>If the outputs exceed <see cref="JobLimits.StatusOutputBytesMax"/> together, each keeps only
    /// its end. If the numbers take too much space, they are less exact.</remarks>
    public static void Write(FieldWriter writer, JobStatus status)
    {
        writer.Nested(1, status.Id, JobIdFields.Write);
        writer.Nested(2, status.Spec, Write);
        writer.Number(3, (long)status.State);
        writer.Text(4, JobLimits.Clip(status.Reason));
        writer.Number(5, status.Revision);
        writer.Number(6, status.Submitted.UnixMilliseconds);
        if (status.Ended is { } ended) writer.Number(7, ended.UnixMilliseconds);
        var outcomes = status.Slots.Where(slot => slot.Outcome is not null).Select(slot => slot.Outcome!);
        var share = SlotOutcome.OutputShare(outcomes, JobLimits.StatusOutputBytesMax);
        WriteWithin(writer, JobLimits.StatusBytesMax, Whole, change =>
        {
            foreach (var slot in status.Slots)
            {
                var shortened = slot with { Outcome = slot.Outcome?.WithOutputShare(share) };
                writer.Nested(8, shortened.WithStats(change), SlotStatus.Write);
            }
        });
        if (status.IsAborted) writer.Flag(11, true);
        writer.Number(9, status.Since.UnixMilliseconds);
        foreach (var line in status.Slo.Take(JobLimits.RoutingLinesMax))
            writer.Text(10, JobLimits.Clip(line));
    }

    public static JobStatus? ReadJobStatus(ref FieldReader reader)
    {
        JobId id = default;
        JobSpec? spec = null;
        var state = JobState.Accepted;
        var reason = "";
        var revision = 0L;
        WallTime submitted = default;
        WallTime? ended = null, since = null;
        var (slots, slo, isAborted) = (new List<SlotStatus>(), new List<string>(), false);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: id = reader.Nested("id", JobIdFields.Read); break;
                case 2: spec = reader.Nested("spec", ReadJobSpec); break;
                case 3: state = reader.Choice("state", JobState.Cancelled); break;
                case 4: reason = reader.Text("reason", JobLimits.ReasonLengthMax); break;
                case 5: revision = reader.Number("revision"); break;
                case 6: submitted = ReadWallTime(ref reader, "submitted"); break;
                case 7: ended = ReadWallTime(ref reader, "ended"); break;
                case 8: reader.Element("slots", slots, JobLimits.DatacentersMax, SlotStatus.Read); break;
                case 9: since = ReadWallTime(ref reader, "since"); break;
                case 10 when reader.HasRoom("slo", slo.Count, JobLimits.RoutingLinesMax):
                    slo.Add(reader.Text("slo", JobLimits.ReasonLengthMax));
                    break;
                case 11: isAborted = reader.Flag("isAborted"); break;
                default: break;
            }
        }

        reader.Require(1, "id");
        reader.Require(2, "spec");
        reader.Require(3, "state");
        reader.Require(4, "reason");
        reader.Require(5, "revision");
        reader.Require(6, "submitted");
        if (reader.Fault is null) CheckWorkflows(ref reader, spec!, slots);
        return reader.Fault is null
            ? new JobStatus(id, spec!, state, reason, revision, submitted, ended, slots)
            {
                Since = since ?? submitted,
                Slo = slo,
                IsAborted = isAborted,
            }
            : null;
    }

    /// <summary>The status must match the job's workflows.</summary>
    private static void CheckWorkflows(ref FieldReader reader, JobSpec spec, List<SlotStatus> slots)
    {
        for (var i = 0; i < slots.Count; i++)
        {
            var progress = slots[i].Workflows.Select(workflow => workflow.Workflow);
            var results = slots[i].Outcome?.Workflows.Select(result => result.Workflow) ?? [];
            var last = progress.Concat(results).DefaultIfEmpty(0).Max();
            if (last < spec.Workflows.Count) continue;
            reader.Fail($"slots[{i}] names workflow {last} of {spec.Workflows.Count}");
            return;
        }
    }

    private static WallTime ReadWallTime(ref FieldReader reader, string name) =>
        new(reader.Number(name, 0, JobLimits.WallTimeMax));
}
