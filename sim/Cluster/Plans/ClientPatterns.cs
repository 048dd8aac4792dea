using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws what careless and impatient users do. Each family has its own random stream and its own
/// jobs.</summary>
internal sealed class ClientPatterns(Plan plan, FaultFamily family)
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly Rng _rng = Rng.Stream(plan.Seed, "client pattern", family.ToString());
    private readonly List<PlannedOperation> _operations = [.. plan.Operations];
    private readonly List<PlannedFault> _faults = [.. plan.Faults];

    private string NextName => $"{family}-{_operations.Count - plan.Operations.Count}";

    public static Plan AddTo(Plan plan) =>
        plan.Options.Families.Aggregate(plan, (before, family) => new ClientPatterns(before, family).Draw());

    private Plan Draw()
    {
        Action<Duration>? add = family switch
        {
            FaultFamily.Surge => Surge,
            FaultFamily.RetryStorm => at => Repeat(Submit(at), at, Second * 3, _rng.Between(10, 30)),
            FaultFamily.Hedge => at => Repeat(Submit(at), at, Duration.Zero, times: 2),
            FaultFamily.ExpiryRace => RaceExpiry,
            FaultFamily.CancelStorm => CancelAll,
            FaultFamily.Abandon => Abandon,
            FaultFamily.SkewedKeys => SkewKeys,
            FaultFamily.InvalidInput => SubmitInvalid,
            FaultFamily.Drain => Drain,
            FaultFamily.StaysDown or FaultFamily.QuorumLoss => _ => SubmitLast(),
            _ => null,
        };
        if (add is null) return plan;
        add(_rng.Between(Second * 3, plan.Goodput is null ? plan.FaultsEnd * 2 / 3 : plan.FaultsEnd / 8));
        return plan with { Operations = _operations, Faults = _faults };
    }

    /// <summary>For ten seconds, jobs arrive 2 to 10 times as often as on average.</summary>
    private void Surge(Duration at)
    {
        var length = Second * 10;
        var usual = UsualJobs().Count() * length.Nanoseconds / plan.FaultsEnd.Nanoseconds;
        for (var jobs = Math.Max(1, usual) * _rng.Between(1, 9); jobs > 0; jobs--)
            Submit(at + _rng.Between(Duration.Zero, length));
    }

    /// <summary>The job is submitted early, because its key lives on after its end.</summary>
    private void RaceExpiry(Duration at)
    {
        var begin = Duration.Shorter(at, Second * 6);
        var job = JobStream.Job(plan, NextName);
        var expiry = begin + job.Workflows[0].Duration + plan.Options.Gate.Idempotency.CommittedTtl;
        if (expiry < plan.FaultsEnd) Repeat(Submit(begin, job), expiry, Second * 3, times: 12);
    }

    /// <summary>The command asks again while it waits. The undo is repeated after the faults.</summary>
    private void Drain(Duration at)
    {
        var role = _rng.Pick([NodeRole.Gate, NodeRole.Manager, NodeRole.Worker, NodeRole.Worker]);
        var node = _rng.Pick([.. NodePlace.Of(plan.Topology).Where(place => place.Role == role)]);
        // A worker is mostly idle, except soon after a submission.
        if (UsualJobs().ToList() is { Count: > 0 } jobs)
            at = plan.Operations[_rng.Pick(jobs)].At + (Second / 2);
        var asks = (int)_rng.Between(1, 8);
        for (var ask = 0; ask <= asks; ask++) Order(at + (Second * ask / 2), isDraining: ask < asks);
        foreach (var seconds in (int[])[5, 15, 40]) Order(plan.FaultsEnd + (Second * seconds), false);

        void Order(Duration when, bool isDraining) => _operations.Add(
            new PlannedOperation.Drain(when, 0, node.Id.Name, isDraining) { PartOf = family });
    }

    private void CancelAll(Duration at)
    {
        foreach (var job in UsualJobs().Where(job => plan.Operations[job].At < at))
        {
            for (var i = 0; i < 3; i++)
                Add(new PlannedOperation.Cancel(_rng.Between(at, at + (Second / 10)), Anyone(), job));
        }
    }

    private void Abandon(Duration at)
    {
        var client = WorldNames.Client(_operations[Submit(at)].Client);
        var crash = new PlannedFault.Crash(
            at - Duration.FromNanoseconds(1), client, CrashPoint.AfterSend, CrashExtent.Process, Second);
        _faults.Add(crash with { PartOf = family });
    }

    private void SkewKeys(Duration at)
    {
        var topology = WorldNames.Configured(plan.Topology);
        var keys = Enumerable.Range(0, int.MaxValue).Select(i => $"hot key {i}")
            .Where(text => IdempotencyKey.TryParse(text, out var key) && topology.GroupOfKey(key) == 0);
        foreach (var key in keys.Take(4)) Submit(at + _rng.Between(Duration.Zero, Second / 10), key: key);
    }

    private void SubmitInvalid(Duration at)
    {
        Submit(at, JobStream.Job(plan, NextName) with { Only = ["dc-of-nobody"] });
        Submit(at, JobStream.Job(plan, NextName) with { Datacenters = plan.Topology.Datacenters.Count + 1 });
    }

    /// <summary>A job for the cluster that the faults leave behind. It is no fault itself.</summary>
    private void SubmitLast() => _operations.Add(new PlannedOperation.Submit(
        plan.FaultsEnd - (Second / 100), Anyone(), JobStream.Job(plan, NextName), Watches: true, NextName));

    private int Submit(Duration at, PlannedJob? job = null, string? key = null)
    {
        job ??= JobStream.Job(plan, NextName);
        Add(new PlannedOperation.Submit(at, Anyone(), job, Watches: false, key ?? $"key of {job.Name}"));
        return _operations.Count - 1;
    }

    private void Repeat(int job, Duration at, Duration within, long times)
    {
        for (var i = 0; i < times; i++)
            Add(new PlannedOperation.Repeat(_rng.Between(at, at + within), Anyone(), job, IsOther: false));
    }

    private void Add(PlannedOperation operation) => _operations.Add(
        operation with { At = Duration.Shorter(operation.At, plan.FaultsEnd), PartOf = family });

    private IEnumerable<int> UsualJobs() => Enumerable.Range(0, plan.Operations.Count)
        .Where(i => plan.Operations[i] is PlannedOperation.Submit { PartOf: null });

    private int Anyone() => (int)_rng.Below(plan.Topology.Clients);
}
