using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Losses;

namespace Hyperscale.Det.Nodes.Manager.Attempts;

/// <summary>The life of one attempt at the primary manager, from its committed start to its committed end.
/// </summary>
/// <remarks>It is told what has happened, and says what the manager does next. It can be lost: the next
/// primary begins with the numbers that the ledger has.</remarks>
[Fingerprinted]
public sealed partial class AttemptLife(Instant startedAt)
{
    [NotInFingerprint("follows from the workflow")]
    private List<string?>? _hosts;

    // Whether this or an earlier primary may have asked the worker to start it.
    private bool _isTouched;

    // When its numbers came, and when those came that the ledger has. Both begin at its start.
    private Instant _reportedAt = startedAt;
    private Instant _savedAt = startedAt;
    private bool _isUnsaved;

    public AttemptPhase Phase { get; private set; } = new AttemptPhase.Offered();

    /// <summary>Its workload did not start before.</summary>
    public Instant StartedAt { get; } = startedAt;

    /// <summary>Whether an earlier primary started it.</summary>
    public bool IsInherited { get; private init; }

    /// <summary>Whether its last command was held back.</summary>
    public bool IsHeldBack { get; private set; }

    public AttemptStats Stats { get; private set; } = AttemptStats.None;

    /// <summary>The number of the report that has the <see cref="Stats"/>.</summary>
    public long Revision { get; private set; } = long.MinValue;

    /// <summary>Where its script has said that its requests go.</summary>
    public IReadOnlyList<StepOrigin> Origins { get; private set; } = [];

    /// <summary>How long its workload can run within the leases granted so far, on the worker's clock. Null
    /// until a heartbeat tells its age.</summary>
    public Duration? LoadMax { get; private set; }

    /// <summary>Since when this primary knows how old its workload is at most. Before its part moves, the
    /// gates need that, to skip the rows and counter values that it may have used.</summary>
    public Instant? KnownAt { get; private set; }

    public bool IsEnding => Phase is AttemptPhase.Ending;

    /// <summary>Whether only this manager's memory has its newest numbers.</summary>
    public bool IsUnsaved => _isUnsaved && !IsEnding;

    /// <summary>An attempt of an earlier primary.</summary>
    /// <param name="savedAt">When the ledger got its numbers; its start if it has none.</param>
    public static AttemptLife Inherit(
        Instant startedAt, Instant savedAt, AttemptStats? stats, long? revision) => new(startedAt)
        {
            IsInherited = true,
            _isTouched = true,
            _reportedAt = savedAt,
            _savedAt = savedAt,
            Stats = stats ?? AttemptStats.None,
            Revision = revision ?? long.MinValue,
        };

    /// <summary>Whether its worker has yet to answer a start or a stop.</summary>
    public bool HasCommand(bool isCancelled) => !IsEnding && (isCancelled || Phase is AttemptPhase.Offered);

    /// <param name="isWanted">Whether a gate has confirmed the slot lately. Its entry may be old.</param>
    /// <param name="patience">How long a worker may take to accept it.</param>
    public AttemptAction ChooseAction(bool isCancelled, bool isWanted, Duration patience, Instant now)
    {
        if (!HasCommand(isCancelled)) return AttemptAction.None;
        if (!isCancelled && !isWanted) return AttemptAction.HoldBack;
        var isOverdue = Phase is AttemptPhase.Offered offered && now - offered.Since >= patience;
        return isOverdue ? AttemptAction.GiveUp : AttemptAction.Send;
    }

    public bool IsSaveDue(Duration interval, Instant now) => now - _savedAt >= interval;

    public IReadOnlyList<string?> ListHosts(WorkflowSpec workflow) =>
        _hosts ??= [.. JobHosts.List(workflow).Distinct(StringComparer.Ordinal)];

    /// <summary>An outcome that its worker has not reported. It has the last numbers.</summary>
    public AttemptOutcome CreateOutcome(AttemptState state, string reason) =>
        new(state, reason, null, Stats, default) { IsUntouched = !_isTouched };

    /// <inheritdoc cref="LostNumbers.EstimateUnknown"/>
    public Duration EstimateUnknown(
        WorkflowSpec order, AttemptOutcome outcome, bool isAwaited, Instant now) =>
        LostNumbers.EstimateUnknown(
            order, outcome, now - StartedAt, isAwaited ? null : now - _reportedAt,
            ProgressPace.IntervalOf(order.Part.Count));

    // ---- The manager's commands

    /// <summary>The manager carries out what <see cref="ChooseAction"/> has said.</summary>
    public void OnAction(AttemptAction action, Instant now)
    {
        Invariant.Holds(!IsEnding);
        Invariant.Holds(action != AttemptAction.None);
        Invariant.Holds(action == AttemptAction.Send || Phase is AttemptPhase.Offered);
        IsHeldBack = action == AttemptAction.HoldBack;
        _isTouched |= action == AttemptAction.Send;
        // The worker lives and gets further leases, so nothing bounds its workload any more.
        if (action == AttemptAction.GiveUp) LoadMax = null;
        // While the worker is not asked, the time does not count against it.
        if (Phase is AttemptPhase.Offered offered)
            Become(offered with { Since = IsHeldBack ? null : offered.Since ?? now });
    }

    // ---- What its worker says

    /// <summary>False if that changes nothing.</summary>
    public bool OnAccepted()
    {
        if (Phase is not AttemptPhase.Offered) return false;
        Become(new AttemptPhase.Accepted());
        return true;
    }

    /// <summary>False if the refusal is outdated.</summary>
    public bool OnRefused(string reason)
    {
        if (Phase is not AttemptPhase.Offered offered) return false;
        Become(offered with { Refusal = reason });
        return true;
    }

    /// <summary>A heartbeat lists the worker's attempts. One that lacks this attempt may have been sent
    /// before the worker accepted it. The start is repeated all the same: a worker starts it only once.
    /// </summary>
    public void OnListed(bool isListed)
    {
        if (isListed) OnAccepted();
        else if (Phase is AttemptPhase.Accepted) Become(new AttemptPhase.Offered());
    }

    /// <summary>False if the report is old, or the proposed end has other numbers. Clients would see these,
    /// and then miss them in the result.</summary>
    public bool OnProgressed(Message.AttemptProgressed report, Instant now)
    {
        if (IsEnding || report.Revision <= Revision) return false;
        Revision = report.Revision;
        Stats = report.Stats;
        if (report.Origins.Count > 0) Origins = report.Origins;
        _reportedAt = now;
        _isUnsaved = true;
        return true;
    }

    /// <summary>The worker has got a lease, which lets the workload run until this age. Null if it has not
    /// told the age.</summary>
    public void OnLeased(Duration? loadMax) => LoadMax = loadMax;

    /// <summary>Sets <see cref="KnownAt"/>.</summary>
    public void OnAgeKnown(Instant now)
    {
        Invariant.Holds(KnownAt is null);
        KnownAt = now;
    }

    // ---- The ledger

    public void OnSaveProposed()
    {
        Invariant.Holds(IsUnsaved);
        _savedAt = _reportedAt;
        _isUnsaved = false;
    }

    /// <param name="isAwaited">Whether the outcome is the worker's.</param>
    public void OnEndProposed(bool isAwaited)
    {
        Invariant.Holds(!IsEnding);
        Become(new AttemptPhase.Ending(isAwaited));
    }

    /// <summary>Its worker has sent an outcome while another end is on its way.</summary>
    public void OnEndAwaited()
    {
        Invariant.Holds(IsEnding);
        Become(new AttemptPhase.Ending(IsAwaited: true));
    }

    /// <summary>Whether its worker waits to hear that the proposed end is committed.</summary>
    public bool IsEndAwaited()
    {
        var ending = Phase as AttemptPhase.Ending;
        Invariant.Holds(ending is not null);
        return ending.IsAwaited;
    }

    private void Become(AttemptPhase next)
    {
        Invariant.Holds(Phase.LeadsTo(next));
        Phase = next;
    }
}
