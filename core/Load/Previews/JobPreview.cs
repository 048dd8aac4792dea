using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Load.Previews;

/// <summary>What a preview assumes.</summary>
/// <param name="Latency">Of every response.</param>
/// <param name="RowsOf">The rows of a data file, each with the columns of the table.</param>
public sealed record PreviewSetting(Duration Latency, Func<ProgramTable, IReadOnlyList<TypedValue[]>> RowsOf)
{
    public static readonly Duration UsualLatency = Duration.FromMilliseconds(50);

    /// <summary>Bounds the work for a whole job; a request takes one or two. A larger load is sampled.
    /// </summary>
    public long TicksMax { get; init; } = 1_500_000;

    /// <summary>Of the job. Each part of a total has its own users and iterations, so one can end long after
    /// the others.</summary>
    public DatacenterChoice? Datacenters { get; init; }
}

/// <summary>What a job would send if its target answered everything well and equally fast.</summary>
/// <param name="Length">Until its last request, without the time to start.</param>
/// <param name="Workflows">Those of kind http, with <c>before</c> first and <c>after</c> last.</param>
public sealed record JobPreview(Duration Length, IReadOnlyList<WorkflowPreview> Workflows)
{
    public long Requests => Workflows.Sum(workflow => workflow.Requests);

    /// <summary>Commands and load tools take their whole duration.</summary>
    public static JobPreview Of(JobSpec job, PreviewSetting setting)
    {
        var own = job.Workflows.Index().Where(one => one.Item is { Kind: WorkflowKind.Http, Part.Index: 0 })
            .ToList();
        setting = setting with { TicksMax = setting.TicksMax / Math.Max(1, own.Count) };
        var shared = setting with { Datacenters = job.Datacenters };
        var loads = own.Select(one => WorkflowPreview.Of(SharedValues.WholeOf(job, one.Index), shared))
            .ToList();
        var (before, after) = (Once(job.Before, setting), Once(job.After, setting));

        var ends = JobShape.EndsOf(
            job.Workflows, one => loads.Find(load => load.Name == one.Name)?.Length ?? one.Duration);
        var start = before.Select(one => one.Length).FirstOrDefault();
        var end = start + ends.Max();
        return new JobPreview(
            end + after.Select(one => one.Length).FirstOrDefault(),
            [
                .. before,
                .. loads.Zip(own, (load, one) => load with { Start = start + ends[one.Index] - load.Length }),
                .. after.Select(one => one with { Start = end }),
            ]);
    }

    private static List<WorkflowPreview> Once(WorkflowSpec? steps, PreviewSetting setting) =>
        steps is null ? [] : [WorkflowPreview.Of(steps, setting)];
}
