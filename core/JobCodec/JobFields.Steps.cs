using Hyperscale.Det.Jobs;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Results;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.JobCodec;

public static partial class JobFields
{
    private static void Write(FieldWriter writer, StepStats step)
    {
        writer.Text(1, step.Name);
        writer.Number(2, step.Requests);
        writer.Number(3, step.Errors);
        writer.Number(4, step.BytesReceived);
        if (step.Succeeded.Count > 0) writer.Nested(5, step.Succeeded, LatencyHistogramFields.Write);
        if (step.Failed.Count > 0) writer.Nested(6, step.Failed, LatencyHistogramFields.Write);
    }

    private static StepStats? ReadStepStats(ref FieldReader reader)
    {
        var name = "";
        long requests = 0, errors = 0, bytesReceived = 0;
        LatencyHistogram succeeded = LatencyHistogram.Empty, failed = succeeded;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: name = reader.Text("name", JobLimits.NameLengthMax); break;
                case 2: requests = reader.Number("requests", 0, JobLimits.CountMax); break;
                case 3: errors = reader.Number("errors", 0, JobLimits.CountMax); break;
                case 4: bytesReceived = reader.Number("bytesReceived", 0, JobLimits.BytesReceivedMax); break;
                case 5: succeeded = ReadHistogram(ref reader, "succeeded"); break;
                case 6: failed = ReadHistogram(ref reader, "failed"); break;
                default: break;
            }
        }

        reader.Require(1, "name");
        reader.Require(2, "requests");
        reader.Require(3, "errors");
        reader.Require(4, "bytesReceived");
        if (errors > requests || (Int128)succeeded.Count + failed.Count > requests)
            reader.Fail($"there are more errors or latencies than the {requests} requests");
        return reader.Fault is null
            ? new StepStats(name, requests, errors, bytesReceived, succeeded, failed)
            : null;
    }

    private static void Write(FieldWriter writer, CheckCount check)
    {
        writer.Text(1, check.Step);
        writer.Text(2, check.Name);
        writer.Number(3, check.Passed);
        writer.Number(4, check.Failed);
    }

    private static CheckCount? ReadCheckCount(ref FieldReader reader)
    {
        string step = "", name = "";
        long passed = 0, failed = 0;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: step = reader.Text("step", JobLimits.NameLengthMax); break;
                case 2: name = reader.Text("name", JobLimits.NameLengthMax); break;
                case 3: passed = reader.Number("passed", 0, JobLimits.CountMax); break;
                case 4: failed = reader.Number("failed", 0, JobLimits.CountMax); break;
                default: break;
            }
        }

        reader.Require(1, "step");
        reader.Require(2, "name");
        reader.Require(3, "passed");
        reader.Require(4, "failed");
        return reader.Fault is null ? new CheckCount(step, name, passed, failed) : null;
    }

    // Sums over a whole job must fit 64 bits.
    private static void RequireTotals(ref FieldReader reader, List<StepStats> steps, List<CheckCount> checks)
    {
        if (steps.Sum(step => step.Requests) > JobLimits.CountMax)
            reader.Fail("steps have too many requests");
        if (checks.Sum(check => check.Passed) > JobLimits.CountMax
            || checks.Sum(check => check.Failed) > JobLimits.CountMax)
            reader.Fail("checks have too large counts");
    }
}
