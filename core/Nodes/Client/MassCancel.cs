using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;

namespace Hyperscale.Det.Nodes.Client;

/// <summary>Cancels all open jobs that match a filter, and waits until their load has stopped. Its effects
/// are requests for a gate.</summary>
/// <remarks>Waiting jobs go first, or they would get the cores of the running ones. Each request names one
/// job, so a late copy cannot cancel a job that was submitted afterwards.</remarks>
/// <param name="by">Who cancels.</param>
[Fingerprinted]
public sealed partial class MassCancel(JobFilter filter, string? by, Instant start)
    : IMachine<MassCancelInput, ClientRequest, MassCancelPhase>
{
    public const int RequestsMax = 256;

    private const string SearchGoesOn = "its search may go on; stop its command";

    /// <summary>After this time without progress, the next phase begins. It covers a change of leaders.
    /// The last phase has <see cref="StopConfirmation.Patience"/>.</summary>
    public static readonly Duration Patience = Duration.FromSeconds(4);

    /// <summary>A command waits longer for its answer.</summary>
    private static readonly Duration TimeMax = Duration.FromSeconds(50);

    private static readonly Duration AskInterval = StopConfirmation.AskInterval;

    private readonly Instant _giveUpAt = start + TimeMax;
    private readonly SortedMap<JobId, CancelledJob> _jobs = [];
    private readonly SortedMap<JobId, JobSummary> _skipped = [];
    private readonly SortedKeys<JobId> _cancelled = [];
    private readonly DeadlineQueue<JobId> _askAt = new();
    private JobSummary? _pageEnd;
    private Instant _listAt = start;
    private Instant _progressAt = start;
    private string? _unreached = "no gate has listed the jobs";
    private IReadOnlyList<string> _doubts = [];
    private int _waitingLeft;
    private int _asking;

    public MassCancelPhase Phase { get; private set; }

    public Instant NextDeadline => Phase == MassCancelPhase.Done
        ? Instant.Never
        : Instant.Sooner(
            Instant.Sooner(PhaseEnd, _listAt), _asking < RequestsMax ? _askAt.NextDeadline : Instant.Never);

    public MassCancelReport Report => new([.. _jobs.Values], [.. _skipped.Values], Unreached);

    private string? Unreached => _unreached ?? (_doubts.Count > 0 ? string.Join("; ", _doubts) : null);

    private Instant PhaseEnd => Instant.Sooner(
        _giveUpAt,
        _progressAt + (Phase == MassCancelPhase.RunningJobs ? StopConfirmation.Patience : Patience));

    private bool IsPhaseComplete => Phase switch
    {
        MassCancelPhase.List => _unreached is null,
        MassCancelPhase.WaitingJobs => _waitingLeft == 0,
        _ => Unreached is null && _asking + _askAt.Count == 0,
    };

    public MassCancelPhase Step(MassCancelInput input, Instant now, Outbox<ClientRequest> outbox)
    {
        if (Phase == MassCancelPhase.Done) return Phase;
        if (input is MassCancelInput.Answered(var request, var response))
        {
            if (request is ClientRequest.ListJobs list) OnListed(list, response, now);
            else if (Subjects.FindJob(request) is { } job) OnAnswered(job, response, now);
        }

        while (Phase != MassCancelPhase.Done && (IsPhaseComplete || PhaseEnd <= now)) BeginNextPhase(now);
        if (Phase != MassCancelPhase.Done) AskDue(now, outbox);
        return Phase;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_asking is >= 0 and <= RequestsMax);
        Invariant.Holds(_asking + _askAt.Count
            == _jobs.Values.Count(one => one.Doubt is not null && GetTurn(one.Job) <= Phase));
    }

    private static MassCancelPhase GetTurn(JobSummary job) =>
        job.State == JobState.Accepted || job.MayBeFollowed
            ? MassCancelPhase.WaitingJobs
            : MassCancelPhase.RunningJobs;

    // A trial can also get its verdict while its cancellation is on the way, or run its after steps.
    private static bool MayBeFollowed(JobSummary job, JobStatus? status) => status?.CancelledBy is null
        && TrialNames.IsTrial(job.Name)
        && (job.MayBeFollowed || status
            is { State: JobState.Completed or JobState.Running } or { IsAborted: true });

    private static string Describe(ClientResponse refusal) => refusal switch
    {
        ClientResponse.Unavailable unavailable => unavailable.Reason,
        ClientResponse.OutcomeUnknown unknown => unknown.Reason,
        _ => "a gate refused the request",
    };

    private void OnListed(ClientRequest.ListJobs asked, ClientResponse response, Instant now)
    {
        if (Unreached is null || asked.Filter?.After?.Id != _pageEnd?.Id) return;
        if (response is not ClientResponse.Jobs page)
        {
            _unreached = Describe(response);
            return;
        }

        foreach (var job in page.List) Add(job, now);
        if (page.Missing.Count > 0)
        {
            // The page is asked for again. The jobs that have ended by then make room for older ones.
            _unreached = $"no answer from {string.Join(", ", page.Missing)}";
            return;
        }

        var isLast = page.List.Count < asked.Limit;
        // A datacenter in doubt holds up no cancellation, and asking about it again is no progress.
        if (_unreached is not null && _doubts.Count == 0) _progressAt = now;
        _unreached = isLast ? null : "not all jobs were listed in time";
        _doubts = isLast ? page.Doubts : _doubts;
        _pageEnd = isLast ? null : page.List[^1];
        _listAt = !isLast ? now : _doubts.Count > 0 ? now + AskInterval : Instant.Never;
    }

    private void Add(JobSummary job, Instant now)
    {
        if (_jobs.ContainsKey(job.Id)) return;
        if (filter.Target is not null && !job.IsOnTarget)
        {
            _skipped[job.Id] = job;
            return;
        }

        _skipped.Remove(job.Id);
        _jobs.Add(job.Id, new CancelledJob(job, "no gate has confirmed its cancellation"));
        // A second cancellation could end its after steps.
        if (job is { State: JobState.Cancelling, MayBeFollowed: false }) _cancelled.Add(job.Id);
        if (GetTurn(job) == MassCancelPhase.WaitingJobs) _waitingLeft++;
        if (GetTurn(job) <= Phase) _askAt.Set(job.Id, now);
    }

    private void OnAnswered(JobId id, ClientResponse response, Instant now)
    {
        _asking--;
        var status = response switch
        {
            ClientResponse.CancelAccepted accepted => accepted.Job,
            ClientResponse.Status found => found.Job,
            _ => null,
        };
        if (status is not null || response is ClientResponse.NotFound)
            OnCancelled(_jobs[id].Job, status, now);
        else if (!_cancelled.Contains(id)) _jobs[id] = _jobs[id] with { Doubt = Describe(response) };
        if (_jobs[id].Doubt is not null) _askAt.Set(id, now + AskInterval);
    }

    private void OnCancelled(JobSummary job, JobStatus? status, Instant now)
    {
        var slots = status?.Slots ?? [];
        var isNews = _cancelled.Add(job.Id);
        if (isNews && GetTurn(job) == MassCancelPhase.WaitingJobs) _waitingLeft--;
        var doubt = StopConfirmation.FindDoubt(slots.Select(slot => (slot.Datacenter, slot.LoadUntil)))
            ?? (MayBeFollowed(job, status) ? SearchGoesOn : null);
        _jobs[job.Id] = new CancelledJob(job, doubt)
        {
            IsCancelled = !job.MayBeFollowed && status?.State is JobState.Cancelling or JobState.Cancelled,
            RunsAfter = status is { IsTerminal: false, After.IsOpen: true },
        };
        if (isNews || doubt is null) _progressAt = now;
    }

    private void BeginNextPhase(Instant now)
    {
        Phase++;
        _progressAt = now;
        foreach (var (job, _) in _jobs.Values.Where(one => GetTurn(one.Job) == Phase))
            _askAt.Set(job.Id, now);
        if (Phase != MassCancelPhase.RunningJobs || !_jobs.Values.Any(one => one.Job.MayBeFollowed)) return;

        // A search may have submitted its next trial before its cancellation was stored.
        _unreached ??= "no gate has listed the jobs again";
        _listAt = Instant.Sooner(_listAt, now + AskInterval);
    }

    private void AskDue(Instant now, Outbox<ClientRequest> outbox)
    {
        // An earlier list may still wait for a frozen gate, whose jobs have a new leader by now.
        if (_listAt <= now)
        {
            _listAt = now + AskInterval;
            outbox.Emit(new ClientRequest.ListJobs(ProtocolLimits.JobsListMax, LocalOnly: false)
            {
                Filter = filter with { IsOpen = true, After = _pageEnd },
            });
        }

        for (; _asking < RequestsMax && _askAt.TryPop(now, out var job); _asking++)
        {
            outbox.Emit(_cancelled.Contains(job) && _jobs[job].Doubt != SearchGoesOn
                ? new ClientRequest.GetJob(job)
                : new ClientRequest.CancelJob(job) { By = by });
        }
    }
}
