using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers.Answers;

/// <summary>Every answer about an ended job is one that the models allow, and it stays the same. No retry
/// starts beyond a budget.</summary>
/// <remarks>It takes the job from the gate that ends it, from every client, and in the end from all gates.
/// Few jobs come close to their <c>maxMissingLoad</c>, so each report is also judged with the two closest
/// tolerances. It accepts any missing load of a tool with a rate, and judges the gap of a retry only if an
/// http load resumes.</remarks>
public sealed class RightAnswer() : JobRecorder(Load.Checkers.RightAnswer.Rule)
{
    private static readonly Duration ResultArrivesWithin = Duration.FromSeconds(3);

    private readonly SortedMap<(JobId Job, long Revision), Judgement> _judged = [];
    private readonly SortedKeys<SlotKey> _reported = [];
    private readonly FieldWriter _writer = new() { Cache = new WireCache() };
    private Instant _resultsArriveAt = Instant.Zero;

    /// <summary>No client waits for a result that comes after its job's end.</summary>
    public override bool IsAtRest => World.Now >= _resultsArriveAt;

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        base.OnSent(host, to, message);
        if (message is Message.StartAttempt { Attempt.Attempt: > 1 } start) KeepsBudgets(start.Attempt);
        if (message is Message.SlotFinished finished && _reported.Add(finished.Slot))
            _resultsArriveAt = World.Now + ResultArrivesWithin;
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        base.OnEffect(host, effect);
        if (effect is NodeEffect.Emit(TelemetryEvent.RetryGranted granted)) KeepsBudgets(granted.Attempt);
        if (effect is NodeEffect.Emit(TelemetryEvent.JobEnded ended)) JudgeAt(host, ended.Job);
        // A late entry may have changed a job that now goes to the archive.
        if (effect is NodeEffect.UseFile(FileEffect.WritePiece { File.IsArchive: true })) JudgeEndedAt(host);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        switch (response)
        {
            case ClientResponse.Status(var job):
                Judge(job, completion: null, host);
                break;
            case ClientResponse.CancelAccepted(var job):
                GetHistory(job.Id).IsCancelPromised |= job is { State: JobState.Cancelling, After: null };
                Judge(job, completion: null, host);
                break;
            case ClientResponse.Explained(var explained):
                JudgeExplanation(explained, host);
                break;
            case ClientResponse.Jobs jobs when !host.IsOtherBuild:
                foreach (var job in jobs.List.Where(job => job.Ending is not null)) JudgeListed(job);
                break;
            default:
                break;
        }
    }

    public override void OnEnd()
    {
        foreach (var host in World.Hosts) JudgeEndedAt(host);
        foreach (var last in _judged.Values.GroupBy(
            one => one.Job.Id, (_, all) => all.MaxBy(one => one.Requests)!))
            if (last.Report is not null) HasLateNumbers(last.Job);
    }

    /// <summary>Since when these nodes have been in order, but not before then.</summary>
    internal Instant FindCalmStart(Instant from, Scope scope) =>
        FindCalmStart(Harm.Nodes | Harm.Settings, from, scope);

    /// <summary>Numbers that come after the end join a job that was cancelled, and a part that has moved.
    /// </summary>
    private void HasLateNumbers(JobStatus job)
    {
        var history = GetHistory(job.Id);
        foreach (var slot in job.Slots)
        {
            var hasMoved = job.Slots.Any(one => one.Moved?.From == slot.Slot);
            var past = history[history.FindKey(job.Id, slot.Slot)];
            var isDue = hasMoved || (job.State == JobState.Cancelled && past.IsTaken);
            var told = CountRequests(past.Finished);
            if (!isDue || told == 0 || !World.Hosts.Any(host => FindStatus(host, job.Id) is not null))
                continue;
            if (hasMoved) World.Coverage.Sometimes(Probe.LateNumbersOfMovedPart);
            Require(CountRequests(slot.Outcome) >= told,
                $"{slot.Datacenter} has told {told} requests of {job.Id}, and its result lacks them");
        }
    }

    private static long CountRequests(SlotOutcome? slot) =>
        slot?.Workflows.Sum(one => one.Stats.Requests) ?? 0;

    private static JobStatus? FindStatus(SimHost host, JobId job) =>
        (host.Node as GateNode)?.FindEndedStatus(job, host.LocalNow);

    private void KeepsBudgets(AttemptKey retry)
    {
        var history = GetHistory(retry.Slot.Job);
        var excess = new RetriesModel(history.Spec!, World.Plan.Options.Gate.RetryBudget, history)
            .FindExcess();
        Require(excess is null, $"with {retry}, its job {excess}");
    }

    private void JudgeEndedAt(SimHost host)
    {
        foreach (var job in (host.Node as GateNode)?.Ledger.All.Where(job => job.IsEnded) ?? [])
            JudgeAt(host, job.Id);
    }

    private void JudgeAt(SimHost host, JobId id)
    {
        if (FindStatus(host, id) is not { } status) return;
        Judge(status, ((GateNode)host.Node!).Ledger.TryGet(id, out var job) ? job.Completion : null, host);
    }

    private void Judge(JobStatus job, CompletionReason? completion, SimHost host)
    {
        if (!job.IsTerminal) return;
        var history = GetHistory(job.Id);
        history.EndedAt = Instant.Sooner(history.EndedAt, World.Now);
        // Only a new entry in the ledger, such as a late result, changes the revision of an ended job.
        var isKnown = _judged.TryGetValue((job.Id, job.Revision), out var first);
        if (isKnown && IsSame(first!.Job, job)) return;

        var askedAt = FirstAsked(job.Spec.Name);
        var judge = new JobJudge(this, job)
        {
            AskedAt = askedAt,
            IsBroken = IsBroken(job.Id),
            HasOlderBuild = host.IsOtherBuild || HasOlderBuild(askedAt),
        };
        Excuses(job.Id, judge.HasOlderBuild || judge.IsBroken || judge.HasWrongClock);
        if (first?.Report is { } before && !judge.HasOlderBuild)
        {
            var difference = StateDifference.Of(before, ReportJson.Of(job));
            Require(difference is null, $"{job.Id} has ended, and {host.Id} changes report{difference}");
            return;
        }

        _judged[(job.Id, job.Revision)] = new Judgement(job, judge.Compare(completion));
        Require(judge.Found.First is null, $"{job.Id} at {host.Id}: {judge.Found.First}");
    }

    // Reports are slow to make and to compare. None has what the status says about the present.
    private bool IsSame(JobStatus first, JobStatus later)
    {
        var bytes = Encode(first).ToArray();
        return Encode(later).SequenceEqual(bytes);

        ReadOnlySpan<byte> Encode(JobStatus job)
        {
            _writer.Clear();
            JobFields.Write(_writer, job with { Spec = first.Spec, Slo = [] });
            return _writer.Written;
        }
    }

    private void JudgeExplanation(JobExplanation told, SimHost client)
    {
        var job = told.Status;
        Judge(job, job.IsTerminal ? told.Completion : null, client);
        if (Excuses(job.Id, HasOlderBuild(FirstAsked(job.Spec.Name)))) return;
        var retries = new RetriesModel(job.Spec, World.Plan.Options.Gate.RetryBudget, GetHistory(job.Id));
        var used = retries.CountUsed(job);
        var budgets = (retries.Budget, retries.WorkflowBudget);
        Require((told.Terms.RetryBudget, told.Terms.RetryBudgetPerWorkflow) == budgets,
            $"{job.Id} has the budgets {budgets}, and explains {told.Terms}");
        Require(told.RetriesGranted <= used.Most && (!job.IsTerminal || told.RetriesGranted >= used.Least),
            $"{job.Id} has used {used} retries, and explains {told.RetriesGranted}");
        foreach (var slot in told.Slots.Where(slot => job.Slots[slot.Slot].Outcome is not null))
            Require(slot.Grants.Count <= slot.RetriesGranted,
                $"slot {slot.Slot} of {job.Id} has had {slot.RetriesGranted} retries, and lists more");
    }

    /// <summary>A list says of a job what its report says.</summary>
    private void JudgeListed(JobSummary job)
    {
        if (ListReports().Any(IsTold)) return;
        foreach (var host in World.Hosts) JudgeAt(host, job.Id);
        Require(!ListReports().Any() || ListReports().Any(IsTold),
            $"a list says {job.Ending} of {job.Id}, and its report does not");

        IEnumerable<ReportJson> ListReports() =>
            _judged.Where(one => one.Key.Job == job.Id).Select(one => one.Value.Report).OfType<ReportJson>();

        bool IsTold(ReportJson report) => job.Ending!.Conclusion == report.Conclusion
            && (job.Ending.Requests, job.Ending.Errors) == (report.Totals.Requests, report.Totals.Errors)
            && job.Ending.IsUnknown == report.Totals.IsUnknown
            && job.Ending.P95?.Nanoseconds / 1000 / 1000m == report.Totals.P95Ms
            && (job.Ending.Crossed is null || !report.ThresholdsPassed)
            && (job.Ending.Crossed is not null
                || report is not { State: JobState.Completed, ThresholdsPassed: false });
    }

    private sealed record Judgement(JobStatus Job, ReportJson? Report)
    {
        public long Requests => Job.Slots.Sum(slot => CountRequests(slot.Outcome));
    }
}
