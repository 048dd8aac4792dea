using System.Collections.Immutable;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Reliability;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Scenarios.Bodies;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads a job file in JSON.</summary>
/// <remarks>Reports all faults at once, each with its JSON path and what to use instead. Defaults are in
/// <see cref="JobDefaults"/>, limits in <see cref="JobLimits"/>.</remarks>
public static class JobSpecReader
{
    private static readonly ImmutableArray<string> Known =
    [
        "name", "datacenters", "retryBudget", "retryBudgetPerWorkflow", "bestEffort", "maxWait", "slo",
        "thresholds", "workflows", "files", "failureSamples", "stopWithoutGate", "before", "after",
        "maxMissingLoad", .. JobValues.Known,
    ];

    /// <summary>The job; null if faults were added to <paramref name="faults"/>.</summary>
    /// <param name="target">Replaces <c>${TARGET}</c>.</param>
    public static JobSpec? Read(ReadOnlyMemory<byte> utf8Json, string? target, List<JobFault> faults) =>
        Read(utf8Json, target, faults, []);

    /// <summary>Also adds notes on a valid job to <paramref name="notes"/>, such as a value that was lowered
    /// to its maximum.</summary>
    public static JobSpec? Read(
        ReadOnlyMemory<byte> utf8Json, string? target, List<JobFault> faults, List<JobNote> notes) =>
        Read(utf8Json, target, faults, notes, []);

    /// <summary>Also adds the files that the job names to <paramref name="files"/>. The job only has those
    /// that its <c>files</c> describe.</summary>
    /// <param name="urls">Also gets the URLs that the job sends load to, as far as their hosts are
    /// known.</param>
    /// <param name="queries">Checks JSON paths and CSS selectors; null to take them as they are.</param>
    public static JobSpec? Read(
        ReadOnlyMemory<byte> utf8Json,
        string? target,
        List<JobFault> faults,
        List<JobNote> notes,
        List<JobFileUse> files,
        List<JobUrlUse>? urls = null,
        IAnswerQueries? queries = null) =>
        Read(utf8Json, target, new JobFileFindings(faults, notes, files, urls) { Queries = queries }, null);

    /// <param name="shape">Learns what a job file may contain; null to only read.</param>
    internal static JobSpec? Read(
        ReadOnlyMemory<byte> utf8Json, string? target, JobFileFindings findings, JobFileShape? shape)
    {
        using var document = JsonText.Parse(utf8Json, findings);
        if (document is null) return null;
        var placeholder = new TargetPlaceholder(target, findings);
        var fields = new JsonValue(document.RootElement, "$", findings, shape)
            .Fields(Known, ("a workflow", WorkflowReader.Known));
        var thresholds = new ThresholdReader();
        if (fields is null) return null;
        var spec = Job(fields, placeholder, thresholds, out var values);
        // Steps that could not be read would seem to be unknown.
        if (!findings.HasFaults) thresholds.CheckNames(spec.Workflows);
        if (findings.HasFaults) return null;
        findings.Unfilled.Report(findings, values);
        // A value of before may only be there for a later step of before.
        var written = values.Variables.Where(variable => variable.Source is not VariableSource.Given);
        (values with { Variables = [.. written] }).NoteUnused(findings, spec.AllWorkflows);
        if (spec.BestEffort is { Enabled: true, Deadline: { } deadline }
            && JobDeadline.Warning(spec.Workflows, deadline) is { } warning)
            findings.Note("$.bestEffort.deadline", warning);
        return spec;
    }

    private static JobSpec Job(
        JsonFields fields, TargetPlaceholder target, ThresholdReader thresholds, out JobValues values)
    {
        var datacenters = fields.Find("datacenters") is { } choice
            ? Datacenters(choice)
            : new DatacenterChoice(JobDefaults.Datacenters, [], []);
        var (budget, perWorkflow) = RetryBudgets(fields);
        values = JobValues.Read(fields, target);
        var keepsFailures = fields.Find("failureSamples")?.Flag() ?? true;
        var before = OnceReader.Read(fields, "before", values, target, keepsFailures);
        values = OnceReader.WithGiven(values, before, fields);
        IReadOnlyList<JobFileRef> files = [];
        var job = new JobSpec(
            fields.Require("name", "a name for the job")?.Name() ?? "",
            datacenters,
            budget,
            perWorkflow,
            fields.Find("bestEffort") is { } bestEffort ? BestEffort(bestEffort, datacenters.Count) : null,
            fields.Find("slo") is { } slo ? Slo(slo) : null,
            fields.Find("thresholds") is { } conditions ? thresholds.Read(conditions) : [],
            fields.Require("workflows", "a list of 1 to 256 workflows") is { } workflows
                ? JobFileReader.Give(
                    new WorkflowReader(target, values, datacenters.Count, keepsFailures).Read(workflows),
                    files = fields.Find("files") is { } list ? JobFileReader.Read(list) : [])
                : [])
        {
            MaxWait = fields.Find("maxWait")?.Duration(Duration.FromSeconds(JobLimits.DurationSecondsMax)),
            StopWithoutGate = fields.Find("stopWithoutGate") is { } silence ? StopWithoutGate(silence) : null,
            MaxMissingLoad = fields.Find("maxMissingLoad") is { } missing ? PercentText.Read(missing) : null,
        };
        var after = OnceReader.Read(fields, "after", values, target, keepsFailures);
        return job with
        {
            Before = OnceReader.Complete(before, job.Workflows, files),
            After = OnceReader.Complete(after, job.Workflows, files),
        };
    }

    private static Duration? StopWithoutGate(JsonValue at)
    {
        var shortest = Duration.FromSeconds(JobLimits.StopWithoutGateSecondsMin);
        var silence = at.Duration(Duration.FromSeconds(JobLimits.DurationSecondsMax));
        if (silence < shortest) at.Refuse($"at least {shortest}, so that one lost message stops no job");
        return silence;
    }

    private static DatacenterChoice Datacenters(JsonValue block)
    {
        var none = new DatacenterChoice(JobLimits.DatacentersMax, [], []);
        if (block.Fields(["count", "preferred", "only"]) is not { } fields) return none;
        var preferred = fields.Find("preferred") is { } wished ? DatacenterNames(wished) : [];
        var only = fields.Find("only") is { } bound ? DatacenterNames(bound) : [];
        var count = JobDefaults.Datacenters;
        if (fields.Find("count") is { } at)
        {
            count = at.Integer(1, JobLimits.DatacentersMax) ?? none.Count;
            if (only.Count > 0 && count > only.Count && count < none.Count)
                at.Refuse($"at most {only.Count}, the number of datacenters in only");
        }

        foreach (var name in preferred.Where(name => only.Count > 0 && !only.Contains(name)))
            fields.Note($"prefers {FoundText.Quoted(name)}, which is not in only");
        return new DatacenterChoice(count, preferred, only);
    }

    private static List<string> DatacenterNames(JsonValue list)
    {
        var names = new List<string>();
        foreach (var item in list.Items("names of datacenters", 0, JobLimits.DatacentersMax))
        {
            if (item.Name() is not { } name) continue;
            if (names.Contains(name)) item.Fault($"repeats {FoundText.Quoted(name)}; list it once");
            else names.Add(name);
        }

        return names;
    }

    private static (int? Total, int? PerWorkflow) RetryBudgets(JsonFields fields)
    {
        var total = Ceiled(fields.Find("retryBudget"), JobLimits.RetryBudgetMax);
        var each = fields.Find("retryBudgetPerWorkflow");
        var perWorkflow = Ceiled(each, JobLimits.RetryBudgetPerWorkflowMax);
        if (perWorkflow <= total || total is null || perWorkflow is null) return (total, perWorkflow);
        each?.Note($"is {perWorkflow}; lowered to {total}, the retryBudget of the whole job");
        return (total, total);
    }

    private static int? Ceiled(JsonValue? at, int ceiling)
    {
        if (at?.Integer(0, int.MaxValue) is not { } number) return null;
        if (number <= ceiling) return number;
        at?.Note($"is {number}; lowered to {ceiling}, the maximum");
        return ceiling;
    }

    private static BestEffortSpec? BestEffort(JsonValue block, int count)
    {
        if (block.Fields(["enabled", "minDcs", "deadline", "waitForAll"]) is not { } fields) return null;
        return new BestEffortSpec(
            fields.Find("enabled") is { } enabled ? enabled.Flag() ?? false : JobDefaults.IsBestEffort,
            fields.Find("minDcs") is { } min ? MinDcs(min, count) : null,
            fields.Find("deadline")?.Duration(Duration.FromSeconds(JobLimits.DurationSecondsMax)),
            fields.Find("waitForAll")?.Flag() ?? false);
    }

    private static int? MinDcs(JsonValue at, int count)
    {
        if (at.Integer(int.MinValue, int.MaxValue) is not { } asked) return null;
        var effective = BestEffortManager.MinDcs(asked, count);
        if (asked < effective) at.Note($"is {asked}; raised to {effective}, the minimum");
        if (asked > effective) at.Note($"is {asked}; lowered to {effective}, the number of datacenters");
        return effective;
    }

    private static SloSpec? Slo(JsonValue block)
    {
        if (block.Fields(["p50Ms", "p95Ms", "p99Ms"]) is not { } fields) return null;
        (string Name, int? Target) below = ("", null);
        var targets = new List<int?>();
        foreach (var name in (string[])["p50Ms", "p95Ms", "p99Ms"])
        {
            var at = fields.Find(name);
            var target = at?.Integer(1, JobLimits.SloMillisecondsMax);
            targets.Add(target);
            if (target < below.Target) at?.Refuse($"at least {below.Target}, the value of {below.Name}");
            if (target is not null) below = (name, target);
        }

        return new SloSpec(targets[0], targets[1], targets[2]);
    }
}
