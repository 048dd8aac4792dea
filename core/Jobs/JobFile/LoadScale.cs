using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Makes the load of a job smaller, and keeps its shape. It rounds up.</summary>
internal static class LoadScale
{
    public static JobSpec Read(JsonValue at, JobSpec job)
    {
        if (PercentText.Read(at) is not { } share || share == JobLimits.MillionthsMax) return job;
        if (share == 0) at.Refuse("more than 0%");
        if (job.Workflows.FirstOrDefault(one => one is { MakesLoad: true, Vus: null, Rate: null }) is { } own)
            at.Fault($"cannot make workflow '{own.Name}' smaller, because it has neither vus nor rate");
        if (!job.Workflows.Any(one => one.MakesLoad)) at.Fault("finds no workflow with vus or a rate");
        foreach (var threshold in job.Thresholds)
            if (threshold.Metric is ThresholdMetric.Requests or ThresholdMetric.Rate or ThresholdMetric.Sum)
                at.Note($"does not change the threshold {threshold.Text}");
        List<WorkflowSpec> scaled = [.. job.Workflows.Select(one => Scaled(one, job.Datacenters, share))];
        foreach (var (whole, one) in job.Workflows.Zip(scaled).Where(two => two.First.Part.Index == 0))
            if ((one.Vus - 1L) * JobLimits.MillionthsMax >= whole.Vus * (long)share)
                at.Note($"leaves workflow '{one.Name}' {one.Vus} users, so that each worker has one");
        return job with { Workflows = scaled };
    }

    private static WorkflowSpec Scaled(WorkflowSpec workflow, DatacenterChoice datacenters, int millionths)
    {
        // Each worker needs a user.
        var least = workflow.Vus is null ? 1 : datacenters.UsersMin(workflow.Part.Count);
        return workflow with
        {
            Vus = workflow.Vus is { } vus ? (int)Of(vus) : null,
            Rate = workflow.Rate is { } rate ? new RequestRate(Of(rate.Thousandths)) : null,
            Stages = [.. workflow.Stages.Select(stage => stage with { Level = Of(stage.Level) })],
            Iterations = workflow.Iterations is { } runs ? Of(runs) : null,
        };

        long Of(long level) => Math.Max(
            Math.Min(level, least),
            (long)Math.Ceiling((decimal)level * millionths / JobLimits.MillionthsMax));
    }
}
