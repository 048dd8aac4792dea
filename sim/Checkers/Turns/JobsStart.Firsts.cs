using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers.Lasting;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Turns;

// Who may keep cores, and from when they need them.
public sealed partial class JobsStart
{
    // As the manual has it.
    private const int BookedMax = 16;

    // A slot that came so long ago is in the manager's queue, and would have started if it could.
    private static readonly Duration Settled = Duration.FromSeconds(2);

    // Time for a manager to learn when a job's other datacenters expect cores.
    private static readonly Duration Learning = Duration.FromSeconds(6);

    private readonly SortedMap<string, (SlotStay Slot, Instant Since)> _oldestIn = [];

    /// <summary>The workflows of a started slot that wait for nothing but cores, or for a retry.</summary>
    private IEnumerable<Waiter> ReadyOf(SlotStay stay)
    {
        var processes = World.Processes.Of(stay.Job.Id, stay.Datacenter);
        foreach (var (index, workflow) in stay.Job.Spec.Workflows.Index())
        {
            var attempts = processes.Where(one => one.Attempt.Workflow == index).ToList();
            if (attempts.Exists(one => one.IsRunning || IsComplete(one))) continue;
            // The first part stands for the others, until they have run.
            if (attempts.Count == 0 && workflow.Part.Index > 0) continue;
            var readyAt = workflow.DependsOn.Select(EndOf).Append(stay.LeftAt).Max()
                + (workflow.Pause ?? Duration.Zero);
            if (readyAt > World.Now) continue;
            Need[] needs = [Need.Of(workflow)];
            if (!needs[0].FitsOn(SizesOf(WorkersOf(stay.Datacenter)))) continue;
            yield return new Waiter(stay.Job, needs, index)
            {
                HasFailed = attempts.Count > 0,
                // A part also has to avoid the workers of the other parts.
                IsGranted = workflow.Part.Count == 1 && !WaitsForOtherWorker(attempts)
                    && _granted.Any(retry => retry.Slot == stay.Key && retry.Workflow == index),
            };
        }

        Instant EndOf(int workflow) =>
            processes.FirstOrDefault(one => one.Attempt.Workflow == workflow && IsComplete(one))?.EndedAt
            ?? Instant.Never;
    }

    /// <summary>The workflows of a started slot that may still start, and when at the earliest.</summary>
    private IEnumerable<Waiter> LaterOf(SlotStay stay)
    {
        var processes = World.Processes.Of(stay.Job.Id, stay.Datacenter);
        foreach (var (index, workflow) in stay.Job.Spec.Workflows.Index())
        {
            var attempts = processes.Where(one => one.Attempt.Workflow == index).ToList();
            if (attempts.Exists(one => one.IsRunning || IsComplete(one))) continue;
            if (attempts.Count == 0 && workflow.Part.Index > 0) continue;
            // Iterations may end at any time.
            var ends = processes.Where(one => workflow.DependsOn.Contains(one.Attempt.Workflow)).Select(one =>
                !one.IsRunning ? one.EndedAt
                : one.Workflow.Iterations is null ? one.StartedAt + one.Workflow.Duration : World.Now);
            Need[] needs = [attempts.Count == 0 ? Need.Of(workflow) : new Need(workflow.Cores, 1)];
            yield return new Waiter(stay.Job, needs, index) { ExpectedAt = ends.Append(Instant.Zero).Max() };
        }
    }

    /// <summary>Whether it has lately failed for the second time on one worker.</summary>
    private bool WaitsForOtherWorker(List<SimProcess> attempts) =>
        attempts is [.., var last] && attempts.Count(one => one.Host == last.Host) >= 2
        && World.Now - last.EndedAt < BrokenWorkers.WaitMax;

    private static bool IsComplete(SimProcess process) => process is { ExitCode: 0, IsStopped: false };

    /// <summary>The oldest waiting slots. While slots come and go, the next ones may book too.</summary>
    private List<Waiter> FirstSlotsOf(string datacenter)
    {
        var sizes = SizesOf(WorkersOf(datacenter));
        var firsts = new List<Waiter>();
        SlotStay? last = null;
        var settled = 0;
        foreach (var stay in QueueOf(datacenter))
        {
            if (last is not null && stay.Job.Submitted > last.Job.Submitted) break;
            // The manager keeps nothing for a slot that its workers are too small for.
            if (!stay.Job.Needs.All(need => need.FitsOn(sizes))) continue;
            if (firsts.Count == 0 && _oldestIn.GetValueOrDefault(datacenter).Slot != stay)
                _oldestIn[datacenter] = (stay, World.Now);
            firsts.Add(new Waiter(stay.Job, stay.Job.Needs) { ExpectedAt = ExpectedAt(stay) });
            if (World.Now - stay.ArrivedAt >= Settled && !IsStuck(stay.Job) && ++settled == BookedMax)
                last = stay;
        }

        return firsts;
    }

    /// <summary>Whether the job waits for a datacenter that has no workers for it. It may give up its
    /// turn.</summary>
    private bool IsStuck(QueuedJob job) => job.Slots.Any(stay => stay is null
        || !job.Places.Contains(stay.Datacenter)
        || !job.Needs.All(need => need.FitsOn(SizesOf(WorkersOf(stay.Datacenter)))));

    private Instant ExpectedAt(SlotStay stay)
    {
        var job = stay.Job;
        if (!job.HasSeveralSlots) return ExpectedAt(stay.Datacenter, job.Needs, one => IsPlanned(one, stay));
        var (oldest, since) = _oldestIn[stay.Datacenter];
        // After a move, the manager may still go by the time of the earlier datacenter.
        if (oldest != stay || World.Now - since < Learning || job.IsStarted
            || job.Slots.Any(slot => slot is not { Before: null }))
            return ExpectedIn(stay);
        var gate = World.Plan.Options.Gate;
        var needed = JobTerms.Of(job.Spec, gate.RetryBudget, gate.BestEffort).MinDcs;
        var together = job.Slots.Select(slot => ExpectedIn(slot!)).Order().ElementAt(needed - 1);
        return Instant.Later(ExpectedIn(stay), together);

        Instant ExpectedIn(SlotStay slot) =>
            ExpectedAt(slot.Datacenter, job.Needs, one => one.StartedAt <= job.SeenAt);
    }

    /// <summary>Whether the manager knew of the process, or kept it out of the way, when it set the first
    /// slot's time. That time never moves later, not even if a ready workflow or an older slot from elsewhere
    /// takes the cores.</summary>
    private bool IsPlanned(SimProcess process, SlotStay first) => process.StartedAt <= first.ArrivedAt
        || (BeginsSlot(process) && StayOf(process) is { } its && (its.Job.Submitted > first.Job.Submitted
            || its.ArrivedAt + Settled <= Instant.Later(first.ArrivedAt, its.LeftAt)));

    /// <summary>The earliest time at which the needs can fit, by the planned ends of some processes. It is in
    /// the past after an overrun.</summary>
    private Instant ExpectedAt(string datacenter, IReadOnlyList<Need> needs, Func<SimProcess, bool> counts)
    {
        var workers = WorkersOf(datacenter);
        var free = SizesOf(workers);
        // A slot whose first workflows never fit together begins with one of them.
        var areTogether = Need.Fit(needs, free);
        var ends = workers.SelectMany((host, worker) => World.Processes.RunningOn(host.Place.Index)
                .Where(counts)
                .Select(one => (At: one.StartedAt + one.Workflow.Duration, worker, one.Workflow.Cores)))
            .Order().ToList();
        foreach (var (_, worker, cores) in ends) free[worker] -= cores;
        var at = World.Now;
        foreach (var (end, worker, cores) in ends)
        {
            if (MayFit()) break;
            free[worker] += cores;
            at = end;
        }

        return at;

        bool MayFit() => areTogether
            ? needs.All(need => need.FitsOn(free))
                && needs.Sum(need => need.Cores * need.Workers) <= free.Sum()
            : needs.Any(need => need.FitsOn(free));
    }
}
