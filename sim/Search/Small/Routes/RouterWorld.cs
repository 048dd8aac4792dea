using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Plans;
using static Hyperscale.Det.Sim.Search.Small.Routes.ModelJobs;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>The routing of some gates among datacenters whose cores, overheads and latencies are known.
/// </summary>
internal sealed class RouterWorld : SmallWorld
{
    public static readonly string[] Counted =
    [
        Eligible, FreeCores, NearSpills.Rule, RoutingGate.LearnsTheTruth, LeavesSlow, AvoidsSlowTarget,
        TrueHealth, AvoidsPressure, RoutingGate.FairBlame, RoutingGate.TrueCores, RoutingGate.TruePressure,
        RoutingGate.TrueCircuits, RoutingGate.TellsDebits, LearningLasts, LastingRefusal.Rule,
    ];

    public static readonly Duration Beat = Duration.FromSeconds(5);
    public static readonly Duration Staleness = Duration.FromSeconds(30);

    private const string Eligible = "eligible-datacenter";
    private const string FreeCores = "goes-to-free-cores";
    private const string TrueHealth = "true-health";
    private const string LeavesSlow = "leaves-a-slow-datacenter";
    private const string AvoidsPressure = "avoids-pressure";
    private const string AvoidsSlowTarget = "avoids-a-slow-target";
    private const string LearningLasts = "learning-lasts";
    private const int LettersMax = 8;

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly SloSpec Wanted = new(40, 60, 80);

    private readonly List<RoutingGate> _gates;
    private readonly List<DebitLetter> _letters = [];

    // Jobs on their way to their datacenters.
    private readonly List<ModelJob> _asked = [];
    private readonly SloSpec _slo;
    private readonly (int Slowness, DatacenterHealth Health) _ailment;
    private readonly bool _refuses;
    private readonly ulong _seed;
    private Instant _now;
    private long _jobs;

    public RouterWorld(ulong seed, Rules rules)
        : base(rules)
    {
        _seed = seed;
        var rng = Rng.Stream(seed, "settings");
        Datacenters = [.. Enumerable.Range(0, (int)rng.Between(2, 4)).Select(i => new ModelDatacenter(
            $"dc-{(char)('a' + i)}", rng.Pick([4, 8, 16]), managers: rng.Pick([1, 3, 3]),
            Second * rng.Between(5, i < 2 ? 60 : 400) / 1000, seed) { ManagersGossip = rng.Chance(1, 2) })];
        // Usual latencies are half of the wanted p50, a third of the p95 and a quarter of the p99.
        _ailment = rng.Pick<(int, DatacenterHealth)>(
        [
            (2, DatacenterHealth.Healthy), (4, DatacenterHealth.Busy), (7, DatacenterHealth.Degraded),
            (16, DatacenterHealth.Degraded), (24, DatacenterHealth.Unhealthy),
        ]);
        _slo = rng.Pick([Wanted, new(40, null, null), new(null, 60, null), new(null, null, 60)]);
        var gates = Enumerable.Range(0, rng.Pick([1, 2, 3])).Select(i => NodeId.Of($"gate-{i}")).ToList();
        _refuses = rng.Chance(1, 3);
        Topology = new Topology("small", gates, [.. Datacenters.Select(one => one.Topology)], 1);
        _gates = gates.ConvertAll(name => new RoutingGate(this, name, starts: 1, seed));
        OfferJudged("heartbeats come", 20, _ => Pass(Second / 1000));
        OfferJudged("half a second passes", 30, _ => Advance(_now + RoutingGate.TellsWithin));
        OfferJudged("seconds pass", 30, dice => Pass(Second * dice.Between(1, 20)));
        OfferJudged("minutes pass", 1, dice => Pass(Second * dice.Between(200, 400)));
        OfferJudged("the target changes for all", 2, dice => SlowTarget(Datacenters, dice.Pick([1, 10])));
        OfferJobs();
        OfferGates();
        Datacenters.ForEach(OfferChanges);
    }

    public List<ModelDatacenter> Datacenters { get; }

    public Topology Topology { get; }

    public override int Length => 200;

    public override string Settings => $"{Topology.Gates.Count} gates; " + string.Join(
        ", ", Datacenters.Select(one => $"{one.Cores} cores and {one.Topology.Managers.Count} managers"));

    public override Instant Now => _now;

    public override void Finish()
    {
        Renew();
        if (_gates.Count > 1) JudgeRestarts();
        new LastingRefusal(this, Rules).Judge();
        Renew();
        _gates.RemoveRange(1, _gates.Count - 1);
        var slow = Stream(10, null)[^1];
        slow.Overhead = Second * 3;
        // It keeps its jobs until the first slow results have come.
        var got = Stream(40, null).Count(one => one == slow);
        Rules.Require(
            LeavesSlow, got <= 10,
            () => $"{slow.Name} adds {slow.Overhead} to each job, and gets {got} of 40");
        var far = Stream(20, _slo)[^1];
        SlowTarget([far], _refuses ? 1 : 10, _refuses);
        Rules.Require(
            AvoidsSlowTarget, !Stream(60, _slo)[50..].Contains(far),
            () => $"the target {(_refuses ? "refuses" : "is 10 times slower for")} {far.Name}, "
                + "and it still gets its jobs");
        Renew();
        JudgeHealth();
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        foreach (var gate in _gates) gate.Routing.AddTo(ref fingerprint);
    }

    /// <summary>Runs a job to its end, and lets the gates tell each other all. Then the time passes.
    /// </summary>
    public ModelDatacenter RunAlone(JobSpec spec, Duration then)
    {
        var job = Send(spec, (int)(_jobs % _gates.Count), fails: false)!;
        Reserve(job);
        Pass(Beat);
        _letters.ForEach(Deliver);
        _letters.Clear();
        _gates.SelectMany(gate => gate.TellAll()).ToList().ForEach(Deliver);
        _now += then;
        Pass(Beat);
        return job.Place;
    }

    private void OfferJudged(string name, int weight, Action<Rng> act, Func<bool>? isPossible = null) =>
        Offer(name, weight, isPossible ?? (() => true), dice =>
        {
            act(dice);
            _gates.ForEach(gate => gate.CompareBeliefs());
        });

    private void OfferJobs()
    {
        OfferJudged("a job comes", 40, dice => Submit(DrawJob(dice), DrawGate(dice), dice.Chance(1, 8)));
        OfferJudged("a job is sent", 30, dice => Send(DrawJob(dice), DrawGate(dice), fails: false));
        OfferJudged("a job arrives", 30, _ => Reserve(_asked[0]), () => _asked.Count > 0);
        OfferJudged("a job is refused", 4, _ => Leave(_asked[0], Departure.Refused), () => _asked.Count > 0);
    }

    private void OfferGates()
    {
        OfferJudged("debits arrive", 40, _ => Deliver(_letters[^1]), () => _letters.Count > 0);
        OfferJudged("old debits arrive", 15, dice => Deliver(dice.Pick(_letters)), () => _letters.Count > 0);
        OfferJudged("a gate bids", 8, dice => TellDebits(dice.Pick(_gates), bids: true));
        OfferJudged("two jobs come close together", 2, dice => SendTwoJobs(DrawGate(dice)));
        OfferJudged("an old heartbeat arrives", 10, dice => dice.Pick(_gates).HearAgain(dice));
        OfferJudged("a link is cut", 2, dice => dice.Pick(_gates).CutOffFrom = dice.Pick(Datacenters));
        OfferJudged("all links work", 4, _ => _gates.ForEach(gate => gate.CutOffFrom = null));
        OfferJudged("a gate restarts", 2, dice => Restart(DrawGate(dice)));
        OfferJudged("requests time out", 8, dice =>
        {
            var gate = dice.Pick(_gates);
            var manager = dice.Pick(Datacenters).Leader;
            for (var left = dice.Between(1, 3); left > 0; left--) gate.OnUnanswered(manager);
        });
    }

    private void OfferChanges(ModelDatacenter one)
    {
        int[] uses = [10, 10, 50, 74, 76, 84, 86, 99];
        var name = one.Name;
        OfferJudged($"{name} changes", 3, dice => one.Overhead = Second * dice.Pick([1, 5, 80]) / 4);
        OfferJudged($"the target changes for {name}", 1, dice => SlowTarget([one], dice.Pick([1, 1, 10])));
        OfferJudged($"the target refuses {name}", 1, _ => SlowTarget([one], 1, refuses: true));
        OfferJudged($"the use of {name} changes", 5, dice => one.Use = new(dice.Pick(uses), dice.Pick(uses)));
        OfferJudged($"{name} falls silent", 1, _ => one.IsSilent = true);
        OfferJudged($"{name} is back", 6, _ => one.IsSilent = false, () => one.IsSilent);
        OfferJudged(
            $"the leader of {name} ends", 3,
            dice => one.RestartLeader(staysDown: dice.Chance(1, 2), _now + (Second * dice.Below(8))));
        OfferJudged($"one gate misses a new leader of {name}", 3, dice =>
        {
            dice.Pick(_gates).CutOffFrom = one;
            one.RestartLeader(staysDown: false, gathersUntil: _now);
            Pass(Second / 1000);
            Send(JobOf(1, Second, null, [], [name]), DrawGate(dice), fails: false);
        });
        OfferJudged($"{name} gets new disks", 1, _ => ReplaceDisks(one), () => one.IsSilent);
        OfferEnd("reaches its deadline", job => Remove(job).OnEndedWithout(job, isTimeout: true));
        OfferEnd("leaves", job => Leave(job, job.Start > _now ? Departure.Spilled : Departure.Lost));
        OfferEnd("ends in a removed datacenter", job => Remove(job).OnResult(job, "removed"));

        void OfferEnd(string what, Action<ModelJob> end) => OfferJudged(
            $"a job in {name} {what}", 1, dice => end(dice.Pick(one.Jobs)), () => one.Jobs.Count > 0);
    }

    private int DrawGate(Rng dice) => (int)dice.Below(_gates.Count);

    private void ReplaceDisks(ModelDatacenter datacenter)
    {
        Pass(Staleness + Second);
        datacenter.ReplaceDisks();
        datacenter.IsSilent = false;
    }

    private void Leave(ModelJob job, Departure why) => Remove(job).OnLeft(job, why);

    /// <summary>Returns the job's gate.</summary>
    private RoutingGate Remove(ModelJob job)
    {
        _asked.Remove(job);
        job.Place.Jobs.Remove(job);
        return _gates[job.Gate];
    }

    private void Renew()
    {
        _gates.ForEach(gate => gate.CutOffFrom = null);
        foreach (var one in Datacenters)
        {
            foreach (var job in one.Jobs) _gates[job.Gate].OnEndedWithout(job, isTimeout: false);
            one.Renew();
        }

        // No heartbeat matters until all that the gate has learned is forgotten.
        _now += Duration.FromMinutes(10 * 60);
        _letters.Clear();
        Pass(Beat * 12);
    }

    private void Restart(int gate) =>
        _gates[gate] = new RoutingGate(this, _gates[gate].Name, _gates[gate].Starts + 1, _seed);

    /// <summary>One gate learns of a delay, and all of a slow target. Long after those jobs, all gates
    /// restart in turn. Each must still know both.</summary>
    private void JudgeRestarts()
    {
        var bad = Datacenters[0];
        bad.Overhead = Second * 3;
        SlowTarget([bad], 10);
        for (var round = 0; round < 2; round++)
        {
            foreach (var one in Datacenters[..2]) Submit(JobOf(1, Second * 40, Wanted, [], [one.Name]));
            Pass(Second * 50);
        }

        _letters.ForEach(Deliver);
        Pass(Duration.FromMinutes(7));
        for (var gate = 0; gate < _gates.Count; gate++)
        {
            _gates[gate].TellAll().ForEach(Deliver);
            Restart(gate);
            _gates.SelectMany(one => one.TellAll()).ToList().ForEach(Deliver);
        }

        Pass(Beat);
        foreach (var gate in _gates)
        {
            var decision = gate.Route(JobOf(1, Second, Wanted, [], []).ToSpec());
            var findings = decision.View.Datacenters[0].Findings.Count;
            var delayMs = decision.Ranking.First(one => one.Name == bad.Name).Score.ObservedLatencyMs;
            Rules.Require(
                LearningLasts, findings == 1 && delayMs > 2900,
                () => $"after a rolling restart, {gate.Name} has {findings} findings against {bad.Name}, "
                    + $"and a delay of {delayMs:0} ms");
        }

        Renew();
    }

    /// <summary>Two targets answer one datacenter slower than another.</summary>
    private void JudgeHealth()
    {
        var slow = Datacenters[0];
        SlowTarget([slow], _ailment.Slowness);
        foreach (var one in Datacenters[..2])
            foreach (var target in (string[])["shop.test", "bank.test"])
                Submit(JobOf(1, Second * 20, Wanted, [], [one.Name]) with { Target = target });
        Expect(Second * 75, DatacenterHealth.Healthy);
        Expect(Second * 120, (DatacenterHealth)Math.Min((int)_ailment.Health, (int)DatacenterHealth.Busy));
        Expect(Second * 160, _ailment.Health);

        // Nothing but a finding comes before a baseline.
        var again = JobOf(1, Second * 20, Wanted, [], []) with { Target = "shop.test" };
        var chosen = _gates[0].Route(again.ToSpec() with { Baseline = [slow.Name] }).Primaries;
        Rules.Require(
            AvoidsSlowTarget, _ailment.Health == DatacenterHealth.Healthy || !chosen.Contains(slow.Name),
            () => $"a work goes to {slow.Name}, where it was {slow.Slowness} times slower than elsewhere");

        void Expect(Duration after, DatacenterHealth right)
        {
            Pass(after);
            _gates[0].CompareBeliefs();
            var seen = _gates[0].Route(JobOf(1, Second, null, [], []).ToSpec()).View.Datacenters;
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
        rng.Chance(1, 2) ? _slo : null,
        rng.Chance(1, 5) ? [rng.Pick(Datacenters).Name] : [],
        rng.Chance(1, 5) ? [.. Datacenters.Where(_ => rng.Chance(1, 2)).Select(one => one.Name)] : []);

    /// <summary>Where each of some equal jobs goes, one with each heartbeat.</summary>
    private List<ModelDatacenter> Stream(int jobs, SloSpec? slo) => [.. Enumerable.Range(0, jobs).Select(_ =>
    {
        Pass(Beat);
        return Submit(JobOf(1, Beat * 2, slo, [], []))!;
    })];

    private void SlowTarget(List<ModelDatacenter> where, int times, bool refuses = false)
    {
        foreach (var one in where) (one.Slowness, one.IsRefused) = (times, refuses);
        // A gate compares parts that need not be of the same moment.
        foreach (var one in Datacenters) one.WasSlower |= one.Slowness > 1 || one.IsRefused;
    }

    private ModelDatacenter? Submit(PlannedJob planned, int gate = 0, bool fails = false)
    {
        // So the gate knows all that it can know.
        Pass(Second / 1000);
        var job = Send(planned, gate, fails);
        if (job is not null) Reserve(job);
        return job?.Place;
    }

    private void SendTwoJobs(int gate)
    {
        for (var sent = 0; sent < 2; sent++)
        {
            Pass(RoutingGate.TellsWithin * 2 / 3);
            Send(JobOf(1, Second, null, [], []), gate, fails: false);
        }

        Pass(RoutingGate.TellsWithin / 2);
    }

    private ModelJob? Send(PlannedJob planned, int gate, bool fails) => Send(planned.ToSpec(), gate, fails);

    private ModelJob? Send(JobSpec spec, int gate, bool fails)
    {
        var decision = _gates[gate].Route(spec);
        var chosen = Datacenters.Find(one => decision.Primaries.Contains(one.Name));
        var scores = decision.Ranking.Select(one => $"{one.Name} {one.Score.Bucket} {one.Score.Score:0.#}");
        Rules.Trace?.Write($"    {_now} {decision.Reason}: {string.Join(", ", scores)}\n");
        JudgeChoice(_gates[gate], spec, chosen);
        NearSpills.Judge(decision, Rules);
        if (chosen is null) return null;
        var job = new ModelJob(new(0, ++_jobs), spec, gate, chosen, _now, chosen.Overhead) { Fails = fails };
        _letters.AddRange(_gates[gate].Choose(decision.Request, chosen));
        _gates[gate].Dispatch(job);
        _asked.Add(job);
        return job;
    }

    private void Reserve(ModelJob job)
    {
        var gate = Remove(job);
        if (!gate.Reaches(job.Place))
        {
            gate.OnLeft(job, Departure.Unconfirmed);
            return;
        }

        job.Place.Jobs.Add(job);
        job.Place.StartWhatFits(_now);
        gate.OnReserved(job);
    }

    private void JudgeChoice(RoutingGate gate, JobSpec spec, ModelDatacenter? chosen)
    {
        var only = spec.Datacenters.Only;
        var allowed = Datacenters.FindAll(one => only.Count == 0 || only.Contains(one.Name));
        var usable = allowed.FindAll(gate.CanUse);
        // A datacenter that the target answers slowly may have lost its health.
        var free = usable.Find(one =>
            !one.WasSlower && !gate.IsPressed(one) && gate.GetCores(one).Last is { IsGathering: false }
            && gate.GetCores(one).GetFree(_now).Least >= spec.Workflows[0].Cores);
        Rules.Require(
            Eligible, chosen is null ? usable.Count == 0 : (free is null ? allowed : usable).Contains(chosen),
            () => $"a job goes to {chosen?.Name ?? "nobody"}; {free?.Name} may have it, and answers");
        if (free is null || chosen is null || spec.Datacenters.Preferred.Count > 0) return;
        Rules.Require(
            FreeCores, gate.GetCores(chosen).GetFree(_now).Most > 0,
            () => $"a job goes to {chosen.Name}, which is full; {free.Name} has its cores free");
        Rules.Require(
            AvoidsPressure, !gate.IsPressed(chosen),
            () => $"a job goes to {chosen.Name}, which is under pressure; {free.Name} has its cores free");
    }

    private void Pass(Duration time)
    {
        for (var end = _now + time; _now < end;)
        {
            Advance(Instant.Sooner(end, _now + Beat));
            foreach (var one in Datacenters)
            {
                one.StartWhatFits(_now);
                var heartbeats = one.CreateHeartbeats(_now);
                foreach (var gate in _gates.Where(gate => gate.Reaches(one))) heartbeats.ForEach(gate.Hear);
            }
        }
    }

    /// <summary>Time passes without a heartbeat.</summary>
    private void Advance(Instant until)
    {
        var results = Datacenters.SelectMany(one => one.Jobs)
            .Where(job => job.Start != Instant.Never && job.End + job.Overhead <= until);
        foreach (var job in results.OrderBy(job => job.End + job.Overhead).ToList())
        {
            _now = Instant.Later(_now, job.End + job.Overhead);
            _letters.AddRange(Remove(job).OnResult(job, job.Place.Name));
        }

        _now = until;
        _gates.ForEach(gate => TellDebits(gate, bids: false));
    }

    private void TellDebits(RoutingGate gate, bool bids)
    {
        _letters.AddRange(gate.TellDebits(bids));
        _letters.RemoveRange(0, Math.Max(0, _letters.Count - LettersMax));
    }

    private void Deliver(DebitLetter letter) => _gates.First(gate => gate.Name == letter.To).Hear(letter);
}
