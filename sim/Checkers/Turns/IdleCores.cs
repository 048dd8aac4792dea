using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>Work that waits for cores: a ready workflow of a started slot, or a job that has not
/// started.</summary>
/// <param name="Workflow">Index of the ready workflow; null for a job that has not started.</param>
internal sealed record Waiter(QueuedJob Job, IReadOnlyList<Need> Needs, int? Workflow = null)
{
    /// <summary>The scheduler expects its cores at this time or later.</summary>
    public Instant ExpectedAt { get; init; }

    /// <summary>Whether an attempt of it has failed. It may wait for a backoff or a grant, or never run
    /// again.</summary>
    public bool HasFailed { get; init; }

    /// <summary>Whether its retry is granted, so that it waits only for cores.</summary>
    public bool IsGranted { get; init; }

    public bool IsReady => Workflow is not null;
}

/// <summary>The idle cores of one datacenter, and who must get them.</summary>
/// <remarks>Only started slots and the first waiting ones book cores, and no more than they need.</remarks>
/// <param name="sizes">All cores of each worker.</param>
/// <param name="idle">The idle cores of each worker.</param>
/// <param name="firsts">The waiting slots that may have booked cores.</param>
/// <param name="later">The workflows of started slots that do not run, with their earliest start.</param>
/// <param name="shared">The waiting jobs with several datacenters, oldest first.</param>
internal sealed class IdleCores(
    int[] sizes, int[] idle, IReadOnlyList<Waiter> firsts, IReadOnlyList<Waiter> later,
    IReadOnlyList<QueuedJob> shared, Instant now)
{
    // The manager counts a job's length from a little later, and others' from a little earlier.
    private static readonly Duration Margin = Duration.FromSeconds(1);

    private readonly int _total = idle.Sum();
    private readonly SpareCores _spare = new(sizes, idle);

    /// <summary>Whether the waiter would start here at once.</summary>
    /// <param name="isHere">Whether it is in this datacenter's queue. That queue may get the cores before
    /// older slots of other datacenters.</param>
    public bool HasRoomFor(Waiter waiter, bool isHere)
    {
        if (waiter.Needs[0].Cores > _total || !Need.Fit(waiter.Needs, idle)) return false;
        var job = waiter.Job;
        // Jobs with several datacenters go by age among themselves.
        List<QueuedJob> older = waiter.IsReady || !job.HasSeveralSlots ? [] :
        [
            .. shared.TakeWhile(one => one.Submitted <= job.Submitted)
                .Where(one => one != job && one.Needs.Any(need => need.FitsOn(idle))).Take(_total + 1),
        ];
        List<Need> booked =
        [
            .. later.Where(one => (one.Job != job || !waiter.IsReady) && !EndsBefore(one))
                .SelectMany(one => one.Needs),
        ];
        var ahead = firsts.Where(first => !waiter.IsReady && IsAhead(first, job, isHere)).ToList();
        if (ahead.Count == 0)
            return _spare.FitBeside([.. booked, .. older.SelectMany(one => one.AllNeeds)], waiter.Needs);
        // It passes earlier ones only with all its workflows.
        var inTheWay = ahead.Where(first => !EndsBefore(first)).Select(first => first.Job).Union(older);
        return Need.Fit(job.AllNeeds, idle)
            && _spare.FitBeside([.. booked, .. inTheWay.SelectMany(one => one.AllNeeds)], job.AllNeeds);

        bool EndsBefore(Waiter other) => now + job.Length + Margin < other.ExpectedAt;
    }

    private static bool IsAhead(Waiter first, QueuedJob job, bool isHere) =>
        first.Job != job && (!isHere || first.Job.Submitted <= job.Submitted);
}
