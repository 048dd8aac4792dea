using System.Collections.Immutable;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Protocol.JobCodec;

public static partial class JobFields
{
    /// <summary>Very large results merge this many latency buckets into one. Each is then within
    /// 6%.</summary>
    private const int LatencyStep = 16;

    private static readonly Func<AttemptStats, AttemptStats> Least = stats => stats.WithoutDetails();

    /// <summary>Ways to store numbers that say the same, from exact to less exact.</summary>
    private static readonly ImmutableArray<Func<AttemptStats, AttemptStats>> Whole =
    [
        stats => stats,
        stats => stats.WithCoarserStepPhases(LatencyStep),
        stats => stats.WithCoarserStepPhases(LatencyStep).WithoutStepTimelines(),
        stats => stats.WithCoarserStepPhases(LatencyStep).WithFailuresUpTo(FailureSample.OfKindMax)
            .WithShortTimeline(),
        stats => stats.WithFailuresUpTo(1).Coarser(LatencyStep),
        stats => stats.WithFailuresUpTo(0).Coarser(LatencyStep),
    ];

    /// <summary>Also ways that leave something out.</summary>
    private static readonly ImmutableArray<Func<AttemptStats, AttemptStats>> Any =
    [
        .. Whole,
        stats => stats.WithFailuresUpTo(0).WithoutStepTraffic([]).Coarser(LatencyStep),
        stats => stats.Coarser(LatencyStep).WithOnlyTotals(),
        stats => stats.Coarser(LatencyStep).WithOnlyTotals() with { Traffic = null },
        Least,
    ];

    /// <summary>Ways that leave out only phases, and none that a threshold needs: the reader of a status
    /// judges it.</summary>
    private static ImmutableArray<Func<AttemptStats, AttemptStats>> Judged(
        IReadOnlyList<Threshold> judging) =>
    [
        .. Whole,
        stats => Whole[^1](stats).WithoutStepTraffic(judging),
        stats => judging.Any(one => one.Phase is not null)
            ? Whole[^1](stats).WithoutStepTraffic(judging)
            : Whole[^1](stats).WithoutStepTraffic([]) with { Traffic = null },
    ];

    /// <summary>Writes an outcome so that it fits a log entry. A long output keeps its end, which says more
    /// than its start.</summary>
    public static void Write(FieldWriter writer, AttemptOutcome outcome) =>
        WriteWithin(writer, JobLimits.SlotOutcomeBytesMax, Any, change => AttemptOutcome.Write(
            writer,
            outcome.WithOutputWithin(JobLimits.OutputBytesMax) with { Stats = change(outcome.Stats) }));

    /// <remarks>A result must fit an entry of the gates' log. If its outputs exceed
    /// <see cref="JobLimits.SlotOutputBytesMax"/>, each keeps only its end. If its numbers take too much
    /// space, they are stored less exactly.</remarks>
    public static void Write(FieldWriter writer, SlotOutcome outcome) =>
        WriteWithin(writer, JobLimits.SlotOutcomeBytesMax, Any, change =>
        {
            var outputBytesMax = JobLimits.SlotOutputBytesMax / (change == Least ? 2 : 1);
            SlotOutcome.Write(writer, outcome.WithStats(change).WithOutputsWithin(outputBytesMax));
        });

    /// <summary>Writes the progress of a slot; less exactly if it would take too much space.</summary>
    public static void Write(FieldWriter writer, int field, IReadOnlyList<WorkflowProgress> workflows) =>
        WriteWithin(writer, JobLimits.SlotProgressBytesMax, Any, change =>
        {
            foreach (var workflow in workflows)
            {
                var changed = workflow with { Stats = change(workflow.Stats) };
                writer.Nested(field, changed, WorkflowProgress.Write);
            }
        });

    /// <summary>Writes the most exact numbers that fit.</summary>
    /// <param name="write">Writes everything, with numbers that it has changed.</param>
    private static void WriteWithin(
        FieldWriter writer,
        int bytesMax,
        ImmutableArray<Func<AttemptStats, AttemptStats>> ways,
        Action<Func<AttemptStats, AttemptStats>> write)
    {
        var start = writer.Length;
        foreach (var change in ways)
        {
            writer.CutTo(start);
            write(change);
            if (writer.Length - start <= bytesMax) return;
        }
    }
}
