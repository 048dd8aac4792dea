using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Statuses;

/// <summary>Collects the <see cref="LiveFacts"/> for <see cref="JobStatuses"/> from the parts of a gate.
/// It only reads them.</summary>
internal sealed class LiveStatuses(
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobDeadlines deadlines,
    LoadEnds loadEnds,
    DatacenterBoard board,
    DatacenterRouting routing,
    SharedTargets targets)
{
    private static readonly Duration AfterStartsWithin = Duration.FromSeconds(2);

    public JobStatus GetStatus(LedgerJob job, Instant now) => GetStatus(job, Collect(job, now), now);

    /// <param name="live">What <see cref="Collect"/> has returned.</param>
    public JobStatus GetStatus(LedgerJob job, LiveFacts? live, Instant now)
    {
        var status = JobStatuses.Create(job, live);
        if (!job.IsEnded || job.Slots.All(slot => slot.Stage != SlotStage.Starting)) return status;
        // The load of a silent datacenter can outlast its job. No number or conclusion rests on these two.
        var slots = status.Slots.Zip(job.Slots, (shown, stored) => shown with
        {
            SilentFor = loadEnds.GetSilence(job, stored, life: null, now),
            LoadUntil = loadEnds.GetWallEnd(job, stored, life: null, now),
        });
        return status with { Slots = [.. slots] };
    }

    /// <summary>Null for an ended job.</summary>
    public LiveFacts? Collect(LedgerJob job, Instant now)
    {
        if (job.IsEnded) return null;
        var datacenters = job.Slots.Select(slot => slot.Datacenter).Where(name => name.Length > 0);
        return CollectSlots(job, now) with
        {
            Revision = GetRevision(job, now),
            StopsBy = job.IsCancelling ? deadlines.GetWallEnd(job, now) : null,
            SharedWith = targets.ListMet(job, now),
            Slo = routing.SloLines(job.Spec, job.Owner, datacenters.Distinct(StringComparer.Ordinal), now),
            Child = jobs.ChildOf(job) is { } child ? (child, CollectSlots(child, now)) : null,
        };
    }

    /// <summary>Of an open job. It changes whenever something visible changes.</summary>
    public long GetRevision(LedgerJob job, Instant now)
    {
        var hash = JobStatuses.HashStored(job);
        if (jobs.ChildOf(job) is { } child) hash.Add(GetRevision(child, now));
        if (works.Find(job.Id) is { } work)
        {
            // Changes outside the ledger are counted anew after each restart.
            hash.Add(replicas.Boot.Value);
            hash.Add(work.Changes);
            // A silent datacenter sends nothing that would change it.
            foreach (var slot in job.Slots)
                if (loadEnds.GetSilence(job, slot, work.Slots[slot.Slot], now) is { } silence)
                    hash.Add(silence.Milliseconds / SlotContact.AskInterval.Milliseconds);
        }

        return JobStatuses.ToRevision(hash);
    }

    /// <summary>Notes for the client of an accepted job; empty if this gate does not have the job.</summary>
    public IReadOnlyList<JobNote> ListNotes(JobId id, Instant now)
    {
        if (!jobs.TryGet(id, out var job)) return [];
        var notes = job.Terms.NotesOn(job.Spec);
        if (job.IsEnded) return notes;
        if (targets.ListRunning(job, now) is [_, ..] others)
        {
            var text = $"its target is under load from {OtherJob.Describe(others)}; jobs that run together "
                + "change each other's numbers";
            notes = [.. notes, new JobNote(JobHosts.NotePath, text)];
        }

        return DescribeWait(job, now) is { } wait ? [.. notes, new JobNote("$.datacenters", wait)] : notes;
    }

    /// <summary>The child that has the job's <c>after</c> steps, if these find no worker. A cancel ends only
    /// those, so that a repeated one does not end steps that would run.</summary>
    public LedgerJob? FindAfterWithoutWorker(LedgerJob job, Instant now)
    {
        if (!job.AwaitsAfter || job.AwaitsBefore || jobs.ChildOf(job) is not { IsCancelling: false } child)
            return null;
        var live = CollectSlots(child, now);
        var isRunning = SlotStatuses.GetPhase(child, child.Slots[0], live) == SlotPhase.Running;
        // A datacenter that expects a core has workers.
        var waits =
            live.Slots[0].LostContact is not null || (!isRunning && live.Slots[0].Queue?.Wait is null);
        return waits && replicas.Clock.Since(child.Submitted, now) >= AfterStartsWithin ? child : null;
    }

    /// <summary>Why the job does not start at once; null if it does, or nothing is known.</summary>
    private string? DescribeWait(LedgerJob job, Instant now)
    {
        var live = CollectSlots(job, now);
        List<string> reasons =
        [
            .. from slot in job.Slots
               where SlotStatuses.GetPhase(job, slot, live) == SlotPhase.Queued
               let isHolding = live.Slots[slot.Slot].Confirmed == Confirmation.Holding
               select (isHolding ? $"{slot.Datacenter} " : "") + SlotStatuses.Explain(job, slot, live),
        ];
        return reasons.Count == 0 ? null : JobLimits.Clip(string.Join("; ", reasons));
    }

    private LiveFacts CollectSlots(LedgerJob job, Instant now)
    {
        var work = works.Find(job.Id);
        return new LiveFacts([.. job.Slots.Select(slot => CollectSlot(job, slot, work, now))]);
    }

    private LiveSlot CollectSlot(LedgerJob job, LedgerSlot slot, JobWork? work, Instant now)
    {
        var life = work?.Slots[slot.Slot];
        var view = board.View(slot.Datacenter, now);
        return new LiveSlot
        {
            Confirmed = life?.Phase switch
            {
                LifePhase.Holding or LifePhase.Queued { HasRoom: true } => Confirmation.Holding,
                LifePhase.Queued => Confirmation.Queued,
                LifePhase.Running => Confirmation.Running,
                _ => Confirmation.None,
            },
            Workflows = life?.Workflows ?? [],
            WhyUnplaced = (life?.Phase as LifePhase.Unplaced)?.Reason ?? "",
            Queue = work is not null && life?.Phase is LifePhase.Queued { HasRoom: false } queued
                ? GetQueuePlace(work.GetDemand(job), queued, now)
                : null,
            LostContact = life is { Phase: LifePhase.Running } && life.IsSilent(now)
                ? GetLostContact(new LedSlot(job, slot, life), now)
                : null,
            Blocker = slot.IsOpen ? FindBlocker(slot.Datacenter, life, now) : null,
            IsDatacenterSilent = routing.IsSilent(slot.Datacenter, now),
            HasNoWorkers = view.HasNoWorkers,
            IsInherited = deadlines.FindClock(slot.KeyIn(job.Id)) is not { IsOwn: true },
            SilentFor = loadEnds.GetSilence(job, slot, life, now),
            LoadUntil = loadEnds.GetWallEnd(job, slot, life, now),
        };
    }

    private string? FindBlocker(string datacenter, SlotLife? life, Instant now) =>
        life is { IsForgotten: true, AreEarlierHostsStopped: false }
            ? EarlierHosts.DescribeDoubt(datacenter)
            : routing.FindBlocker(datacenter, now);

    private QueuePlace GetQueuePlace(JobDemand demand, LifePhase.Queued queued, Instant now)
    {
        Duration? wait = queued.CoresAt == Instant.Never ? null : queued.CoresAt - now;
        var cores = CoreNeed.CountCores(demand.Needs.First);
        return new QueuePlace(cores, queued.Ahead, wait, replicas.Clock.At(now) + wait);
    }

    private (Wait, MoveObstacle) GetLostContact(LedSlot slot, Instant now)
    {
        var obstacle = slot.FindObstacle();
        var movesAt = obstacle == MoveObstacle.None ? slot.Life.StoppedAt : null;
        var until = Instant.Sooner(movesAt ?? Instant.Never, deadlines.GetEnd(slot.Job, now));
        var wall = replicas.Clock.At(now);
        var since = wall + (slot.Life.HeardAt - now);
        return (new Wait(WaitReason.Contact, since, wall + (until - now)), obstacle);
    }
}
