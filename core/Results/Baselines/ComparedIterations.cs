using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Results.Baselines;

/// <summary>Compares what the requests of a workflow do not show: its iterations and its checks.</summary>
internal static class ComparedIterations
{
    public const int MetricsMax = 4;

    /// <summary>Only the metrics that both runs have enough numbers for.</summary>
    public static IEnumerable<DifferenceJson> Of(PartJson before, PartJson after, BaselineChange change) =>
        Rows(before, after, change).Where(row => row.Change != ChangeVerdict.Unknown)
            .Select(row => row with { Workflow = after.Name });

    private static IEnumerable<DifferenceJson> Rows(PartJson before, PartJson after, BaselineChange change)
    {
        yield return OfFailures("failed checks", ChecksOf(before), ChecksOf(after));
        if (IterationsOf(before) is not { } was || IterationsOf(after) is not { } now) yield break;
        yield return OfFailures("iteration error rate", was, now);
        foreach (var percent in was.Timed > 0 && now.Timed > 0 ? [50, 95] : (int[])[])
            yield return new(
                null, $"iteration p{percent} ms", before.IterationDistribution![percent],
                after.IterationDistribution![percent], change.OfLatency(percent / 100.0, was, now));

        DifferenceJson OfFailures(string metric, RunSample a, RunSample b) =>
            new(null, metric, ShareOf(a), ShareOf(b), change.OfErrors(a, b));
    }

    private static decimal ShareOf(RunSample sample) =>
        decimal.Round((decimal)sample.Errors / Math.Max(1, sample.Requests), 6);

    private static RunSample ChecksOf(PartJson workflow) => new(
        workflow.Checks?.Sum(one => one.Passed + one.Failed) ?? 0,
        workflow.Checks?.Sum(one => one.Failed) ?? 0,
        0, []);

    private static RunSample? IterationsOf(PartJson workflow)
    {
        if (workflow.Numbers.Iterations is not { } all || !all.TellMoreThan(workflow.Numbers)) return null;
        var (ended, lengths) = (all.Completed + all.Failed, workflow.IterationDistribution);
        return lengths is { Count: 101 }
            ? new(ended, all.Failed, ended,
                [.. lengths.Select((ms, percent) => (percent / 100.0, (double)ms))])
            : new(ended, all.Failed, 0, []);
    }
}
