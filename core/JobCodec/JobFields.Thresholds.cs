using Hyperscale.Det.Jobs;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.JobCodec;

public static partial class JobFields
{
    private static void Write(FieldWriter writer, Threshold threshold)
    {
        writer.Number(1, (long)threshold.Metric);
        writer.Number(2, (long)threshold.Operator);
        writer.Number(3, threshold.LimitMillionths);
        writer.Text(4, threshold.Text);
        if (threshold.PerMillion > 0) writer.Number(5, threshold.PerMillion);
        if (threshold.Workflow is { } workflow) writer.Text(6, workflow);
        if (threshold.Step is { } step) writer.Text(7, step);
        if (threshold.Check is { } check) writer.Text(8, check);
        if (threshold.Abort) writer.Flag(9, true);
    }

    private static Threshold? ReadThreshold(ref FieldReader reader)
    {
        var metric = ThresholdMetric.P50Ms;
        var comparison = ThresholdOperator.Below;
        var limit = 0L;
        var perMillion = 0;
        var text = "";
        string? workflow = null, step = null, check = null;
        var abort = false;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: metric = reader.Choice("metric", ThresholdMetric.Rate); break;
                case 2: comparison = reader.Choice("operator", ThresholdOperator.AtLeast); break;
                case 3: limit = reader.Number("limit"); break;
                case 4: text = reader.Text("text", JobLimits.ThresholdLengthMax); break;
                case 5: perMillion = reader.Integer("perMillion", 0, 1_000_000); break;
                case 6: workflow = reader.Text("workflow", JobLimits.NameLengthMax); break;
                case 7: step = reader.Text("step", JobLimits.NameLengthMax); break;
                case 8: check = reader.Text("check", JobLimits.NameLengthMax); break;
                case 9: abort = reader.Flag("abort"); break;
                default: break;
            }
        }

        reader.Require(1, "metric");
        reader.Require(2, "operator");
        reader.Require(3, "limit");
        reader.Require(4, "text");
        return reader.Fault is null
            ? new Threshold(metric, comparison, limit, text)
            {
                PerMillion = perMillion,
                Workflow = workflow,
                Step = step,
                Check = check,
                Abort = abort,
            }
            : null;
    }
}
