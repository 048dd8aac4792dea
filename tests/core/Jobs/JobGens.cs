using CsCheck;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;
using Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

namespace Hyperscale.Det.Tests.Core.Jobs;

/// <summary>Arbitrary values of the job model, all within its bounds.</summary>
internal static partial class JobGens
{
    private static readonly Gen<char> Character = Gen.OneOf(
        Gen.Char['a', 'z'], Gen.Char['\u00A1', '\u00FF'], Gen.Char['\u4E00', '\u4E20']);

    public static readonly Gen<string> Text = Gen.String[Character, 0, 12];

    public static readonly Gen<string> Reason = Gen.Frequency(
        (9, Text), (1, Gen.Int[1000, JobLimits.ReasonLengthMax].Select(length => new string('x', length))));

    public static readonly Gen<Duration> Duration =
        Gen.Long[0, JobLimits.DurationSecondsMax * 1_000_000_000].Select(n => new Duration(n));

    public static readonly Gen<WallTime> WallTime =
        Gen.Long[0, 253_402_300_799_999].Select(ms => new WallTime(ms));

    public static readonly Gen<JobId> JobId =
        Gen.Select(
            Gen.Int[0, Det.Kernel.JobId.GroupMax],
            Gen.Long[0, long.MaxValue],
            (group, op) => new JobId(group, op));

    public static readonly Gen<SlotKey> SlotKey = Gen.Select(
        JobId,
        Gen.Int[0, JobLimits.DatacentersMax - 1],
        Gen.Int[0, JobLimits.EpochMax],
        (job, slot, epoch) => new SlotKey(job, slot, epoch));

    public static readonly Gen<int> WorkflowIndex = Gen.Int[0, JobLimits.WorkflowsMax - 1];

    public static readonly Gen<AttemptKey> AttemptKey = Gen.Select(
        SlotKey,
        WorkflowIndex,
        Gen.Int[1, JobLimits.AttemptMax],
        (slot, workflow, attempt) => new AttemptKey(slot, workflow, attempt));

    public static readonly Gen<JobFault> JobFault =
        Gen.Select(Text, Reason, (path, message) => new JobFault(path, message));

    private static readonly Gen<long> Microseconds = Gen.Long[0, HistogramBuckets.LatencyMax / 1000];

    private static readonly Gen<List<(long, long)>> Latencies =
        Gen.Select(Microseconds, Gen.Long[1, 1_000_000_000]).List[0, 20];

    public static readonly Gen<LatencyHistogram> Histogram = Latencies.Select(LatencyHistogram.From);

    public static readonly Gen<LatencyDigest> Digest = Latencies.Select(LatencyDigest.From);

    private static readonly Gen<List<ErrorCount>> ErrorKinds =
        Gen.Select(Text, Gen.Long[1, JobLimits.CountMax], (kind, count) => new ErrorCount(kind, count))
            .List[0, JobLimits.ErrorKindsMax]
            .Select(kinds => kinds.DistinctBy(k => k.Kind)
                .OrderBy(k => k.Kind, StringComparer.Ordinal).ToList());

    private static readonly Gen<StepStats> Step =
        from name in Text
        from succeeded in Histogram
        from failed in Histogram
        from requests in Gen.Long[succeeded.Count + failed.Count, 1L << 40]
        from errors in Gen.Long[0, requests]
        from bytes in Gen.Long[0, JobLimits.BytesReceivedMax]
        select new StepStats(name, requests, errors, bytes, succeeded, failed)
        {
            Held = errors,
            BrokenAssets = errors / 2,
            ScriptRedirects = requests - errors,
        };

    private static readonly Gen<CheckCount> Check = Gen.Select(
        Text, Text, Gen.Long[0, 1L << 40], Gen.Long[0, 1L << 40],
        (step, name, passed, failed) => new CheckCount(step, name, passed, failed));

    public static readonly Gen<Timeline> Timeline = TimelineGens.With(Histogram);

    public static readonly Gen<AttemptStats> AttemptStats =
        from succeeded in Histogram
        from failed in Histogram
        from lag in Histogram
        from requests in Gen.Long[succeeded.Count + failed.Count, JobLimits.CountMax]
        from errors in Gen.Long[0, requests]
        from dropped in Gen.Long[0, JobLimits.CountMax]
        from ran in Gen.Frequency((1, Gen.Const(Det.Kernel.Duration.Zero)), (3, Duration))
        from bytes in Gen.Long[0, JobLimits.BytesReceivedMax]
        from kinds in ErrorKinds
        from cpu in Gen.Long[0, JobLimits.CountMax].Nullable()
        from memory in Gen.Long[0, ResourceFields.BytesMax].Nullable()
        from steps in Step.List[0, 3]
        from checks in Check.List[0, 3]
        from timeline in Gen.Frequency((3, Gen.Const(Det.Results.Measurement.Timeline.Empty)), (1, Timeline))
        from notes in SampleGens.Notes
        from failures in SampleGens.Failures
        from assets in SampleGens.Assets
        select new AttemptStats(requests, errors, dropped, bytes, succeeded, kinds)
        {
            Failed = failed,
            Lag = lag,
            Ran = ran,
            CpuMilliseconds = cpu,
            PeakMemoryBytes = memory,
            Steps = steps,
            Checks = checks,
            Timeline = timeline,
            Notes = notes,
            Assets = assets,
            Failures = failures,
            Unsent = cpu is { } time ? new UnsentLoad(
                time, time / 2, time / 3, time / 5, time / 7, dropped, Stalled: time / 9) : null,
            Iterations = cpu is not { } count ? null : new(count, count / 2, count / 3, count / 5, 1, 2)
            {
                Overdue = count / 7,
                Scenarios = [new("buy", count, count / 2)],
                Disconnected = count / 4,
                Backlogs = [new(new(count), new(count / 2), count, count / 5, count / 3, 1, new(count / 7))],
            },
            Waits = [.. steps.Take(1).Select(step => new WaitStats(step.Name, Phase.Waiting, dropped)
            {
                AgesAtEnd = step.Succeeded,
                Open = step.Failed,
            })],
        };

    private static readonly Gen<EarlierAttempt> Earlier = Gen.Select(
        Gen.Int[1, JobLimits.AttemptMax], Text, Gen.Enum<AttemptState>(), Text, AttemptStats,
        ResourceGens.Kill.Null(),
        (attempt, worker, state, reason, stats, kill) =>
            new EarlierAttempt(attempt, worker, state, reason, stats) { Kill = kill, Unknown = stats.Ran });

    public static readonly Gen<AttemptOutcome> AttemptOutcome = Gen.Select(
        Gen.Enum<AttemptState>(),
        Reason,
        Gen.Int.Nullable(),
        AttemptStats,
        Gen.Byte.Array[0, 100],
        ResourceGens.Kill.Null(),
        (state, reason, exit, stats, output, kill) =>
            new AttemptOutcome(state, reason, exit, stats, output)
            {
                Kill = kill,
                IsUntouched = output.Length % 2 == 1,
                IsJudged = output.Length % 3 == 1,
                Unknown = stats.Ran,
            });

    public static readonly Gen<SlotOutcome> SlotOutcome = SlotOutcomeOf(JobLimits.WorkflowsMax);

    public static readonly Gen<List<WorkflowProgress>> Progress = ProgressOf(JobLimits.WorkflowsMax);

    private static readonly Gen<HttpSpec> Http = Gen.Select(
        Gen.OneOf(Gen.Const("GET"), Gen.Const("POST"), Gen.Const("DELETE")),
        Text,
        Gen.Select(Text, Text, (name, value) => new HttpHeader(name, value)).List[0, 3],
        Text.Null(),
        Gen.Int[100, 599].List[0, 3],
        Duration,
        (method, url, headers, body, expect, timeout) =>
            new HttpSpec(method, url, headers, body, expect, timeout));

    private static readonly Gen<ExecSpec> Exec = Text.List[1, 4].Select(parts => new ExecSpec(parts));

    private static readonly Gen<ResourceBudget> Budget = Gen.Select(
        Gen.Int[1, 100].Nullable(),
        Gen.Long[1, long.MaxValue].Nullable(),
        Gen.Int[1, 1000].Nullable(),
        Gen.Bool,
        (cpu, memory, descriptors, isRetried) =>
            new ResourceBudget(cpu, memory, descriptors, isRetried));

    public static readonly Gen<WorkflowSpec> Workflow = WorkflowAt(0);

    private static readonly Gen<Threshold> Threshold = Gen.Select(
        Gen.Enum<ThresholdMetric>(),
        Gen.Enum<ThresholdOperator>(),
        Gen.Long,
        Text,
        Gen.Int[0, 1_000_000],
        Text.Null(),
        Text.Null(),
        Gen.Bool,
        (metric, comparison, limit, text, perMillion, workflow, step, abort) =>
            new Threshold(metric, comparison, limit, text)
            {
                PerMillion = perMillion,
                Workflow = workflow,
                Step = step,
                Check = step,
                Abort = abort,
            });

    private static readonly Gen<DatacenterChoice> Datacenters = Gen.Select(
        Gen.Int[1, JobLimits.DatacentersMax],
        Text.List[0, 3],
        Text.List[0, 3],
        (count, preferred, only) => new DatacenterChoice(count, preferred, only));

    private static readonly Gen<BestEffortSpec> BestEffort = Gen.Select(
        Gen.Bool,
        Gen.Int[0, JobLimits.DatacentersMax].Nullable(),
        Duration.Nullable(),
        Gen.Bool,
        (enabled, least, deadline, all) => new BestEffortSpec(enabled, least, deadline, all));

    public static readonly Gen<JobTerms> Terms =
        from total in Gen.Int[0, JobLimits.RetryBudgetMax]
        from each in Gen.Int[0, Math.Min(total, JobLimits.RetryBudgetPerWorkflowMax)]
        from min in Gen.Int[1, JobLimits.DatacentersMax]
        from deadline in Duration.Nullable()
        from late in Gen.Enum<LateResultPolicy>()
        from wait in Duration.Nullable()
        from silence in Duration.Nullable()
        select new JobTerms(total, each, min, deadline, late)
        {
            MaxWait = wait,
            StopWithoutGate = silence,
            MaxMissingLoad = total % 2 == 0 ? null : total,
            EndsWithoutNumbers = total % 4 < 1,
            IgnoresRejection = total % 4 < 2,
            IsBeforeProofs = total % 4 < 3,
        };

    public static readonly Gen<RetryShare> RetryShare =
        from total in Gen.Int[0, JobLimits.RetryBudgetMax]
        from each in Gen.Int[0, JobLimits.RetryBudgetPerWorkflowMax]
        from share in Gen.Int[0, total]
        select new RetryShare(total, each, share);

    private static readonly Gen<SloSpec> Slo = Gen.Select(
        Gen.Int[1, 1000].Nullable(),
        Gen.Int[1, 1000].Nullable(),
        Gen.Int[1, JobLimits.SloMillisecondsMax].Nullable(),
        (p50, p95, p99) => new SloSpec(p50, p95, p99));

    public static readonly Gen<JobSpec> JobSpec =
        from count in Gen.Int[1, 6]
        from name in Text
        from datacenters in Datacenters
        from budget in Gen.Int[0, JobLimits.RetryBudgetMax].Nullable()
        from each in Gen.Int[0, JobLimits.RetryBudgetPerWorkflowMax].Nullable()
        from bestEffort in BestEffort.Null()
        from slo in Slo.Null()
        from thresholds in Threshold.List[0, 3]
        from workflows in Workflows(count)
        from wait in Duration.Nullable()
        from silence in Duration.Nullable()
        select new JobSpec(name, datacenters, budget, each, bestEffort, slo, thresholds, workflows)
        {
            MaxWait = wait,
            StopWithoutGate = silence,
            MaxMissingLoad = budget,
        };

    public static readonly Gen<Wait> Wait = Gen.Select(
        Gen.Enum<WaitReason>(), WallTime, WallTime.Nullable(),
        (reason, since, until) => new Wait(reason, since, until));

    public static readonly Gen<JobStatus> JobStatus =
        from spec in JobSpec
        from id in JobId
        from state in Gen.Enum<JobState>()
        from reason in Reason
        from revision in Gen.Long
        from submitted in WallTime
        from ended in WallTime.Nullable()
        from slots in SlotStatusOf(spec.Workflows.Count).List[0, 3]
        from since in WallTime
        from slo in Reason.List[0, 3]
        from isAborted in Gen.Bool
        from owner in Text.Null()
        from isRestored in Gen.Bool
        from isHeld in Gen.Bool
        select new JobStatus(id, spec, state, reason, revision, submitted, ended, slots)
        {
            Since = since,
            Slo = slo,
            IsAborted = isAborted,
            Owner = owner,
            IsRestored = isRestored,
            IsHeld = isHeld,
            MaxMissingLoad = spec.MaxMissingLoad,
            IsFromBeforeUpgrade = isHeld,
            Verdict = !isRestored ? null : new Verdict(
                new JobEnding(JobConclusion.Inconclusive, 9, 1),
                [new JudgedThreshold(isHeld, -7, 1, 2)],
                [new JudgedLoad("w", 500_000, 1, "text", isHeld, "cure", "others", 1, 2, 3)]),
            CancelledBy = isHeld ? owner : null,
            SharedWith = isRestored ? [new(new(1, 2), "other")] : [],
        };

    public static readonly Gen<JobExplanation> JobExplanation =
        from status in JobStatus
        from terms in Terms
        from completion in Gen.Enum<CompletionReason>()
        from completesWhen in Reason
        from deadline in WallTime
        from slots in SlotExplanationOf(status.Spec.Workflows.Count).List[0, 3]
        from routing in Reason.List[0, 3]
        select new JobExplanation(
            status, terms, completion, completesWhen, deadline,
            [.. slots.Take(status.Slots.Count).Select((slot, i) => slot with { Slot = i })])
        {
            Routing = routing,
        };

    public static readonly Gen<JobSummary> JobSummary = Gen.Select(
        JobId,
        Text,
        Gen.Enum<JobState>(),
        Reason,
        WallTime,
        Gen.Select(Gen.Enum<JobConclusion>(), Gen.Long[0, 1L << 60], Gen.Long[0, 1L << 60])
            .Select((conclusion, good, bad) => new JobEnding(conclusion, good + bad, bad)).Null(),
        Text.Null(),
        Gen.Bool,
        (id, name, state, reason, submitted, ending, owner, isHeld) =>
            new JobSummary(id, name, state, reason, submitted)
            {
                Ending = ending,
                Owner = owner,
                IsHeld = isHeld,
            });

    /// <summary>A workflow that may depend on those before it.</summary>
    private static Gen<WorkflowSpec> WorkflowAt(int index) =>
        Gen.OneOf(ToolGens.Workflow("load").Select(w => w with { Ramp = null }), OtherWorkflowAt(index));

    private static Gen<WorkflowSpec> OtherWorkflowAt(int index) =>
        from kind in Gen.Enum<WorkflowKind>().Where(kind => kind != WorkflowKind.Tool)
        let isHttp = kind == WorkflowKind.Http
        from isOpen in Gen.Bool
        from name in Text
        from cores in Gen.Int[1, JobLimits.CoresMax]
        from duration in Duration
        from timeout in Duration
        from ramp in Gen.Long[0, duration.Nanoseconds].Select(length => new Duration(length)).Nullable()
        from vus in Gen.Int[1, JobLimits.VusMax]
        from rate in ValidJobs.Rate
        from dependsOn in index == 0 ? Gen.Const(new List<int>()) : Gen.Int[0, index - 1].List[0, 3]
        from http in Http
        from exec in Exec
        from budget in Budget.Null()
        select new WorkflowSpec(
            name,
            kind,
            cores,
            duration,
            timeout,
            isHttp && !isOpen ? vus : null,
            isHttp && isOpen ? rate : null,
            dependsOn,
            isHttp ? http : null,
            isHttp ? null : exec,
            budget)
        {
            Ramp = isHttp && !isOpen ? ramp : null,
        };

    private static Gen<List<WorkflowSpec>> Workflows(int count) => count == 0
        ? Gen.Const(new List<WorkflowSpec>())
        : Gen.Select(
            Workflows(count - 1), WorkflowAt(count - 1), (list, last) => (List<WorkflowSpec>)[.. list, last]);
}
