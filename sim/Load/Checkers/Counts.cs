using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Checkers.Traffic;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>Requests, statuses, bytes and connections equal those on the network, for each step of each
/// generator, and the rows of the report are their sums. What was planned is sent, dropped or told as left.
/// </summary>
/// <remarks>A count may lie in a range where the network cannot tell, as at the end of a warm-up.</remarks>
internal sealed class Counts : ILoadChecker
{
    private const int RequestTimeout = 408;

    public string Name => "counts";

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        var generators = GeneratorTraffic.Of(outcome);
        return generators.SelectMany(generator => generator.Steps.Where(step => step.IsOnWire)
                .SelectMany(step => OfRequests(generator, step).Concat(OfTraffic(generator, step)))
                .Concat(OfGenerator(generator)).Concat(OfPlan(generator))
                .Concat(OfProgress(generator, outcome)))
            .Concat(OfRows(outcome, generators))
            .FirstOrDefault(fault => fault is not null);
    }

    private static string? Within(object of, string what, long reported, long least, long most) =>
        reported >= least && reported <= most ? null
        : $"{of} reports {reported} {what}; expected are {least}{(most == least ? "" : $" to {most}")}";

    private static string? Equal(object of, string what, long reported, long expected) =>
        Within(of, what, reported, expected, expected);

    // A request that was turned away is dropped if its second try finds no socket, or is stopped.
    private static bool MustCount(GeneratorTraffic generator, StepTraffic step, WireRequest request) =>
        step.SurelyCounts(request)
        && (request.Fate != Fate.Untaken || (generator.Kernel.Shortages == 0 && !generator.Life.IsStopped));

    private IEnumerable<string?> OfRequests(GeneratorTraffic generator, StepTraffic step)
    {
        Judged += step.Counted.Count;
        var sure = step.Counted.FindAll(request => MustCount(generator, step, request));
        var (requests, resent) = (step.Stats.Requests, step.Traffic.Resent);
        var unsent = Math.Min(generator.UnsentMax, step.Stats.Errors);
        var repeatable = step.Counted.Count(request => request.Fate == Fate.Untaken);
        yield return Within(step, "requests that were sent again", resent, 0, repeatable);
        yield return Within(
            step, "requests and second tries", requests + resent, sure.Count, step.Counted.Count + unsent);
        var spare = generator.Connections.Count(one => one is { Established: not null, Requests: [] });
        yield return Within(
            step, "connections", step.Traffic.Connections, sure.Count(request => request.IsFirst),
            step.Counted.Count(request => request.IsFirst) + spare);
    }

    private static IEnumerable<string?> OfTraffic(GeneratorTraffic generator, StepTraffic step)
    {
        var sure = step.Counted.FindAll(request => MustCount(generator, step, request)
            && !step.MayHaveTimedOut(request));
        var reported = step.Traffic.Statuses.ToDictionary(one => one.Status, one => one.Count);
        foreach (var status in step.Counted.Select(request => request.Status).Union(reported.Keys).Order())
        {
            var ofClose = step.Counted.Count(
                one => one is { Fate: Fate.Untaken, IsTurnedAway: false, Connection.Says408: true });
            yield return Within(
                step, $"answers with status {status}", reported.GetValueOrDefault(status),
                sure.Count(HasStatus),
                step.Counted.Count(HasStatus) + (status == RequestTimeout ? ofClose : 0));

            bool HasStatus(WireRequest request) => request.Status == status && request.WasRead(request.Head);
        }

        // A stream of HTTP/2 can go on after its step has enough, and a step counts its awaited message.
        yield return Within(
            step, "bytes received", step.Stats.BytesReceived,
            sure.Where(request => !(step.IsStream && request.Stream > 0)).Sum(BodyRead),
            step.Counted.Sum(request => BodyRead(request) + request.Replies.Sum(one => one.Delivery.Length)));
        if (step.Spec?.WebSocket is not null) yield break;
        yield return Within(
            step, "bytes sent", step.Traffic.BytesSent, sure.Sum(SurelySent),
            step.Counted.Sum(one => one.BytesOffered));
    }

    private static long SurelySent(WireRequest request) =>
        request.IsWhole && request.Fate is Fate.Taken or Fate.Broken ? request.BytesOffered : 0;

    // Of HTTP/2, only whole frames count.
    private static long BodyRead(WireRequest request) => request.Body.Sum(part => request.Stream > 0
        ? request.WasRead(part) ? part.Length : 0
        : Math.Clamp(request.Connection.BytesRead - (part.End - part.Length), 0, part.Length));

    private static IEnumerable<string?> OfGenerator(GeneratorTraffic generator)
    {
        var (stats, steps) = (generator.Stats, generator.Steps.FindAll(step => step.IsOnWire));
        yield return Equal(generator, "requests by their step", steps.Sum(step => step.Requests.Count),
            generator.Requests.Count);
        foreach (var (what, count) in Measures)
        {
            var sum = generator.Steps.Where(step => !step.IsSetup).Sum(step => count(step.Stats));
            yield return Equal(generator, $"{what} in all", count(StepTraffic.AsStep(stats)), sum);
        }

        var (timeline, seconds) = ($"the timeline of {generator}", stats.Timeline.Intervals);
        yield return Equal(timeline, "requests", seconds.Sum(one => one.Requests), stats.Requests);
        yield return Equal(timeline, "errors", seconds.Sum(one => one.Errors), stats.Errors);
        yield return Equal(timeline, "dropped requests", seconds.Sum(one => one.Dropped), stats.Dropped);
        foreach (var step in stats.Steps is [_, _, ..] ? stats.Steps : [])
        {
            var (of, own) = ($"{timeline} for step '{step.Name}'", step.Timeline.Intervals);
            yield return Equal(of, "requests", own.Sum(one => one.Requests), step.Requests);
            yield return Equal(of, "errors", own.Sum(one => one.Errors), step.Errors);
        }

        var byKind = stats.Timeline.ErrorKinds.Sum(kind => kind.Counts.Sum());
        yield return Equal(timeline, "errors by kind", byKind, stats.Errors);
        if (generator is not { Workflow.WarmUp: null, Life.IsStopped: false, Kernel.Shortages: 0 })
            yield break;

        // An attempt that no other follows was the end of a request.
        var followed = generator.Connections.Select(one => one.Follows).ToHashSet();
        yield return Within(
            generator, "requests that never left",
            steps.Sum(step => step.Stats.Requests + step.Traffic.Resent) - generator.Requests.Count,
            generator.Connections.Count(one => one.Requests.Count == 0 && !followed.Contains(one)),
            generator.UnsentMax);
        if (generator.Connections.Exists(one => one.WasFull)) yield break;
        var texts = generator.Requests.Sum(request => request.Texts.Sum(text => text.Length));
        yield return Within(
            generator, "bytes sent with those of WebSockets",
            generator.Steps.Sum(step => step.Traffic.BytesSent),
            generator.Requests.Sum(SurelySent) + texts,
            generator.Requests.Sum(one => one.BytesOffered) + texts);
    }

    private static IEnumerable<string?> OfPlan(GeneratorTraffic generator)
    {
        var (workflow, stats) = (generator.Workflow, generator.Stats);
        if (workflow.IsOnce || generator.Opener is not { } opener) yield break;
        var (plan, begun) = (new PlannedLoad(workflow), opener.Stats.Requests);
        var (least, most) = (0L, 0L);
        if (workflow.Iterations is { } iterations) least = most = plan.ShareOf(iterations);
        else if (workflow.Rate is null) yield break;
        else
        {
            var (all, early) =
                (plan.RunsBefore(workflow.Duration), plan.RunsBefore(workflow.WarmUp ?? Duration.Zero));
            (least, most) = (all.Least - early.Most, all.Most - early.Least);
        }

        // A later step is dropped too if it cannot be sent, and a dropped run of iterations is made up for.
        var addsUp = stats.Dropped == 0 || (generator.Steps.Count == 1 && workflow.Iterations is null);
        var left = stats.Unsent?.Runs ?? 0;
        // A run that was due in the warm-up counts if it begins after it, once its user has logged in.
        if (workflow.WarmUp is not null && (stats.Dropped > 0 || generator.Steps[0].IsSetup)) yield break;
        yield return Within(generator, "runs that began", begun, 0, most);
        if (stats.Dropped == 0 && workflow.WarmUp is null)
            yield return Equal(generator, "iterations", stats.Iterations!.Begun, begun);
        if (workflow.Rate is not null)
            yield return Within(
                $"the timeline of {generator}", "runs", stats.Timeline.Intervals.Sum(one => one.Runs), begun,
                begun + stats.Dropped + (generator.Life.IsStopped || workflow.WarmUp is not null ? most : 0));
        if (generator.Life.IsStopped) yield break;
        yield return Within(
            generator, "runs that began, were dropped or were left", begun + stats.Dropped + left, least,
            addsUp ? most : long.MaxValue);
        if (workflow.Iterations is not null && generator.Kernel.Shortages == 0)
            yield return Equal(generator, "iterations that began or were left", begun + left, most);
    }

    private static IEnumerable<string?> OfProgress(GeneratorTraffic generator, LoadOutcome outcome)
    {
        var steps = generator.Steps.FindAll(step => !step.IsSetup && step.Spec?.WebSocket is null);
        foreach (var (_, at, stats) in outcome.Progress.Where(one => one.Generator == generator.Number))
        {
            var answered = steps.Sum(step =>
                step.Counted.Count(
                    request => step.SurelyCounts(request) && request.IsComplete && request.Done.At <= at));
            yield return Within(
                $"at {at}, {generator}", "requests", stats.Requests, answered, generator.Stats.Requests);
        }
    }

    private static IEnumerable<string?> OfRows(LoadOutcome outcome, List<GeneratorTraffic> generators)
    {
        var (report, loads) = (outcome.Report, generators.FindAll(generator => !generator.Workflow.IsOnce));
        foreach (var row in report.Workflows.Concat(report.Datacenters).Concat(report.Cells)
            .Append(report.Totals))
        {
            var parts = loads.FindAll(one => (row.Workflow ?? one.Life.Workflow) == one.Life.Workflow
                && outcome.Status.Slots[one.Life.Datacenter].Datacenter is var name
                && (row.Datacenter ?? name) == name);
            var of = $"the row of {row.Workflow ?? "all workflows"} in {row.Datacenter ?? "all datacenters"}";
            yield return Equal(
                of, "dropped requests", row.Stats.Dropped, parts.Sum(one => one.Stats.Dropped));
            foreach (var (what, count) in Measures)
            {
                yield return Equal(of, what, count(StepTraffic.AsStep(row.Stats)),
                    parts.Sum(one => count(StepTraffic.AsStep(one.Stats))));
                foreach (var step in row.Workflow is null ? [] : row.Stats.Steps)
                {
                    var sum = parts.SelectMany(one => one.Stats.Steps).Where(one => one.Name == step.Name)
                        .Sum(count);
                    yield return Equal(of, $"{what} of step '{step.Name}'", count(step), sum);
                }
            }
        }
    }

    private static IEnumerable<(string What, Func<StepStats, long> Count)> Measures =>
    [
        ("requests", step => step.Requests),
        ("errors", step => step.Errors),
        ("latencies", step => step.Succeeded.Count + step.Failed.Count),
        ("bytes received", step => step.BytesReceived),
        ("bytes sent", step => step.Traffic?.BytesSent ?? 0),
        ("connections", step => step.Traffic?.Connections ?? 0),
        ("requests that were sent again", step => step.Traffic?.Resent ?? 0),
        ("statuses", step => step.Traffic?.Statuses.Sum(status => status.Count) ?? 0),
    ];
}
