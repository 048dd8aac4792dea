using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Worker;

/// <summary>The attempts that hold cores. Each runs once its files are on disk, and reports its progress
/// until it exits.</summary>
[Fingerprinted]
internal sealed partial class RunningAttempts(
    NodeId worker, WorkerConfig config, WorkerLease lease, FinishedAttempts finished)
{
    /// <summary>How long an attempt waits for its files.</summary>
    private static readonly Duration FilesTerm = Duration.FromMinutes(5);

    /// <summary>What a workload needs beyond its duration to start, to end and to report.</summary>
    private static readonly Duration EndMargin = Duration.FromSeconds(2);

    private readonly SortedMap<AttemptKey, Workload> _workloads = [];
    private readonly DeadlineQueue<AttemptKey> _stopAt = new();
    private readonly DeadlineQueue<AttemptKey> _progressAt = new();

    // How the host throttles workloads.
    private string _enforcer = "";

    // Work can come before the first sample, and a container can be resized later.
    private long _memoryBytes = config.MemoryBytes;

    public int Count => _workloads.Count;

    public IReadOnlyCollection<AttemptKey> Attempts => _workloads.Keys;

    public IEnumerable<Workload> Workloads => _workloads.Values;

    /// <summary>Cores of workloads that run or are being stopped.</summary>
    [field: NotInFingerprint("follows from _workloads")]
    public int CoresUsed { get; private set; }

    public int SpareCores => Workloads.Any(workload => workload.Spec.IsAfter) ? 1 : 0;

    public IEnumerable<FileId> NeededFiles =>
        Workloads.SelectMany(workload => workload.Spec.Files).Select(file => file.Id).Distinct();

    public Instant NextDeadline => Instant.Sooner(_stopAt.NextDeadline, _progressAt.NextDeadline);

    public Workload? Find(AttemptKey attempt) => _workloads.GetValueOrDefault(attempt);

    /// <summary>Starts a workload, or fetches its files first.</summary>
    /// <param name="manager">Who is asked for them first.</param>
    public void Start(Message.StartAttempt start, NodeFiles files, NodeId manager, Turn turn)
    {
        var (attempt, workflow) = (start.Attempt, start.Workflow);
        if (workflow.IsDone)
        {
            const string reason = "it had completed before its part moved";
            var done = new AttemptOutcome(AttemptState.Completed, reason, null, AttemptStats.None, default);
            finished.Add(new Message.AttemptFinished(attempt, done), turn);
            return;
        }

        if (FindRefusal(workflow) is { } refusal)
        {
            var refused = new AttemptOutcome(
                AttemptState.Failed, JobLimits.Clip(refusal), null, AttemptStats.None, default)
            {
                IsUntouched = true,
            };
            finished.Add(new Message.AttemptFinished(attempt, refused), turn);
            return;
        }

        var missing = new SortedKeys<FileId>(workflow.Files.Select(file => file.Id));
        var workload = new Workload(attempt, workflow, config, _memoryBytes, _stopAt, turn.Now)
        {
            MissingFiles = missing,
            Key = start.Key,
        };
        _workloads.Add(attempt, workload);
        CoresUsed += workflow.Cores;
        Invariant.Holds(CoresUsed <= config.Cores + SpareCores);
        _stopAt.Set(attempt, turn.Now + FilesTerm);
        RunIfReady(workload, turn);
        HurryForTerms(turn.Now);
        // Many hosts clean their temporary folder. A file that cannot come is settled at once.
        foreach (var file in missing.ToList()) files.Step(new FileInput.Doubted(file, manager), turn);
    }

    public void OnFileSettled(FileEffect.Settle settled, Turn turn)
    {
        foreach (var workload in _workloads.Values)
        {
            if (!workload.MissingFiles.Contains(settled.File)) continue;
            if (settled.Fault is { } fault)
            {
                var name = workload.Spec.Files.First(file => file.Id == settled.File).Name;
                workload.Stop(StopCause.NoFiles, $"the file {name} did not arrive: {fault}", turn);
                continue;
            }

            workload.MissingFiles.Remove(settled.File);
            RunIfReady(workload, turn);
        }
    }

    public NodeVerdict OnReported(NodeInput.WorkloadReported reported, Turn turn)
    {
        if (Find(reported.Attempt) is not { } workload) return NodeVerdict.Unknown;
        (workload.Reported, workload.Origins) = (reported.Stats, reported.Origins);
        if (!_progressAt.TryGet(reported.Attempt, out _))
            _progressAt.Set(reported.Attempt, Instant.Later(turn.Now, workload.NextReportAt));
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnExited(NodeInput.WorkloadExited exited, Turn turn)
    {
        if (!_workloads.Remove(exited.Attempt, out var workload)) return NodeVerdict.Unknown;
        CoresUsed -= workload.Spec.Cores;
        _progressAt.Remove(exited.Attempt);
        workload.Reported = exited.Stats;
        var outcome = workload.OnExited(exited, _enforcer, turn);
        var told = new Message.AttemptFinished(exited.Attempt, outcome);
        finished.Add(told with { Origins = exited.Origins, StartedAfter = exited.StartedAfter }, turn);
        return NodeVerdict.Accepted;
    }

    public void OnSampled(NodeInput.ResourcesSampled sampled, long memoryTotalBytes, Turn turn)
    {
        _enforcer = sampled.Enforcer;
        _memoryBytes = sampled.Node?.MemoryTotalBytes ?? _memoryBytes;
        // A workload may have ended since the measurement.
        foreach (var (attempt, reading) in sampled.Workloads)
        {
            if (Find(attempt) is not { } workload) continue;
            int? idleCores = _workloads.Count > 1 ? Math.Max(0, config.Cores - CoresUsed) : null;
            var input = new GuardInput.Sampled(reading, memoryTotalBytes)
            {
                CpuRoom = WorkflowLimits.FindCpuRoom(workload.Spec, idleCores),
            };
            JobScope.Run(attempt.Slot.Job, () => workload.OnSampled(input, turn));
        }
    }

    public void OnLeaseExpired(Turn turn)
    {
        var stopped = 0;
        foreach (var workload in _workloads.Values)
            if (workload.Stop(StopCause.LeaseExpired, "", turn)) stopped++;

        turn.Tell(new TelemetryEvent.LeaseExpired(worker, stopped));
    }

    public void StopAll(StopCause cause, string reason, Turn turn)
    {
        foreach (var workload in _workloads.Values) workload.Stop(cause, reason, turn);
    }

    /// <summary>Hands over each load that another worker can resume, unless it ends in time here.</summary>
    public void HandOverAll(Instant stopsAt, Turn turn)
    {
        foreach (var workload in _workloads.Values)
        {
            var endsAt = (workload.StartedAt ?? turn.Now) + workload.Spec.Duration + EndMargin;
            if (workload.Spec.Resumes && endsAt > stopsAt) workload.Stop(StopCause.HandedOver, "", turn);
        }
    }

    /// <param name="askedAt">When the heartbeat was sent that they answer.</param>
    public void TakeTerms(IReadOnlyList<SlotTerm> terms, Instant askedAt, Turn turn)
    {
        foreach (var term in terms)
        {
            foreach (var workload in Workloads.Where(one => one.Attempt.Slot == term.Slot))
            {
                workload.TakeTerm(term.Left, askedAt, turn.Now);
                RunIfReady(workload, turn);
            }
        }
    }

    /// <summary>Only the answer to a heartbeat has terms, so the next one comes early for a new workload
    /// that needs one.</summary>
    public void HurryForTerms(Instant now)
    {
        if (Workloads.Any(one => one.AwaitsTerm && now - one.AcceptedAt < config.HeartbeatInterval))
            lease.Hurry(now + (config.HeartbeatInterval / 10));
    }

    /// <summary>A part that may move ends as with its lease, so that it can go on.</summary>
    public void StopAbandoned(string datacenter, Turn turn)
    {
        foreach (var workload in _workloads.Values)
        {
            var cause = workload.MayMove ? StopCause.LeaseExpired : StopCause.Cancelled;
            if (workload.AbandonedAt <= turn.Now)
                workload.Stop(cause, CauseTexts.DescribeNoGate(datacenter), turn);
        }
    }

    public void StopOverdue(Turn turn)
    {
        while (_stopAt.TryPop(turn.Now, out var attempt))
        {
            var workload = _workloads[attempt];
            JobScope.Run(attempt.Slot.Job, () =>
            {
                if (workload.StartedAt is null) EndWithoutFiles(workload, turn);
                else workload.OnStopDue(turn);
            });
        }
    }

    public void SendDueProgress(Turn turn)
    {
        while (lease.TryTakeReport(_progressAt, turn.Now, out var due))
            JobScope.Run(due.Slot.Job, () => turn.Send(lease.Manager, _workloads[due].Report(turn.Now)));
    }

    public void CheckInvariants()
    {
        Invariant.Holds(CoresUsed <= config.Cores + SpareCores);
        Invariant.Holds(CoresUsed == Workloads.Sum(workload => workload.Spec.Cores));
        foreach (var (attempt, workload) in _workloads)
        {
            // Without a lease, every workload is stopping.
            Invariant.Holds(lease.IsHeld || workload.Cause is not null);
            Invariant.Holds(!finished.Has(attempt));
            Invariant.Holds(!finished.IsCommitted(attempt));
            workload.CheckInvariants();
        }
    }

    private string? FindRefusal(WorkflowSpec workflow) => JobSeals.LacksValues(workflow)
        ? "the job's secrets did not arrive: the gates have lost their key"
        : config.Commands.FindRefusal(workflow);

    private void RunIfReady(Workload workload, Turn turn)
    {
        if (workload is not { StartedAt: null, Cause: null, MissingFiles.Count: 0 }) return;
        if (workload.AwaitsTerm) return;
        if (workload.MayMove && Instant.Sooner(workload.AbandonedAt, lease.Until) <= turn.Now) return;
        Invariant.Holds(lease.IsHeld);
        turn.Tell(new TelemetryEvent.AttemptStarted(workload.Attempt, worker));
        JobScope.Run(workload.Attempt.Slot.Job, () => workload.Run(turn));
    }

    private void EndWithoutFiles(Workload workload, Turn turn)
    {
        var late = workload.Spec.Files.FirstOrDefault(file => workload.MissingFiles.Contains(file.Id));
        // With all its files, it has waited for its first term.
        var cause = late is null ? StopCause.LeaseExpired : StopCause.NoFiles;
        workload.Stop(cause, $"the file {late?.Name} did not arrive within {FilesTerm}", turn);
        OnExited(
            new NodeInput.WorkloadExited(workload.Attempt, null, AttemptStats.None, default, null), turn);
    }
}
