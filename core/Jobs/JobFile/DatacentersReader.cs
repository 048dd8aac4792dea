using System.Globalization;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the block <c>datacenters</c>, and checks that the workflows can be shared and moved as it
/// says.</summary>
internal static class DatacentersReader
{
    // A part's numbers are about its own divided by its share, and must fit 64 bits.
    private const decimal PercentMin = 0.1m;

    public static DatacenterChoice Read(JsonValue block)
    {
        var none = new DatacenterChoice(JobLimits.DatacentersMax, [], []);
        if (block.Fields() is not { } fields) return none;
        var preferred = fields.Find("preferred") is { } wished ? Names(wished) : [];
        var only = fields.Find("only") is { } bound ? Names(bound) : [];
        var shares = fields.Find("shares") is { } map ? Shares(map, only) : [];
        var count = Math.Max(JobDefaults.Datacenters, shares.Count);
        if (fields.Find("count") is { } at)
        {
            count = at.Integer() ?? none.Count;
            if (only.Count > 0 && count > only.Count && count < none.Count)
                at.Refuse($"at most {only.Count}, the number of datacenters in only");
        }

        foreach (var name in preferred.Where(name => only.Count > 0 && !only.Contains(name)))
            fields.Note($"prefers {FoundText.Quoted(name)}, which is not in only");
        var load = fields.Find("load")?.Choice();
        if (load == 0 && shares.Count > 0) fields.Find("load")?.Refuse("total, because the job has shares");
        var choice = new DatacenterChoice(count, preferred, only)
        {
            IsTotal = load == 1 || shares.Count > 0,
            Shares = shares,
            MovesOnLoss = fields.Find("onLoss")?.Choice() == 1,
        };
        if (FaultOfShares(choice) is not { } fault) return fields.Plain(choice);
        fields.Find("shares")?.Fault(fault);
        return choice with { Shares = [] };
    }

    /// <summary>The job, with its shares in their order, and with the shortest <c>stopWithoutGate</c> if it
    /// moves and has none.</summary>
    public static JobSpec Check(JobSpec job, JsonValue block)
    {
        job = WithLargestShareFirst(job);
        var choice = job.Datacenters with
        {
            RoundsUsers = job.Workflows.Any(one => job.Datacenters.UsersOf(one) is not null),
        };
        job = job with { Datacenters = choice };
        foreach (var workflow in job.Workflows.Where(one => one is { Part.Index: 0, MakesLoad: true }))
        {
            if (choice.IsTotal && WhyNotShared(workflow, choice) is { } fault)
                block.Fault($"cannot share the load of workflow '{workflow.Name}': {fault}");
            var isCounted = workflow is { UniqueRows: not null } or { Iterations: not null };
            if (choice.MovesOnLoss && isCounted && !IterationCeiling.IsPaced(workflow))
                block.Fault(
                    $"cannot move workflow '{workflow.Name}': nobody would know how many of its iterations "
                    + "or unique rows are left. Give it a rate, a pace or a think time");
        }

        if (!choice.MovesOnLoss) return job;
        if (job.RetryBudget == 0) block.Fault("cannot move a part with a retryBudget of 0; a move needs one");
        if (choice.Count == JobLimits.DatacentersMax)
            block.Fault($"cannot move a part: datacenters and moves together are at most {choice.Count}");
        var shortest = Duration.FromSeconds(JobLimits.StopWithoutGateSecondsMin);
        return job with { StopWithoutGate = job.StopWithoutGate ?? shortest };
    }

    // Each part in turn rounds up, so in this order a smaller share never gets more users than a larger one.
    // With very few users, it can leave the last part none.
    private static JobSpec WithLargestShareFirst(JobSpec job)
    {
        var choice = job.Datacenters;
        choice = choice with { Shares = [.. choice.Shares.OrderByDescending(share => share.Millionths)] };
        return job.Workflows.All(one => !one.MakesLoad || WhyNotShared(one, choice) is null)
            ? job with { Datacenters = choice }
            : job;
    }

    private static string? WhyNotShared(WorkflowSpec workflow, DatacenterChoice choice)
    {
        if (workflow.Kind == WorkflowKind.Exec) return "a command makes a load of its own";
        if (workflow is { Vus: null, Rate: null }) return "it has neither vus nor rate";
        if (workflow.Tool?.Among(ToolRules.Of(workflow.Tool.Tool).LoadOptions).FirstOrDefault() is { } option)
            return $"with the argument {option}, each worker would make the whole load; use only vus or rate";
        var least = choice.UsersMin(workflow.Part.Count);
        if (workflow.Tool is not null && workflow.Rate?.Thousandths < least)
            return $"a worker would have no load; use a rate of at least {new RequestRate(least)}";
        return (workflow.Vus ?? workflow.MaxVus) < least
            && !(choice.RoundsUsers && choice.UsersOf(workflow) is not null)
            ? $"a worker would have no user; use at least {least} {(workflow.Vus is null ? "maxVus" : "vus")}"
            : null;
    }

    private static string? FaultOfShares(DatacenterChoice choice)
    {
        var others = choice.Count - choice.Shares.Count;
        var sum = DatacenterShare.Percent(JobLimits.MillionthsMax - choice.Unnamed);
        return choice.Shares.Count == 0 ? null
            : others < 0 ? $"names {choice.Shares.Count} datacenters, and count is {choice.Count}"
            : choice.Unnamed < 0 ? $"add up to {sum}; use 100% in all"
            : others == 0 && choice.Unnamed > 0
                ? $"add up to {sum}; use 100% in all, or a higher count so that others make the rest. "
                    + "For even shares, use only count and load: total"
            : choice.Unnamed < others * PercentMin * 10_000
                ? $"add up to {sum}, and leave too little for the others of {choice.Count} datacenters"
            : null;
    }

    // By name, so that the order in the file does not make another job.
    private static List<DatacenterShare> Shares(JsonValue map, List<string> only)
    {
        var shares = new List<DatacenterShare>();
        var entries = map.Entries("datacenters and their shares, such as east: 50%").ToList();
        if (entries.Count == 0) map.Note("is empty, and has no effect; for even shares, use load: total");
        foreach (var (name, at) in entries.OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            if (name.Length is 0 or > JobLimits.NameLengthMax) at.Fault("is not the name of a datacenter");
            if (only.Count > 0 && !only.Contains(name)) at.Fault("is not in only; add it there");
            if (at.Scalar()?.Trim().TrimEnd('%', ' ') is not { } text) continue;
            const NumberStyles plain = NumberStyles.AllowDecimalPoint;
            if (decimal.TryParse(text.Replace(',', '.'), plain, CultureInfo.InvariantCulture, out var share)
                && share is >= PercentMin and <= 100)
                shares.Add(new DatacenterShare(name, (int)(share * 10_000)));
            else at.Refuse("a percentage from 0.1% to 100%");
        }

        return shares.Count == entries.Count ? shares : [];
    }

    private static List<string> Names(JsonValue list)
    {
        var names = new List<string>();
        foreach (var item in list.Items("names of datacenters"))
        {
            if (item.Name() is not { } name) continue;
            if (names.Contains(name)) item.Fault($"repeats {FoundText.Quoted(name)}; list it once");
            else names.Add(name);
        }

        return names;
    }
}
