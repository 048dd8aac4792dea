using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>The routing of one gate among datacenters whose cores, overheads and latencies are known.
/// </summary>
internal sealed class RouterWorld : SmallWorld
{
    public static readonly string[] Counted =
    [
        Eligible, FreeCores, SpillsNear, LearnedOverheads.Rule, LeavesSlow, FairBlame, AvoidsSlowTarget,
        TrueHealth,
    ];

    private const string Eligible = "eligible-datacenter";
    private const string FreeCores = "goes-to-free-cores";
    private const string SpillsNear = "spills-near";
    private const string TrueHealth = "true-health";
    private const string LeavesSlow = "leaves-a-slow-datacenter";
    private const string FairBlame = "fair-blame";
    private const string AvoidsSlowTarget = "avoids-a-slow-target";

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Beat = Second * 5;
    private static readonly SloSpec Wanted = new(40, 60, 80);
    private static readonly NodeId Gate = NodeId.Of("gate");

    private readonly List<ModelDatacenter> _datacenters;
    private readonly DatacenterRouting _routing;
    private readonly LearnedOverheads _learned;
    private readonly (int Slowness, DatacenterHealth Health) _ailment;
    private Instant _now;
    private long _jobs;

    public RouterWorld(ulong seed, Rules rules)
        : base(rules)
    {
        var rng = Rng.Stream(seed, "settings");
        _datacenters = [.. Enumerable.Range(0, (int)rng.Between(2, 4)).Select(i => new ModelDatacenter(
            $"dc-{(char)('a' + i)}", rng.Pick([4, 8, 16]),
            Second * rng.Between(5, i < 2 ? 60 : 400) / 1000, seed))];
        // Usual latencies are half of the wanted p50, a third of the p95 and a quarter of the p99.
        _ailment = rng.Pick<(int, DatacenterHealth)>(
        [
            (2, DatacenterHealth.Healthy), (4, DatacenterHealth.Busy), (7, DatacenterHealth.Degraded),
            (16, DatacenterHealth.Degraded), (24, DatacenterHealth.Unhealthy),
        ]);
        var topology = new Topology("small", [Gate], [.. _datacenters.Select(one => one.Topology)], 1);
        var board = new DatacenterBoard(topology, GateConfig.Default.ManagerStaleness);
        _routing = new DatacenterRouting(topology, GateConfig.Default, board);
        _routing.Start(Gate, new BootId(1), seed, _now);
        _learned = new LearnedOverheads(rules);
        Offer("a job comes", 60, dice => Submit(DrawJob(dice), dice.Chance(1, 8)));
        Offer("seconds pass", 40, dice => Pass(Second * dice.Between(1, 20)));
        Offer("minutes pass", 1, dice => Pass(Second * dice.Between(200, 400)));
        Offer("the target changes for all", 2, dice => SlowTarget(_datacenters, dice.Pick([1, 10])));
        foreach (var one in _datacenters)
        {
            Offer($"{one.Name} changes", 3, dice => one.Overhead = Second * dice.Pick([1, 5, 80]) / 4);
            Offer(
                $"the target changes for {one.Name}", 1, dice => SlowTarget([one], dice.Pick([1, 10])));
            Offer(
                $"{one.Name} falls silent", 1, () => one.SilentSince is null, _ => one.SilentSince = _now);
            Offer($"{one.Name} is back", 6, () => one.SilentSince is not null, _ => one.SilentSince = null);
            Offer(
                $"a job in {one.Name} reaches its deadline", 1,
                () => one is { SilentSince: null, Jobs.Count: > 0 }, _ => Expire(one));
        }
    }

    public override int Length => 80;

    public override string Settings => string.Join(", ", _datacenters.Select(one => $"{one.Cores} cores"));

    public override Instant Now => _now;

    public override void Finish()
    {
        Renew();
        var slow = Stream(10, null)[^1];
        slow.Overhead = Second * 3;
        // It keeps its jobs for the hold-down, and until the first slow results have come.
        var got = Stream(40, null).Count(one => one == slow);
        Rules.Require(
            LeavesSlow, got <= 10,
            () => $"{slow.Name} adds {slow.Overhead} to each job, and gets {got} of 40");
        var far = Stream(20, Wanted)[^1];
        SlowTarget([far], 10);
        Rules.Require(
            AvoidsSlowTarget, !Stream(60, Wanted)[50..].Contains(far),
            () => $"the target answers {far.Name} 10 times slower than others, and it still gets its jobs");
        Renew();
        JudgeHealth();
    }

    public override void AddTo(ref Fingerprint fingerprint) => _routing.AddTo(ref fingerprint);

    private static PlannedJob JobOf(
        int cores, Duration length, SloSpec? slo, string[] preferred, string[] only)
    {
        var work = new PlannedWorkflow(WorkflowKind.Http, cores, length, Second, []);
        return new PlannedJob("job", 1, preferred, only, null, null, null, [work]) { Slo = slo };
    }

    /// <summary>That says nothing about a datacenter that answers.</summary>
    private void Expire(ModelDatacenter datacenter)
    {
        _now += Duration.FromMilliseconds(1);
        Heartbeats();
        _routing.OnEndedWithout(datacenter.Jobs[0].Id, 0, datacenter.Name, isTimeout: true, _now);
        datacenter.Jobs.RemoveAt(0);
    }

    private void Renew()
    {
        foreach (var one in _datacenters)
        {
            foreach (var job in one.Jobs)
                _routing.OnEndedWithout(job.Id, 0, one.Name, isTimeout: false, _now);
            one.Renew();
        }

        // No heartbeat matters until all that the gate has learned is forgotten.
        _now += Duration.FromMinutes(40);
        Pass(Beat * 12);
    }

    /// <summary>Two targets answer one datacenter slower than another.</summary>
    private void JudgeHealth()
    {
        var slow = _datacenters[0];
        SlowTarget([slow], _ailment.Slowness);
        foreach (var one in _datacenters[..2])
            foreach (var target in (string[])["shop.test", "bank.test"])
                Submit(JobOf(1, Second * 400, Wanted, [], [one.Name]) with { Target = target }, fails: false);
        Expect(Second * 55, DatacenterHealth.Healthy);
        Expect(Second * 120, (DatacenterHealth)Math.Min((int)_ailment.Health, (int)DatacenterHealth.Busy));
        Expect(Second * 160, _ailment.Health);

        void Expect(Duration after, DatacenterHealth right)
        {
            Pass(after);
            var seen = _routing.Route(JobOf(1, Second, null, [], []).ToSpec(), NewTurn()).View.Datacenters;
            foreach (var (name, health) in seen.Select(one => (one.Name.Text, one.Signals.LatencyHealth)))
            {
                Rules.Require(
                    TrueHealth, health == (name == slow.Name ? right : DatacenterHealth.Healthy),
                    () => $"{name} counts as {health}; {slow.Name} is {slow.Slowness} times slower");
            }
        }
    }

    private PlannedJob DrawJob(Rng rng) => JobOf(
        (int)rng.Between(1, 4), Second * rng.Between(1, rng.Pick([5, 30, 200])),
        rng.Chance(1, 2) ? Wanted : null,
        rng.Chance(1, 5) ? [rng.Pick(_datacenters).Name] : [],
        rng.Chance(1, 5) ? [.. _datacenters.Where(_ => rng.Chance(1, 2)).Select(one => one.Name)] : []);

    /// <summary>Where each of some equal jobs goes, one with each heartbeat.</summary>
    private List<ModelDatacenter> Stream(int jobs, SloSpec? slo) => [.. Enumerable.Range(0, jobs).Select(_ =>
    {
        Pass(Beat);
        return Submit(JobOf(1, Beat * 2, slo, [], []), fails: false)!;
    })];

    private void SlowTarget(List<ModelDatacenter> where, int times)
    {
        foreach (var one in where) one.Slowness = times;
        // A gate compares the latencies of some minutes, which need not be of the same moment.
        foreach (var one in _datacenters) one.WasSlower |= one.Slowness > 1;
    }

    private ModelDatacenter? Submit(PlannedJob planned, bool fails)
    {
        var spec = planned.ToSpec();
        // So the gate knows all that it can know.
        _now += Duration.FromMilliseconds(1);
        Heartbeats();
        var decision = _routing.Route(spec, NewTurn());
        var chosen = _datacenters.Find(one => decision.Primaries.Contains(one.Name));
        var scores = decision.Ranking.Select(one => $"{one.Datacenter} {one.Bucket} {one.Score:0.#}");
        Rules.Trace?.Write($"    {_now} {decision.Reason}: {string.Join(", ", scores)}\n");
        Judge(spec, chosen);
        foreach (var spill in decision.Spillovers.Where(one => one.ShouldSpill)) JudgeSpill(decision, spill);
        if (chosen is null) return null;
        var job = new ModelJob(new JobId(0, ++_jobs), spec, _now, chosen.Overhead) { Fails = fails };
        var dispatch = new SlotDispatch(job.Id, 0, JobShape.Of(spec.Workflows), _now + (Second * 3600));
        _routing.OnDispatched(dispatch, chosen.Topology, _now);
        if (chosen.SilentSince is not null)
        {
            _routing.OnReleased(job.Id, 0, chosen.Name, Departure.Unconfirmed, _now);
            _learned.OnUnanswered(chosen.Name, job, _now);
            return chosen;
        }

        chosen.Jobs.Add(job);
        chosen.StartWhatFits(_now);
        _routing.OnReserved(job.Id, 0, hasCores: job.Start == _now, _now);
        return chosen;
    }

    private void Judge(JobSpec spec, ModelDatacenter? chosen)
    {
        var only = spec.Datacenters.Only;
        var allowed = _datacenters.FindAll(one => only.Count == 0 || only.Contains(one.Name));
        var heard = allowed.FindAll(one => one.SilentSince is null);
        // A datacenter that the target answers slowly may have lost its health.
        var free = heard.Find(one => one.FreeAt(_now) >= spec.Workflows[0].Cores && !one.WasSlower);
        var isGone = _now - chosen?.SilentSince > Beat * 3;
        Rules.Require(
            Eligible,
            chosen is null ? heard.Count == 0 : allowed.Contains(chosen) && !(isGone && free is not null),
            () => $"a job goes to {chosen?.Name ?? "nobody"}; {free?.Name} may have it, and answers");
        if (free is null || chosen!.SilentSince is not null) return;
        Rules.Require(
            FreeCores, chosen.FreeAt(_now) > 0,
            () => $"a job goes to {chosen.Name}, which is full; {free.Name} has its cores free");
    }

    private void JudgeSpill(RoutingDecision decision, SpilloverDecision spill)
    {
        var farther = DistanceOf(spill.SpilloverDatacenter) - DistanceOf(spill.PrimaryDatacenter);
        Rules.Require(
            SpillsNear, farther <= 100,
            () => $"a job spills to {spill.SpilloverDatacenter}, which is {farther:0} ms farther away");

        double DistanceOf(string? name) =>
            decision.View.Datacenters.First(one => one.Name.Text == name).RttMs;
    }

    private void Pass(Duration time)
    {
        for (var end = _now + time; _now < end;)
        {
            var until = Instant.Sooner(end, _now + Beat);
            while (NextResult() is var (datacenter, job) && job.End + job.Overhead <= until)
                Report(datacenter, job);
            _now = until;
            Heartbeats();
        }
    }

    private (ModelDatacenter, ModelJob)? NextResult() => _datacenters
        .SelectMany(one => one.Jobs.Where(job => job.Start != Instant.Never).Select(job => (one, job)))
        .OrderBy(its => its.job.End + its.job.Overhead)
        .Select(its => ((ModelDatacenter, ModelJob)?)its).FirstOrDefault();

    private void Report(ModelDatacenter datacenter, ModelJob job)
    {
        _now = Instant.Later(_now, job.End + job.Overhead);
        datacenter.Jobs.Remove(job);
        _routing.OnFinished(job.Id, 0, datacenter.Name, _now - job.Sent - job.Overhead, _now);
        var state = job.Fails ? SlotState.Failed : SlotState.Completed;
        var turn = NewTurn();
        _routing.OnReported(job.Id, 0, datacenter.Name, state, turn);
        var learned = turn.Outbox.Effects.OfType<NodeEffect.Emit>().Select(told => told.Event)
            .OfType<TelemetryEvent.LatencyObserved>().SingleOrDefault();
        _learned.OnResult(datacenter.Name, job, learned, _now);
    }

    private Turn NewTurn() => new(_now, new Outbox<NodeEffect>());

    private void Heartbeats()
    {
        foreach (var one in _datacenters)
        {
            one.StartWhatFits(_now);
            if (one.SilentSince is not null) continue;
            var turn = NewTurn();
            _routing.OnHeartbeat(one.Manager, one.Heartbeat(_now), turn);
            foreach (var effect in turn.Outbox)
            {
                if (effect is NodeEffect.Send { Message: Message.HeartbeatEchoed echo })
                    one.OnEchoed(Gate, echo);
                if (effect is NodeEffect.Emit { Event: TelemetryEvent.TargetJudged(var name, _, true) })
                    JudgeBlame(name);
            }
        }

        _routing.CheckInvariants();
    }

    private void JudgeBlame(string name) => Rules.Require(
        FairBlame, _datacenters.Find(one => one.Name == name)!.WasSlower,
        () => $"the target counts as slow for {name}, which it has always answered quickly");
}
