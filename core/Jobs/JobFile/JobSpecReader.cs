using System.Text.Json;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads a job file in JSON.</summary>
/// <remarks>Reports all faults at once, each with its JSON path and what to use instead. The readers have
/// the rules across fields; all else follows from each <see cref="JobFieldAttribute"/>.</remarks>
public static class JobSpecReader
{
    public static JobFileShape Shape => JobFileShape.Of(JobSpec.Declared);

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
        IResponseQueries? queries = null,
        ClientWords? words = null) =>
        Read(utf8Json, target, new JobFileFindings(faults, notes, files, urls)
        {
            Queries = queries,
            Words = words ?? ClientWords.CommandLine,
        });

    /// <summary>Whether the job uses <c>${TARGET}</c>, and has no URL for it.</summary>
    public static bool NeedsTarget(ReadOnlyMemory<byte> utf8Json)
    {
        var findings = new JobFileFindings([], []);
        Read(utf8Json, target: null, findings);
        return findings.LacksTarget;
    }

    internal static JobSpec? Read(ReadOnlyMemory<byte> utf8Json, string? target, JobFileFindings findings)
    {
        using var document = JsonText.Parse(utf8Json, findings);
        if (document is null) return null;
        var fields = new JsonValue(document.RootElement, "$", findings, Shape)
            .Fields(("a workflow", WorkflowSpec.Declared));
        var thresholds = new ThresholdReader();
        if (fields is null) return null;
        var own = fields.Find("target")?.Trimmed();
        var spec = Job(fields, new TargetPlaceholder(target ?? own, findings), thresholds, out var values);
        if (findings.IsStored) return spec;
        // Steps that could not be read would seem to be unknown.
        if (!findings.HasFaults) thresholds.CheckNames(spec);
        if (!findings.HasFaults && (target ?? own) is not null && !HasTargetEffect(document.RootElement))
            RefuseTarget(spec, isOwn: own is not null, findings);
        if (findings.HasFaults) return null;
        spec = ScriptValueReader.Give(spec, values, findings);
        findings.Unfilled.Report(findings, values);
        // A value of before may only be there for a later step of before.
        var written = values.Variables.Where(variable => variable.Source is not VariableSource.Given);
        (values with { Variables = [.. written] }).NoteUnused(findings, spec.AllWorkflows);
        if (spec.BestEffort is { Enabled: true, Deadline: { } deadline }
            && JobDeadline.Warning(spec.Workflows, deadline) is { } warning)
            findings.Note("$.bestEffort.deadline", warning);
        return spec;
    }

    // A host that the file names itself can look like the target, so this reads it with one that cannot.
    private static bool HasTargetEffect(JsonElement validJob)
    {
        var findings = new JobFileFindings([], []) { IsStored = true };
        var fields = new JsonValue(validJob, "$", findings, Shape).Fields()!;
        var standIn = new TargetPlaceholder(JobTarget.StandIn, findings);
        var job = Job(fields, standIn, new ThresholdReader(), out var values);
        return TargetEffect.IsIn(ScriptValueReader.Give(job, values, findings));
    }

    private static void RefuseTarget(JobSpec job, bool isOwn, JobFileFindings findings)
    {
        var host = JobHosts.List(job).OfType<string>().FirstOrDefault() ?? "what the job itself names";
        var fault = $"has no effect, because the load goes to {host}; begin the URLs of the load with "
            + $"{TargetPlaceholder.Written}, or remove the target";
        if (isOwn) findings.Fault("$.target", fault);
        else findings.Fault("$", $"{findings.Words.Target} {fault}");
    }

    private static JobSpec Job(
        JsonFields fields, TargetPlaceholder target, ThresholdReader thresholds, out JobValues values)
    {
        fields.Offer(values = JobValues.Read(fields, target));
        var datacenters = fields.Find("datacenters") is { } choice
            ? DatacentersReader.Read(choice)
            : new DatacenterChoice(JobDefaults.Datacenters, [], []);
        var job = fields.Plain(new JobSpec("", datacenters, null, null, null, null, [], []));
        var shortest = Duration.FromSeconds(JobLimits.StopWithoutGateSecondsMin);
        if (job.StopWithoutGate < shortest)
            fields.Find("stopWithoutGate")?.Refuse(
                $"at least {shortest}, so that one lost message stops no job");
        var keepsFailures = fields.Find("failureSamples")?.Flag() ?? true;
        var before = BeforeAfterReader.Read(fields, "before", values, target, keepsFailures);
        values = BeforeAfterReader.WithGiven(values, before, fields);
        IReadOnlyList<JobFileRef> files = [];
        job = WithRetryBudgets(job, fields) with
        {
            BestEffort = fields.Find("bestEffort") is { } block ? BestEffort(block, datacenters) : null,
            Slo = fields.Find("slo") is { } slo ? Slo(slo) : null,
            Thresholds = fields.Find("thresholds") is { } conditions ? thresholds.Read(conditions) : [],
            Workflows = fields.Require("workflows") is { } workflows
                ? JobFileReader.Give(
                    new WorkflowReader(target, values, datacenters.Count, keepsFailures).Read(workflows),
                    files = fields.Find("files") is { } list ? JobFileReader.Read(list) : [])
                : [],
            MaxMissingLoad = fields.Find("maxMissingLoad") is { } missing ? PercentText.Read(missing) : null,
        };
        if (fields.Find("scale") is { } scale) job = LoadScale.Read(scale, job);
        if (fields.Find("datacenters") is { } places) job = DatacentersReader.Check(job, places);
        var after = BeforeAfterReader.Read(fields, "after", values, target, keepsFailures);
        return job with
        {
            Before = BeforeAfterReader.Complete(before, job.Workflows, files),
            After = BeforeAfterReader.Complete(after, job.Workflows, files),
        };
    }

    private static JobSpec WithRetryBudgets(JobSpec job, JsonFields fields)
    {
        var total = Lowered(fields.Find("retryBudget"), job.RetryBudget, JobLimits.RetryBudgetMax);
        var at = fields.Find("retryBudgetPerWorkflow");
        var each = Lowered(at, job.RetryBudgetPerWorkflow, JobLimits.RetryBudgetPerWorkflowMax);
        each = Lowered(at, each, total, "the retryBudget of the whole job");
        return job with { RetryBudget = total, RetryBudgetPerWorkflow = each };
    }

    private static int? Lowered(JsonValue? at, int? number, int? ceiling, string what = "the maximum")
    {
        if (!(number > ceiling)) return number;
        at?.Note($"is {number}; lowered to {ceiling}, {what}");
        return ceiling;
    }

    private static BestEffortSpec? BestEffort(JsonValue block, DatacenterChoice places)
    {
        if (block.Fields() is not { } fields) return null;
        var spec = fields.Plain(new BestEffortSpec(default, null, null, default));
        if (places.MovesOnLoss && !spec.WaitForAll)
        {
            fields.Find("waitForAll")?.Note("is false; set to true, because a part that moves ends last");
            spec = spec with { WaitForAll = true };
        }

        if (spec.MinDcs is not { } asked) return spec;
        var (at, effective) = (fields.Find("minDcs"), BestEffortState.MinDcsOf(asked, places.Count));
        if (asked < effective) at?.Note($"is {asked}; raised to {effective}, the minimum");
        if (asked > effective) at?.Note($"is {asked}; lowered to {effective}, the number of datacenters");
        return spec with { MinDcs = effective };
    }

    private static SloSpec? Slo(JsonValue block)
    {
        if (block.Fields() is not { } fields) return null;
        var slo = fields.Plain(new SloSpec(null, null, null));
        if (slo.P95Ms < slo.P50Ms) fields.Find("p95Ms")?.Refuse($"at least {slo.P50Ms}, the value of p50Ms");
        var (name, below) = slo.P95Ms is null ? ("p50Ms", slo.P50Ms) : ("p95Ms", slo.P95Ms);
        if (slo.P99Ms < below) fields.Find("p99Ms")?.Refuse($"at least {below}, the value of {name}");
        return slo;
    }
}
