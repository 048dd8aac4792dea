using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Resources;
using Hyperscale.Det.Results;
using Hyperscale.Det.Slo;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.JobCodec;

public static partial class JobFields
{
    public static void Write(FieldWriter writer, RunStats stats)
    {
        writer.Number(1, stats.Requests);
        writer.Number(2, stats.Errors);
        writer.Number(3, stats.Dropped);
        writer.Number(4, stats.BytesReceived);
        // Field 5 must not be used again. Field 7 is in results of data format 1.
        if (stats.Digest.Count > 0) writer.Nested(7, stats.Digest, LatencyDigestFields.Write);
        if (stats.Succeeded.Count > 0) writer.Nested(8, stats.Succeeded, LatencyHistogramFields.Write);
        if (stats.Failed.Count > 0) writer.Nested(9, stats.Failed, LatencyHistogramFields.Write);
        if (stats.Lag.Count > 0) writer.Nested(10, stats.Lag, LatencyHistogramFields.Write);
        if (stats.Ran > Duration.Zero) writer.Number(11, stats.Ran.Nanoseconds);
        if (stats.CpuMilliseconds is { } cpu) writer.Number(12, cpu);
        if (stats.PeakMemoryBytes is { } memory) writer.Number(13, memory);
        foreach (var kind in stats.ErrorKinds) writer.Nested(6, kind, Write);
        foreach (var step in stats.Steps) writer.Nested(14, step, Write);
        foreach (var check in stats.Checks) writer.Nested(15, check, Write);
        if (!stats.Timeline.Intervals.IsEmpty) writer.Nested(16, stats.Timeline, TimelineFields.Write);
        foreach (var note in stats.Notes) writer.Nested(17, note, Write);
        foreach (var failure in stats.Failures) writer.Nested(18, failure, Write);
    }

    public static RunStats? ReadRunStats(ref FieldReader reader)
    {
        long requests = 0, errors = 0, dropped = 0, bytesReceived = 0;
        var (digest, ran, timeline) = (LatencyDigest.Empty, Duration.Zero, Timeline.Empty);
        long? cpu = null, memory = null;
        LatencyHistogram succeeded = LatencyHistogram.Empty, failed = succeeded, lag = succeeded;
        var (kinds, notes) = (new List<ErrorCount>(), new List<NoteCount>());
        (List<StepStats> steps, List<CheckCount> checks, List<FailureSample> failures) = ([], [], []);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: requests = reader.Number("requests", 0, JobLimits.CountMax); break;
                case 2: errors = reader.Number("errors", 0, JobLimits.CountMax); break;
                case 3: dropped = reader.Number("dropped", 0, JobLimits.CountMax); break;
                case 4: bytesReceived = reader.Number("bytesReceived", 0, JobLimits.BytesReceivedMax); break;
                case 6: reader.Element("errorKinds", kinds, JobLimits.ErrorKindsMax, ReadErrorCount); break;
                case 7: digest = reader.Nested("latency", LatencyDigestFields.Read) ?? digest; break;
                case 8: succeeded = ReadHistogram(ref reader, "succeeded"); break;
                case 9: failed = ReadHistogram(ref reader, "failed"); break;
                case 11: ran = new Duration(reader.Number("ran", 0)); break;
                case 10: lag = ReadHistogram(ref reader, "lag"); break;
                case 12: cpu = reader.Number("cpuMilliseconds", 0, JobLimits.CountMax); break;
                case 13: memory = reader.Number("peakMemoryBytes", 0, ResourceFields.BytesMax); break;
                case 14: reader.Element("steps", steps, JobLimits.StepsMax, ReadStepStats); break;
                case 15: reader.Element("checks", checks, JobLimits.ChecksMax, ReadCheckCount); break;
                case 16: timeline = reader.Nested("timeline", TimelineFields.Read) ?? timeline; break;
                case 17: reader.Element("notes", notes, NoteCount.KindsMax, ReadNoteCount); break;
                case 18: reader.Element("failures", failures, FailureSample.CountMax, ReadFailure); break;
                default: break;
            }
        }

        RequireCounts(ref reader, requests, errors, (Int128)succeeded.Count + failed.Count + digest.Count);
        RequireOrder(ref reader, kinds);
        if (reader.Fault is null) RequireTotals(ref reader, steps, checks);
        var stats = new RunStats(requests, errors, dropped, bytesReceived, succeeded, kinds)
        { Failed = failed, Lag = lag, Ran = ran, CpuMilliseconds = cpu, PeakMemoryBytes = memory };
        return reader.Fault is not null ? null : stats with
        {
            Digest = digest,
            Steps = steps,
            Checks = checks,
            Timeline = timeline,
            Notes = notes,
            Failures = failures,
        };
    }

    private static void RequireCounts(ref FieldReader reader, long requests, long errors, Int128 latencies)
    {
        reader.Require(1, "requests");
        reader.Require(2, "errors");
        reader.Require(3, "dropped");
        reader.Require(4, "bytesReceived");
        if (errors > requests)
            reader.Fail($"errors is {errors}; at most the {requests} requests are allowed");
        if (latencies > requests)
            reader.Fail($"there are more latencies than the {requests} requests");
    }

    private static void RequireOrder(ref FieldReader reader, List<ErrorCount> kinds)
    {
        for (var i = 1; i < kinds.Count; i++)
        {
            if (string.CompareOrdinal(kinds[i - 1].Kind, kinds[i].Kind) < 0) continue;
            reader.Fail($"errorKinds[{i}] is out of order");
            break;
        }
    }

    private static LatencyHistogram ReadHistogram(ref FieldReader reader, string name) =>
        reader.Nested(name, LatencyHistogramFields.Read) ?? LatencyHistogram.Empty;

    public static void Write(FieldWriter writer, AttemptOutcome outcome) =>
        WriteWithin(writer, JobLimits.SlotOutcomeBytesMax, Any, change =>
            Write(writer, outcome with { Stats = change(outcome.Stats) }, JobLimits.OutputBytesMax));

    private static void Write(FieldWriter writer, AttemptOutcome outcome, int outputBytesMax)
    {
        writer.Number(1, (long)outcome.State);
        writer.Text(2, JobLimits.Clip(outcome.Reason));
        if (outcome.ExitCode is { } code) writer.Number(3, code);
        writer.Nested(4, outcome.Stats, Write);
        // Keep the end of the output, because it says more than the start.
        var output = outcome.Output.Span;
        if (output.Length > outputBytesMax) output = output[^outputBytesMax..];
        if (!output.IsEmpty) writer.Bytes(5, output);
        if (outcome.Kill is { } kill) writer.Nested(6, kill, ResourceKill.Write);
        if (outcome.IsUntouched) writer.Flag(7, true);
        if (outcome.IsJudged) writer.Flag(8, true);
    }

    public static AttemptOutcome? ReadAttemptOutcome(ref FieldReader reader)
    {
        var state = AttemptState.Lost;
        var reason = "";
        int? exitCode = null;
        RunStats? stats = null;
        ReadOnlyMemory<byte> output = default;
        ResourceKill? kill = null;
        var (isUntouched, isJudged) = (false, false);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: state = reader.Choice("state", AttemptState.KilledByGuard); break;
                case 2: reason = reader.Text("reason", JobLimits.ReasonLengthMax); break;
                case 3: exitCode = reader.Integer("exitCode"); break;
                case 4: stats = reader.Nested("stats", ReadRunStats); break;
                case 5: output = reader.Bytes("output", JobLimits.OutputBytesMax).ToArray(); break;
                case 6: kill = reader.Nested("kill", ResourceKill.Read); break;
                case 7: isUntouched = reader.Flag("untouched"); break;
                case 8: isJudged = reader.Flag("judged"); break;
                default: break;
            }
        }

        reader.Require(1, "state");
        reader.Require(2, "reason");
        reader.Require(4, "stats");
        return reader.Fault is null
            ? new AttemptOutcome(state, reason, exitCode, stats!, output)
            {
                Kill = kill,
                IsUntouched = isUntouched,
                IsJudged = isJudged,
            }
            : null;
    }

    public static void Write(FieldWriter writer, WorkflowResult result) =>
        Write(writer, result, JobLimits.OutputBytesMax);

    private static void Write(FieldWriter writer, WorkflowResult result, int outputBytesMax)
    {
        writer.Number(1, result.Workflow);
        writer.Number(2, result.Attempts);
        writer.Text(3, result.Worker);
        var mark = writer.Begin(4);
        Write(writer, result.Outcome, outputBytesMax);
        writer.End(mark);
        foreach (var earlier in result.Earlier) writer.Nested(5, earlier, Write);
    }

    public static WorkflowResult? ReadWorkflowResult(ref FieldReader reader)
    {
        int workflow = 0, attempts = 0;
        var worker = "";
        AttemptOutcome? outcome = null;
        var earlier = new List<EarlierAttempt>();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: workflow = ReadWorkflowIndex(ref reader); break;
                case 2: attempts = reader.Integer("attempts", 0, JobLimits.AttemptMax); break;
                case 3: worker = reader.Text("worker", JobLimits.NameLengthMax); break;
                case 4: outcome = reader.Nested("outcome", ReadAttemptOutcome); break;
                case 5:
                    reader.Element("earlier", earlier, EarlierAttempt.CountMax, ReadEarlierAttempt);
                    break;
                default: break;
            }
        }

        reader.Require(1, "workflow");
        reader.Require(2, "attempts");
        reader.Require(3, "worker");
        reader.Require(4, "outcome");
        return reader.Fault is null
            ? new WorkflowResult(workflow, attempts, worker, outcome!) { Earlier = earlier }
            : null;
    }

    /// <remarks>A result must fit an entry of the gates' log. If its outputs exceed
    /// <see cref="JobLimits.SlotOutputBytesMax"/>, each keeps only its end. If its numbers take too much
    /// space, they are stored less exactly.</remarks>
    public static void Write(FieldWriter writer, SlotOutcome outcome) =>
        WriteWithin(writer, JobLimits.SlotOutcomeBytesMax, Any, change => Write(
            writer,
            outcome.WithStats(change),
            SlotOutcome.OutputShare([outcome], JobLimits.SlotOutputBytesMax / (change == Least ? 2 : 1))));

    /// <param name="outputBytesMax">For each workflow.</param>
    private static void Write(FieldWriter writer, SlotOutcome outcome, int outputBytesMax)
    {
        writer.Number(1, (long)outcome.State);
        writer.Text(2, JobLimits.Clip(outcome.Reason));
        foreach (var result in outcome.Workflows)
        {
            var mark = writer.Begin(3);
            Write(writer, result, outputBytesMax);
            writer.End(mark);
        }

        if (outcome.RetriesGranted > 0) writer.Number(4, outcome.RetriesGranted);
    }

    public static SlotOutcome? ReadSlotOutcome(ref FieldReader reader)
    {
        var state = SlotState.Failed;
        var reason = "";
        var results = new List<WorkflowResult>();
        var granted = 0;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: state = reader.Choice("state", SlotState.Cancelled); break;
                case 2: reason = reader.Text("reason", JobLimits.ReasonLengthMax); break;
                case 3:
                    reader.Element("workflows", results, JobLimits.WorkflowsMax, ReadWorkflowResult);
                    break;
                case 4: granted = reader.Integer("granted", 0, JobLimits.RetryBudgetMax); break;
                default: break;
            }
        }

        reader.Require(1, "state");
        reader.Require(2, "reason");
        for (var i = 1; i < results.Count; i++)
        {
            if (results[i - 1].Workflow < results[i].Workflow) continue;
            reader.Fail($"workflows[{i}] is out of order");
            break;
        }

        return reader.Fault is null
            ? new SlotOutcome(state, reason, results) { RetriesGranted = granted }
            : null;
    }

    private static void Write(FieldWriter writer, ErrorCount kind)
    {
        writer.Text(1, kind.Kind);
        writer.Number(2, kind.Count);
    }

    private static ErrorCount? ReadErrorCount(ref FieldReader reader)
    {
        var kind = "";
        var count = 0L;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: kind = reader.Text("kind", JobLimits.NameLengthMax); break;
                case 2: count = reader.Number("count", 1, JobLimits.CountMax); break;
                default: break;
            }
        }

        reader.Require(1, "kind");
        reader.Require(2, "count");
        return reader.Fault is null ? new ErrorCount(kind, count) : null;
    }
}
