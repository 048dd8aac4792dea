using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Load.Answers;

namespace Hyperscale.Det.Sim.Checkers.Answers;

/// <summary>The attempts of one workflow in one slot, as its result must tell them: which ones there were,
/// how each has ended, and its numbers.</summary>
/// <remarks>Nobody knows which report of a lost attempt was the last to arrive. So the result may have any
/// that the network allows, and all later checks take that one as the truth.</remarks>
internal sealed class AttemptsModel(JobJudge judge, SlotStatus slot, int index)
{
    // A worker counts as lost if it does not take an attempt for so long.
    private static readonly Duration AcceptedWithin = Duration.FromSeconds(10);
    private static readonly Duration Rounding = Duration.FromMilliseconds(2);

    private readonly World _world = judge.World;
    private readonly Differences _found = judge.Found;
    private readonly SlotKey _key = judge.History.FindKey(judge.Job.Id, slot.Slot);

    private WorkflowSpec Workflow => judge.Job.Spec.Workflows[index];

    /// <summary>Of all its attempts, as they started.</summary>
    public List<SimProcess> Processes => field ??=
    [
        .. _world.Processes.Of(judge.Job.Id, slot.Datacenter)
            .Where(one => one.Attempt.Slot == _key && one.Attempt.Workflow == index),
    ];

    /// <summary>What the target has counted.</summary>
    public long Made => Processes.Sum(process => _world.Targets.CountOf(process.Attempt).Requests);

    /// <summary>Returns the result with the numbers that its processes had; null if it has only sums.
    /// </summary>
    public WorkflowResult? Compare(WorkflowResult told)
    {
        var offered = judge.History.Attempts.Where(one => one.Key.Slot == _key && one.Key.Workflow == index)
            .Where(one => one.Value.OfferedAt != Instant.Never).Max(one => (int?)one.Key.Attempt) ?? 0;
        var mayBeUnsent = told.Outcome.State is AttemptState.Lost or AttemptState.Cancelled;
        _found.Compare(
            "attempts", told.Attempts, new Interval(offered, mayBeUnsent ? told.Attempts : offered));
        if (told.Attempts == 0) return told;

        var earlier = told.Earlier.Select((one, at) => Compare(one, IsSum(one, at))).ToList();
        var last =
            Compare(told.Attempts, told.Worker, told.Outcome.State, told.Outcome.Stats, told.Outcome.Unknown);
        if (!judge.HasOlderBuild) CompareRest(told);
        return last is null || earlier.Contains(null)
            ? null
            : told with { Outcome = told.Outcome with { Stats = last }, Earlier = earlier! };

        // Beyond five earlier attempts, the result shows the oldest as one.
        bool IsSum(EarlierAttempt one, int at)
        {
            var first = told.Attempts - told.Earlier.Count;
            if (!judge.HasOlderBuild) _found.Compare("an earlier attempt", one.Attempt, first + at);
            return at == 0 && one.Attempt > 1;
        }
    }

    /// <summary>For how many seconds its load has paused. Without the workers' times, the result has those
    /// of the managers, which lack the time that a start was on its way.</summary>
    public Interval MeasureGaps(WorkflowResult told)
    {
        var resumes = Workflow is { Kind: WorkflowKind.Http, RestartsOnRetry: false, WarmUp: null };
        if (!resumes || judge.HasWrongClock || Processes.Count != told.Attempts)
            return new(0, double.MaxValue);
        // A workload that hangs after its duration makes no load.
        var ran = Math.Min(
            Processes[0].Workflow.Duration.Nanoseconds, told.Earlier.Sum(one => one.Stats.Ran.Nanoseconds));
        Interval seconds = ((Processes[^1].StartedAt - Processes[0].StartedAt).Nanoseconds - ran) / 1e9;
        var hasTimes = told.Earlier.Count == told.Attempts - 1
            && told.Earlier.Select(one => one.Stats).Append(told.Outcome.Stats)
                .All(one => one.Began is not null);
        if (hasTimes) return seconds.Widen(0.01 * told.Attempts);
        var onTheWay = Processes.Aggregate(
            judge.FindCalmStart(judge.AskedAt, Scope.Inside(slot.Datacenter)) - judge.AskedAt,
            (sum, one) => sum + (one.StartedAt - GetHistory(one.Attempt.Attempt).OfferedAt));
        return seconds.Widen((onTheWay.Nanoseconds / 1e9) + (2 * told.Attempts));
    }

    /// <summary>A part that has moved away has the iterations of the report with its requests.</summary>
    public void CompareRuns(WorkflowResult told)
    {
        if (Processes is not [var only] || Workflow.Iterations is null) return;
        var least = only.Reports.Where(one => one.Requests == told.Stats.Requests).Min(one => one.Runs) ?? 0;
        // A retry may never have reached its worker.
        var runs = told.Earlier.Sum(one => one.Stats.Runs ?? 0) + (told.Outcome.Stats.Runs ?? 0);
        _found.Compare("iterations", runs, new Interval(least, double.MaxValue));
    }

    /// <summary>Load that the numbers lack is unknown.</summary>
    public void CompareUnknown(WorkflowResult told)
    {
        _found.Subject = $"{CreateKey(told.Attempts)} with its earlier attempts";
        // After a restart, a manager knows the age of an attempt only from its clock.
        var isUntold = Processes.Any(process => GetHistory(process.Attempt.Attempt).Finished is null
            || GetHistory(process.Attempt.Attempt).Heard.Term != judge.Recorder.GetTerm(slot.Datacenter));
        if (isUntold && judge.HasWrongClock) return;
        var parts = told.Earlier.Select(one => (one.Stats.Ran, one.Unknown))
            .Append((told.Outcome.Stats.Ran, told.Outcome.Unknown)).ToList();
        var made = Processes.Where(process => process.Load.Requests > 0).Sum(MeasureLoadSeconds);
        // Clocks differ in speed, and a simulated workload reports less often than a real one.
        var interval = _world.Plan.Options.Workload.ReportInterval.Nanoseconds / 1e9;
        var slack = (made / 10) + (interval * Processes.Count(one => one.IsCutShort || one != Processes[^1]));
        var lacking = made - parts.Sum(one => one.Ran.Nanoseconds / 1e9) - slack;
        var unknown = parts.Sum(one => one.Unknown.Nanoseconds) / 1e9m;
        _found.Compare("unknown seconds", unknown, new Interval(lacking, double.MaxValue));
    }

    private EarlierAttempt? Compare(EarlierAttempt told, bool isSum)
    {
        if (isSum)
        {
            _found.Compare("requests", told.Stats.Requests, new Interval(0, Made));
            return null;
        }

        var stats = Compare(told.Attempt, told.Worker, told.State, told.Stats, told.Unknown);
        var past = GetHistory(told.Attempt);
        if (told.IsHandedOver && past.Finished?.IsHandedOver != true) _found.Add("was not handed over");
        if (MayRetry(told.Attempt, told.State) == false) _found.Add($"is tried again after {told.Reason}");
        return stats is null ? null : told with { Stats = stats };
    }

    /// <summary>Whether the manual has an attempt tried again while the budgets last. Null if that depends
    /// on what its manager knows of its rows.</summary>
    public bool? MayRetry(int attempt, AttemptState state)
    {
        var process = FindProcess(attempt);
        // A tool, or a command with results, that has failed by itself has judged the target.
        var hasJudged = Workflow is { Tool: not null } or { Exec.Results: not null }
            && process is { ExitCode: not null }
            && (process.IsStopped
                || (process.Behaviour.Fate != WorkloadFate.DoesNotStart && process.Fault is null));
        bool? isWorthIt = state switch
        {
            AttemptState.Completed or AttemptState.Cancelled => false,
            AttemptState.KilledByGuard => Workflow.Budget is { RetryKilled: true },
            AttemptState.Failed when hasJudged =>
                process is { IsStopped: false, Load.Requests: > 0 } ? false : null,
            AttemptState.Failed or AttemptState.Lost => true,
        };
        return isWorthIt == true && Workflow.UniqueRows is not null ? null : isWorthIt;
    }

    /// <summary>The rule allowed-commands judges whose command it is.</summary>
    private bool IsForbiddenCommand =>
        Workflow.IsFromSharedGate && !_world.Plan.Options.Worker.Commands.IsAllowed;

    private AttemptKey CreateKey(int attempt) => new(_key, index, attempt);

    private AttemptHistory GetHistory(int attempt) =>
        judge.History.Attempts.GetValueOrDefault(CreateKey(attempt)) ?? new();

    private SimProcess? FindProcess(int attempt) => Processes.Find(one => one.Attempt.Attempt == attempt);

    /// <summary>Returns the true numbers of the attempt; null if they are not known in full.</summary>
    private AttemptStats? Compare(
        int attempt, string worker, AttemptState state, AttemptStats told, Duration unknown)
    {
        _found.Subject = $"{CreateKey(attempt)}, {state} on {worker},";
        var (past, process) = (GetHistory(attempt), FindProcess(attempt));
        if (!IsPossible(state, attempt, _world.HostOf(worker)))
            _found.Add(DescribeEnd(attempt, _world.HostOf(worker), process));
        if (process is null)
        {
            _found.Compare("requests without a process", told.Requests, 0);
            // It may carry the steps of the other workers.
            return told.WithoutParts();
        }

        _found.CompareExactly("the worker", worker, process.Host.Id.Name);
        var isFinal = state is not (AttemptState.Lost or AttemptState.Cancelled);
        if (FindReport(process, told, isFinal) is not { } real)
        {
            _found.Add($"has {told.Requests} requests in {told.Ran}, which its process has not reported");
            return null;
        }

        if (past.Heard.Term == judge.Recorder.GetTerm(slot.Datacenter))
            _found.Compare("requests", told.Requests, new Interval(past.Heard.Requests, double.MaxValue));
        if (real.IsLast) CompareWithTarget(process, real);
        // The workers of early releases do not pass on that numbers are the last ones.
        var isLast = judge.HasOlderBuild ? told.IsLast : real.IsLast;
        if (isLast || !Workflow.MakesLoad) _found.Compare("unknown time", unknown.Milliseconds, 0);
        else CompareUnknownOfLost(attempt, process, told, unknown);
        var measured = isFinal ? past.Finished?.Stats ?? told : told;
        return judge.HasOlderBuild ? null : real with
        {
            CpuMilliseconds = measured.CpuMilliseconds,
            PeakMemoryBytes = measured.PeakMemoryBytes,
        };
    }

    /// <summary>The numbers of the process that a result shows; null if it has never had them.</summary>
    private AttemptStats? FindReport(SimProcess process, AttemptStats told, bool isFinal)
    {
        if (isFinal) return IsSame(process.Told, told) ? process.Told : null;

        var report = process.Reports.Append(process.Told).LastOrDefault(one => IsSame(one, told));
        // A first report can be as empty as none, but it says when its load began.
        var mayBeNone = report is null || told.Began is null;
        return mayBeNone && IsSame(AttemptStats.None, told) ? AttemptStats.None : report;
    }

    private bool IsSame(AttemptStats? real, AttemptStats told) => real?.Requests == told.Requests
        && real.Errors == told.Errors
        && (judge.HasOlderBuild
            || (real.Ran, real.IsLast, real.Lag.Count) == (told.Ran, told.IsLast, told.Lag.Count));

    /// <summary>The target is the judge, because a process and its result could have the same error.
    /// </summary>
    private void CompareWithTarget(SimProcess process, AttemptStats real)
    {
        var counted = _world.Targets.CountOf(process.Attempt);
        _found.Compare("requests", real.Requests, counted.Requests);
        _found.Compare(
            "latencies", real.Succeeded.Count + real.Failed.Count, counted.Requests - counted.Unanswered);
    }

    /// <summary>It is at most the rest of its load, and at most the time until its manager gave it up. If its
    /// worker never told its end, it is at least the time of the load that its numbers lack.</summary>
    private void CompareUnknownOfLost(int attempt, SimProcess process, AttemptStats told, Duration unknown)
    {
        // A tool may tell its requests only at its end.
        var ran = Workflow.Kind != WorkflowKind.Http && told.Requests == 0 ? Duration.Zero : told.Ran;
        var end = Instant.Sooner(GetHistory(attempt + 1).OfferedAt, _world.Now);
        var silence = judge.HasWrongClock
            ? process.Workflow.Duration
            : end - judge.AskedAt - ran + Duration.FromSeconds(1);
        var most = Duration.Shorter(silence, process.Workflow.Duration - ran);
        var isUntold = GetHistory(attempt).Finished is null && !judge.HasOlderBuild && !judge.HasWrongClock;
        var least = isUntold ? (MeasureLoadSeconds(process) * 900) - ran.Milliseconds : 0;
        _found.Compare(
            "unknown time", unknown.Milliseconds, new Interval(least, Math.Max(0, most.Milliseconds)));
    }

    private string DescribeEnd(int attempt, SimHost worker, SimProcess? process)
    {
        var right = Enum.GetValues<AttemptState>().Where(state => IsPossible(state, attempt, worker));
        var truth = process switch
        {
            null => "never started",
            { ExitCode: { } code } => $"exited with {code} {process.Fault}".TrimEnd(),
            _ => process.Fault is { } fault ? $"ended: {fault}" : "has not exited",
        };
        var expected = string.Join(" or ", right.Select(state => $"{state}").DefaultIfEmpty("no end"));
        return $"has the wrong state; right is {expected}. Its process {truth}";
    }

    private bool IsPossible(AttemptState state, int attempt, SimHost worker)
    {
        var (past, process) = (GetHistory(attempt), FindProcess(attempt));
        var isOwnEnd = process is { ExitCode: not null, IsOutOfLease: false }
            or { Fault: not null, Told: not null }
            && past.StoppedAt is null && !past.IsKilledByGuard;
        return state switch
        {
            AttemptState.Completed => process is null
                ? slot.Moved?.Workflows[index].IsDone == true
                : isOwnEnd && process is { ExitCode: 0, Fault: null },
            AttemptState.Failed => process is null ? Workflow.Files.Count > 0 || IsForbiddenCommand
                : isOwnEnd ? process is not { ExitCode: 0, Fault: null }
                : past.StoppedAt + Rounding >= past.StartedAt + process.Workflow.Duration
                    + process.Workflow.Overtime,
            AttemptState.KilledByGuard => past.IsKilledByGuard,
            AttemptState.Cancelled => slot.Outcome?.State != SlotState.Completed,
            AttemptState.Lost => judge.IsBroken || judge.HasWrongClock || past.IsRefused
                // A part that may move stops by itself when its worker hears of no gate.
                || (past.StoppedAt is not null && process?.Workflow.LoadPart is { MayMove: true })
                || past.ArrivedAt - AcceptedWithin > past.OfferedAt
                || judge.Recorder.WasAbsent(
                    worker,
                    process?.StartedAt ?? judge.AskedAt - (AcceptedWithin * 3),
                    Instant.Sooner(GetHistory(attempt + 1).OfferedAt, _world.Now)),
        };
    }

    /// <summary>A retry of an http workflow makes only the load that the result does not have yet. Others
    /// get their whole duration again.</summary>
    private void CompareRest(WorkflowResult told)
    {
        if (told.Attempts == 1 || FindProcess(told.Attempts) is not { } last) return;
        var order = judge.Job.WorkflowsOf(slot)[index];
        var resumes = order is { Kind: WorkflowKind.Http, RestartsOnRetry: false };
        var made = resumes ? told.Earlier.Sum(one => one.Stats.Ran.Nanoseconds) / 1e6 : 0;
        // A warm-up is not repeated once a report came after it.
        if (made > 0) made += order.WarmUp?.Milliseconds ?? 0;
        var left = Math.Max(0, (order.Duration.Nanoseconds / 1e6) - made);
        _found.Compare(
            "milliseconds to run", last.Workflow.Duration.Nanoseconds / 1e6m,
            new Interval(left, left + told.Attempts));
        if (!resumes || order.Iterations is not { } all || last.Machine is null) return;
        var done = told.Earlier.Sum(one => one.Stats.Runs ?? 0);
        _found.Compare(
            "iterations to make", order.OwnOf(last.Workflow.Iterations!.Value),
            Math.Max(0, order.OwnOf(all) - done));
    }

    private double MeasureLoadSeconds(SimProcess process)
    {
        var ran = Instant.Sooner(process.EndedAt, _world.Now) - process.StartedAt;
        // The load of a rate ends when its last iteration begins. A first step can be sent often, or never.
        if (process is { Workflow: { Rate: not null, Iterations: { } all } own, Machine.Runs: { } runs })
            ran = runs.Take((int)own.OwnOf(all)).Select(run => run.At - process.StartedAt).LastOrDefault();
        var counted = Duration.Shorter(ran, process.Workflow.Duration) - (process.Workflow.WarmUp ?? default);
        return Math.Max(0, counted.Nanoseconds / 1e9);
    }
}
