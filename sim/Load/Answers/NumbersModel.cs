using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>Each row of a result is the sum of its attempts.</summary>
internal sealed class NumbersModel(JobStatus job, List<CountedAttempt> attempts, Differences found)
{
    private const string Total = "the total";

    public void Compare(ReportJson told)
    {
        CompareRow(Total, told.Totals, attempts);
        CompareTimeline(told.Timeline, attempts);
        var names = job.Spec.Workflows.Select(workflow => workflow.Name).Distinct();
        found.CompareExactly("workflows", Join(told.Workflows.Select(row => row.Name)), Join(names));
        CompareRows("workflow", told.Workflows, attempt => attempt.Workflow.Name);
        CompareRows("datacenter", told.Datacenters, attempt => attempt.Slot.Datacenter);
        CompareRows("worker", told.Workers, attempt => attempt.Worker);
        CompareRows(
            "cell",
            [.. told.Cells.Select(
                cell => new PartJson($"{cell.Workflow} in {cell.Datacenter}", cell.Numbers))],
            attempt => $"{attempt.Workflow.Name} in {attempt.Slot.Datacenter}");
        foreach (var row in told.Workflows) CompareSteps(row);
        CompareCoverage(told.Coverage);
        if (job.Spec.Datacenters.IsTotal) found.Compare("shares", told.Shares?.Count ?? 0, job.Slots.Count);
        foreach (var (share, slot) in (told.Shares ?? []).Zip(job.Slots)) CompareShare(share, slot);
    }

    /// <summary>Datacenters run side by side. In each, a workflow follows those that it depends on.</summary>
    /// <returns>Null without load.</returns>
    public static double? ComputeRate(JobSpec job, List<CountedAttempt> some, Func<AttemptStats, long> count)
    {
        double? sum = null;
        foreach (var part in some.GroupBy(attempt => attempt.Part))
        {
            var ends = new Dictionary<int, double>();
            var seconds = part.Max(attempt => FindEnd(attempt.Index));
            if (seconds > 0) sum = (sum ?? 0) + (part.Sum(attempt => count(attempt.Stats)) / seconds);

            double FindEnd(int index) => ends.TryGetValue(index, out var end) ? end : ends[index] =
                job.Workflows[index].DependsOn.Select(FindEnd).DefaultIfEmpty().Max()
                + part.Where(one => one.Index == index).Sum(one => one.Stats.Ran.Nanoseconds / 1e9);
        }

        return sum;
    }

    private static string Join(IEnumerable<string> names) => string.Join(", ", names);

    private static string Tally(IEnumerable<(string Name, long Count)> counts) => Join(
        counts.GroupBy(one => one.Name, one => one.Count).Select(same => $"{same.Key}: {same.Sum()}")
            .Order(StringComparer.Ordinal));

    private void CompareRows(string kind, IReadOnlyList<PartJson> rows, Func<CountedAttempt, string> nameOf)
    {
        var own = attempts.ToLookup(nameOf);
        foreach (var row in rows)
        {
            CompareRow($"{kind} '{row.Name}'", row.Numbers, [.. own[row.Name]]);
            if (kind == "datacenter" || row.Timeline is not null)
                CompareTimeline(row.Timeline, [.. own[row.Name]]);
        }

        foreach (var same in own.Where(same => rows.All(row => row.Name != same.Key)))
            if (same.Any(attempt => attempt.Stats.Requests > 0)) found.Add($"lacks {kind} '{same.Key}'");
    }

    private void CompareRow(string name, NumbersJson told, List<CountedAttempt> own)
    {
        found.Subject = name;
        var all = own.ConvertAll(attempt => attempt.Stats);
        var (requests, errors) = (all.Sum(one => one.Requests), all.Sum(one => one.Errors));
        found.Compare("requests", told.Requests, requests);
        found.Compare("errors", told.Errors, errors);
        found.Compare("error rate", told.ErrorRate, Interval.Share(errors, requests));
        found.Compare("dropped", told.Dropped, all.Sum(one => one.Dropped));
        found.Compare("bytes received", told.BytesReceived, all.Sum(one => one.BytesReceived));
        found.Compare(
            "seconds of load", told.LoadSeconds, all.Sum(one => one.Ran.Nanoseconds) / 1_000_000 / 1e3);
        found.Compare("CPU seconds", told.CpuSeconds ?? 0, all.Sum(one => one.CpuMilliseconds) / 1e3);
        found.Compare("peak memory", told.PeakMemoryBytes, all.Max(one => one.PeakMemoryBytes));
        var isShared = name == Total && requests > 0 && own.Exists(one => one.Workflow.Part.Index > 0);
        if (told.Rate is not null || isShared)
            found.Compare("rate", told.Rate, Widen(ComputeRate(job.Spec, own, one => one.Requests)));
        found.CompareExactly(
            "errors",
            Tally(told.ErrorKinds.Select(kind => (kind.Kind, kind.Count))),
            Tally(all.SelectMany(one => one.ErrorKinds).Select(kind => (kind.Kind, kind.Count))));
        var both = told.MinMs is { } min
            ? new LatencyJson(-1, min, told.P50Ms ?? 0, told.P95Ms ?? 0, told.P99Ms ?? 0, told.MaxMs ?? 0)
            : null;
        CompareLatencies("", both, all.SelectMany(one => new[] { one.Succeeded, one.Failed }));
        CompareLatencies(" of successes", told.Succeeded, all.Select(one => one.Succeeded));
        CompareLatencies(" of failures", told.Failed, all.Select(one => one.Failed));
        CompareLatencies(" of lag", told.Lag, all.Select(one => one.Lag));
        CompareTraffic(told, all);
        CompareIterations(told.Iterations, all);

        static Interval? Widen(double? rate) =>
            rate is { } known ? ((Interval)known).Widen(1e-4) : (Interval?)null;
    }

    private void CompareLatencies(string of, LatencyJson? told, IEnumerable<LatencyHistogram> parts)
    {
        var right = new Latencies(parts);
        if (told?.Count != -1) found.Compare($"the count{of}", told?.Count ?? 0, right.Count);
        if (told is null) return;
        found.Compare($"min{of}", told.MinMs, right.MinMs);
        found.Compare($"p50{of}", told.P50Ms, right.FindPercentileMs(0.5m));
        found.Compare($"p95{of}", told.P95Ms, right.FindPercentileMs(0.95m));
        found.Compare($"p99{of}", told.P99Ms, right.FindPercentileMs(0.99m));
        found.Compare($"max{of}", told.MaxMs, right.MaxMs);
    }

    private void CompareTraffic(TrafficJson told, IEnumerable<RequestCounts> parts)
    {
        var all = parts.Select(part => part.Traffic).OfType<TrafficStats>().ToList();
        found.Compare("connections", told.Connections ?? 0, all.Sum(one => one.Connections));
        found.Compare("bytes sent", told.BytesSent ?? 0, all.Sum(one => one.BytesSent));
        found.Compare("resent requests", told.Resent ?? 0, all.Sum(one => one.Resent));
        found.CompareExactly(
            "statuses",
            Tally((told.Statuses ?? []).Select(one => ($"{one.Status ?? StatusCount.Other}", one.Count))),
            Tally(all.SelectMany(one => one.Statuses).Select(one => ($"{one.Status}", one.Count))));
    }

    // A sum that lacks a part would look like that of the whole load.
    private void CompareIterations(IterationsJson? told, List<AttemptStats> parts)
    {
        var all = parts.Select(part => part.Iterations).OfType<IterationStats>().ToList();
        var isWhole = all.Count > 0 && !parts.Exists(part => part is { Iterations: null, Requests: > 0 });
        // An attempt that is lost before its first iteration leaves no numbers.
        if (told is null && all.TrueForAll(one => one.Begun == 0)) return;
        found.CompareExactly(
            "completed, failed, unfinished and cut-off iterations",
            told is null ? null : $"{(told.Completed, told.Failed, told.Unfinished, told.CutOff)}",
            !isWhole ? null : $"{(all.Sum(one => one.Completed), all.Sum(one => one.Failed),
                all.Sum(one => one.Unfinished), all.Sum(one => one.CutOff + one.Running))}");
    }

    /// <summary>Whether a workflow has a rate, and each of its iterations is one request.</summary>
    public static bool IsOneRequest(WorkflowSpec workflow) =>
        workflow is { Kind: WorkflowKind.Http, Rate: not null }
        && workflow.Scenario is null or { Steps: [{ IsOneRequest: true }] };

    private void CompareTimeline(TimelineJson? told, List<CountedAttempt> own)
    {
        var right = from timeline in own.Select(attempt => attempt.Stats.Timeline)
                    from interval in timeline.Intervals.Index()
                    select (Second: (timeline.First + interval.Index) * timeline.Seconds, interval.Item);
        if (told is null)
        {
            found.Compare("requests in its timeline", 0, right.Sum(one => one.Item.Requests));
            return;
        }

        var first = told.Start.UnixMilliseconds / 1000;
        var parts = right.ToLookup(one => (one.Second - first) / told.Seconds, one => one.Item);
        found.Compare(
            "requests in its timeline",
            told.Intervals.Sum(one => one.Requests),
            parts.Sum(same => same.Sum(one => one.Requests)));
        foreach (var (index, interval) in told.Intervals.Index())
        {
            var same = parts[index];
            found.CompareExactly(
                "an interval with requests, errors and drops",
                (interval.Requests, interval.Errors, interval.Dropped),
                (same.Sum(one => one.Requests), same.Sum(one => one.Errors), same.Sum(one => one.Dropped)));
        }
    }

    private void CompareSteps(PartJson row)
    {
        var all = attempts.Where(one => one.Workflow.Name == row.Name).Select(one => one.Stats).ToList();
        var steps = all.SelectMany(stats => stats.Steps).ToLookup(step => step.Name);
        found.Subject = $"workflow '{row.Name}'";
        found.Compare("steps", row.Steps?.Count ?? 0, steps.Count);
        found.CompareExactly(
            "checks",
            Tally((row.Checks ?? []).SelectMany(one => Name(one.Step, one.Name, one.Passed, one.Failed))),
            Tally(all.SelectMany(stats => stats.Checks)
                .SelectMany(one => Name(one.Step, one.Name, one.Passed, one.Failed))));
        foreach (var told in row.Steps ?? [])
        {
            var own = steps[told.Name].ToList();
            found.Subject = $"step '{told.Name}' of workflow '{row.Name}'";
            found.Compare("requests", told.Requests, own.Sum(one => one.Requests));
            found.Compare("errors", told.Errors, own.Sum(one => one.Errors));
            found.Compare("bytes received", told.BytesReceived, own.Sum(one => one.BytesReceived));
            CompareLatencies("", told.Latency, own.SelectMany(one => new[] { one.Succeeded, one.Failed }));
            CompareTraffic(told, own);
        }

        static (string, long)[] Name(string step, string check, long passed, long failed) =>
            [($"{step}/{check} passed", passed), ($"{step}/{check} failed", failed)];
    }

    private void CompareCoverage(CoverageJson told)
    {
        found.Subject = "the coverage";
        var parts = job.Slots.Where(slot => job.Slots.All(one => one.Moved?.From != slot.Slot)).ToList();
        found.CompareExactly(
            "wanted, completed, failed and cancelled datacenters",
            (told.Slots, told.Completed, told.Failed, told.Cancelled),
            (job.Spec.Datacenters.Count, Count(SlotState.Completed), Count(SlotState.Failed),
                Count(SlotState.Cancelled)));
        found.CompareExactly(
            "missing datacenters",
            Join(told.Missing),
            Join(parts.Where(
                slot => slot is { Outcome: null, Datacenter: not "" }).Select(one => one.Datacenter)));

        // After a move, requests that came too late for it were made again as well.
        var repeated = attempts.Where(one => one.IsRepeated && !(one.HasHeir && one.Workflow.Iterations > 0));
        var late = attempts.Where(one => one.HasHeir).Sum(one => one.Stats.Requests);
        var sure = repeated.Sum(one => one.Stats.Requests);
        found.Compare("repeated requests", told.RepeatedRequests, new Interval(sure, sure + late));
        var rates = job.Spec.Workflows.Where(workflow => workflow.Part.Index == 0 && IsOneRequest(workflow));
        var planned = rates.Select(workflow => new LoadPlanned(workflow).All).ToList();
        var copies = job.Spec.Datacenters.IsTotal ? 1 : job.Spec.Datacenters.Count;
        found.Compare(
            "planned requests",
            told.PlannedRequests,
            planned is [] ? (Interval?)null : ((Interval)planned.Sum()).Widen(planned.Count) * copies);
        if (told.DoneRequests is not { } done) return;
        var made = attempts.Where(one => IsOneRequest(one.Workflow) && !one.IsRepeated);
        found.Compare("done requests", done, ((Interval)made.Sum(one => one.Stats.Requests)).Widen(late));

        int Count(SlotState state) => parts.Count(slot => slot.Outcome?.State == state);
    }

    private void CompareShare(ShareJson told, SlotStatus slot)
    {
        found.Subject = $"the share of slot {slot.Slot}";
        var own = attempts.Where(attempt => attempt.Slot.Slot == slot.Slot);
        found.Compare("requests", told.Requests, own.Sum(attempt => attempt.Stats.Requests));
        found.Compare("percent", told.Percent, ((Interval)(100 * WeighPart(job.Spec, slot))).Widen(1e-4));
        found.CompareExactly(
            "its origin", told.From, slot.Moved is { } moved ? job.Slots[moved.From].Datacenter : null);
        found.CompareExactly("lost", told.IsLost, job.Slots.Any(one => one.Moved?.From == slot.Slot));
    }

    /// <summary>The slot's share of all load that the target gets.</summary>
    public static double WeighPart(JobSpec job, SlotStatus slot)
    {
        var (shares, part) = (job.Datacenters.Shares, slot.Moved?.Part ?? slot.Slot);
        return part < shares.Count
            ? shares[part].Millionths / 1e6
            : (1 - (shares.Sum(one => one.Millionths) / 1e6)) / (job.Datacenters.Count - shares.Count);
    }
}
