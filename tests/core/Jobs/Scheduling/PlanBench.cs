using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Jobs.Scheduling;

/// <summary>The plan of a datacenter with up to three workers. Jobs are numbered as they come, from 1.
/// </summary>
internal sealed class PlanBench
{
    private static readonly NodeId[] Workers = [Worker1, Worker2, Worker3];

    private readonly int[] _sizes;
    private readonly Outbox<PlanEffect> _effects = new();
    private long _jobs;
    private long _running = 1_000_000;

    public PlanBench(params int[] sizes)
    {
        _sizes = sizes;
        SetWorkers([.. sizes.Select((cores, i) => new WorkerCores(Workers[i], cores))]);
    }

    public CorePlan Plan { get; } = new((_, need) => need);

    public static Instant At(int seconds) => Instant.Zero + Seconds(seconds);

    /// <summary>A job whose workflows run one after the other.</summary>
    public static JobNeeds Chain(params (int Cores, int Seconds)[] steps) =>
        new([.. steps.Select((step, i) => Step(step.Cores, step.Seconds, i == 0 ? [] : [i - 1]))]);

    /// <summary>A job with one workflow on several workers.</summary>
    public static JobNeeds Spread(int workers, int cores, int seconds) =>
        new(WorkflowParts.Spread([Step(cores, seconds)], [workers]));

    public static WorkflowSpec Step(int cores, int seconds, params int[] dependsOn) =>
        Workflow("work", cores, dependsOn) with { Duration = Seconds(seconds) };

    /// <summary>Work that has no job number runs on a worker.</summary>
    public PlanBench Run(int cores, int until, int worker = 0)
    {
        RunningWork work = new(0, Workers[worker], new CoreUse(cores, At(until)));
        Set(Slot(++_running), Chain((cores, until)), [work], []);
        return this;
    }

    /// <param name="othersAt">When its other datacenters expect cores.</param>
    public PlanBench Submit(JobNeeds job, int? othersAt = null)
    {
        var ask = new CoreAsk(Slot(++_jobs), default, job, job.GetBeginning(_sizes.OrderDescending()));
        When(new PlanInput.Queued(ask with { OthersAt = othersAt is { } seconds ? At(seconds) : null }));
        return this;
    }

    public PlanBench Submit(int cores, int seconds) => Submit(Chain((cores, seconds)));

    public void SetWorkers(WorkerCores[] workers) => When(new PlanInput.WorkersChanged(workers));

    public PlanVerdict Set(SlotKey slot, JobNeeds job, RunningWork[] running, IEnumerable<LaterWork> later) =>
        When(new PlanInput.WorkChanged(slot, job, running, [.. later]));

    public PlanVerdict When(PlanInput input, int at = 0)
    {
        _effects.Clear();
        var verdict = Plan.Step(input, At(at), _effects);
        if (input is not PlanInput.Queued) Plan.CheckInvariants();
        return verdict;
    }

    public List<TEffect> Schedule<TEffect>(int at = 0)
    {
        Schedule(at);
        return [.. _effects.Effects.OfType<TEffect>()];
    }

    public void Schedule(int at = 0) => When(new PlanInput.Tick(), at);

    /// <summary>The jobs that get their cores.</summary>
    public long[] ListHolds(int at = 0) =>
        [.. Schedule<PlanEffect.Hold>(at).Select(hold => hold.Slot.Job.Op)];

    /// <summary>The second at which each job starts by the forecast; null if it never does.</summary>
    public long?[] ListStarts()
    {
        var starts = ExecutionTimeEstimator.Play(Plan, [.. Plan.Queue.InOrder], false, At(0)).Starts;
        return
        [
            .. Plan.Queue.InOrder.Select(ask =>
                starts.TryGetValue(ask.Slot, out var at) ? (at - At(0)).Milliseconds / 1000 : (long?)null),
        ];
    }

    /// <summary>What the manager tells the gates after its next plan.</summary>
    public ManagerCapacity Report()
    {
        Schedule();
        var room = Plan.DescribeRoom(At(0));
        var forecast = ExecutionTimeEstimator.Play(Plan, [.. Plan.Queue.InOrder], true, At(0));
        var sums = Plan.Queue.Work.ToHeartbeat(Plan.CountActiveSeconds(At(0)), default);
        var work = forecast.AddSteps(sums, room, At(0));
        return new ManagerCapacity(Manager, default, 0, 1, 1, _sizes.Sum(), room.Free.Total, work)
        {
            Room = room,
            Sizes = CoresByWorker.Of(_sizes),
        };
    }
}
